package network.assay.coordinator.client.spec;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Splits a command line into arguments with a shell's quoting rules. Nothing is expanded. */
final class CommandWords {
  private static final String QUOTED = "'([^']*+)'|\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\\\(.)";
  private static final Pattern QUOTE = Pattern.compile(QUOTED, Pattern.DOTALL);
  private static final Pattern WORD =
      Pattern.compile("(?:[^\\s\\h'\"\\\\]++|(?!\\\\\n)(?:" + QUOTED + "))++", Pattern.DOTALL);
  private static final Pattern SHELL_SYNTAX = Pattern.compile("[|&;<>`$]");

  private CommandWords() {}

  /** The arguments of a list, or of a string; empty if a quote is not closed. */
  static Optional<List<String>> of(JsonNode command) {
    if (!command.isString()) {
      return Optional.of(command.valueStream().map(word -> word.asString("")).toList());
    }
    String line = command.asString();
    if (!WORD.matcher(line).replaceAll("").replace("\\\n", "").matches("[\\s\\h]*")) {
      return Optional.empty();
    }
    return Optional.of(
        WORD.matcher(line)
            .results()
            .map(word -> QUOTE.matcher(word.group()).replaceAll(CommandWords::unquoted))
            .toList());
  }

  /** Whether the line has an unquoted pipe, redirection or variable. */
  static boolean needsShell(String line) {
    return SHELL_SYNTAX.matcher(QUOTE.matcher(line).replaceAll("")).find();
  }

  private static String unquoted(MatchResult quote) {
    String text =
        quote.group(2) != null
            ? quote.group(2).replaceAll("\\\\([\"\\\\$`])", "$1")
            : quote.group(quote.group(1) != null ? 1 : 3);
    return Matcher.quoteReplacement(text);
  }
}
