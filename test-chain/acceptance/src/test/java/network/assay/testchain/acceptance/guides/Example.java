package network.assay.testchain.acceptance.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import network.assay.testchain.devnet.AssayHome;

/**
 * One shell command of a docs page.
 *
 * @param page relative to the checkout
 * @param hasPrerequisite whether its paragraph has a comment that starts with "# Needs"
 */
record Example(String page, String command, boolean hasPrerequisite) {
  private static final Pattern FENCED = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");
  private static final Pattern INDENTED =
      Pattern.compile("(?m)(?<=\n\n)(?= {4,}(\\./assay |docs/|# Needs))( {4}.*\n)++");

  /** A line, with the lines that a backslash or a pipe joins to it, or an open quote. */
  private static final Pattern COMMAND =
      Pattern.compile("(?m)^ *([^#\\s](?:'[^']*'| #.*|[\\\\|]\n|.)*+)");

  private static final Pattern PLACEHOLDER = Pattern.compile("…|[ =][A-Z]{3,}(?![\\w=]|\\.md)");

  /** The commands of the page's {@code sh} blocks, and then of its indented blocks. */
  static List<Example> of(String page) throws IOException {
    return parse(page, Files.readString(AssayHome.find().resolve(page)));
  }

  static List<Example> parse(String page, String text) {
    List<String> paragraphs = new ArrayList<>();
    FENCED
        .matcher(text)
        .results()
        .filter(block -> block.group(1).equals("sh"))
        .forEach(block -> paragraphs.addAll(List.of(block.group(2).split("\n\n", -1))));
    INDENTED
        .matcher(FENCED.matcher(text).replaceAll(""))
        .results()
        .forEach(block -> paragraphs.add(block.group()));
    return paragraphs.stream()
        .flatMap(paragraph ->
            COMMAND
                .matcher(paragraph)
                .results()
                .map(line -> new Example(page, line.group(1), paragraph.contains("# Needs"))))
        .toList();
  }

  /** Whether a reader can paste it as it is. Quoted text and comments hold no placeholders. */
  boolean isComplete() {
    return !hasPrerequisite
        && !PLACEHOLDER.matcher(command.replaceAll("'[^']*'|\"[^\"]*\"| #.*", "")).find();
  }

  @Override
  public String toString() {
    return page + ": " + command.replaceAll("(\\\\?\\s)+", " ");
  }
}
