package network.assay.contracts.service.cli;

import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.support.EndpointList;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints a mistake in a command line, and one line about {@code --help}. */
final class UsageErrors {
  private static final int SUGGESTIONS_MAX = 3;
  private static final int LISTED_OPTIONS_MAX = 12;
  private static final Map<String, String> DOCKER_OPTIONS =
      Map.of(
          "-e",
          "--env",
          "-m",
          "--memory",
          "-p",
          "--port",
          "-v",
          "--input",
          "--spot",
          "--interruptible",
          "--host",
          "--listen");

  /** Advice for options of Docker and Vast.ai, in a command that runs a container. */
  private static final Map<String, String> CONTAINER_HABITS =
      Map.of(
          "--rm", "Leave it out: no container outlives its order.",
          "-it", "For a shell, use assay rent, and then assay rent ssh NAME.",
          "--ssh", "Leave it out, and connect to a rental with assay rent ssh NAME.",
          "-d", "To order and return at once, use assay job submit, or assay rent.",
          "--ssh-key", "Leave it out: Assay creates the key for assay rent ssh NAME.",
          "--restart", "Leave it out. assay serve replaces a machine that fails.",
          "--onstart-cmd", "Put the command after --. The container ends with it.");

  /** Other tools' names for our subcommands. */
  private static final Map<String, String> OTHER_COMMANDS =
      Map.of("status", "get", "inspect", "get", "ps", "ls", "kill", "stop", "cancel", "stop");

  /** With the dashes. Picocli alone suggests --signer for --since. */
  private static final int SHARED_CHARS_MIN = 5;

  private static final Pattern PRIVATE_KEY = Pattern.compile("(0x)?\\p{XDigit}{56,}");

  /** An endpoint's API key is in the user, the path or the query. */
  private static final Pattern URL_WITH_KEY = Pattern.compile("(\\w+://)[^\\s/?@]*[/?@][^\\s\"']+");

  private UsageErrors() {}

  /** Returns the exit code. */
  static int report(ParameterException mistake, String... args) {
    CommandSpec command = mistake.getCommandLine().getCommandSpec();
    PrintWriter err = mistake.getCommandLine().getErr();
    err.println(message(mistake, command, args));
    err.printf("Run '%s --help' for its usage.%n", command.qualifiedName());
    err.flush();
    return command.exitCodeOnInvalidInput();
  }

  private static String message(ParameterException mistake, CommandSpec command, String[] args) {
    if (mistake instanceof UnmatchedArgumentException extra && !extra.getUnmatched().isEmpty()) {
      return withoutKeys(unmatched(extra, command, args));
    }
    if (mistake.getArgSpec() instanceof OptionSpec option
        && option.splitRegex().equals(EndpointList.SEPARATOR)) {
      return "Invalid value for %s or $ASSAY_RPC. %s"
          .formatted(option.longestName(), EndpointList.INVALID);
    }
    String message = String.valueOf(mistake.getMessage());
    if (message.equals("Missing required subcommand")) {
      return command.qualifiedName() + " needs a command." + commandList(command);
    }
    if (message.startsWith("Missing required parameter: ")) {
      return message + "." + form(command);
    }
    boolean quotesInput = message.startsWith("Invalid value") || message.contains(" but found '");
    return quotesInput ? withoutKeys(withoutTypes(message)) : message;
  }

  private static String unmatched(
      UnmatchedArgumentException mistake, CommandSpec command, String[] args) {
    String word = mistake.getUnmatched().getFirst();
    String name = command.qualifiedName();
    if (CONTAINER_HABITS.containsKey(word) && command.findOption("--image") != null) {
      return "%s has no option %s. %s".formatted(name, word, CONTAINER_HABITS.get(word));
    }
    if (mistake.isUnknownOption()) {
      List<String> similar =
          Stream.concat(
                  mistake.getSuggestions().stream()
                      .filter(option -> option.regionMatches(0, word, 0, SHARED_CHARS_MIN)),
                  Stream.ofNullable(DOCKER_OPTIONS.get(word))
                      .filter(command.optionsMap()::containsKey))
              .limit(SUGGESTIONS_MAX)
              .toList();
      // The value after = may be a password.
      return "%s has no option %s.".formatted(name, word.replaceFirst("(?s)=.*", ""))
          + (similar.isEmpty()
              ? optionList(command) + form(command)
              : " Did you mean " + String.join(" or ", similar) + "?");
    }
    if (!command.subcommands().isEmpty() && command.positionalParameters().isEmpty()) {
      String ours = OTHER_COMMANDS.getOrDefault(word, "");
      return "%s has no command \"%s\".".formatted(name, word)
          + (command.subcommands().containsKey(ours) ? " Did you mean " + ours + "?" : "")
          + commandList(command);
    }
    if (!command.positionalParameters().isEmpty()) {
      if (Stream.of(args).anyMatch(arg -> arg.matches("\\S+,"))) {
        return name + " got too many arguments. Write a list without spaces, such as yes,no.";
      }
      return "%s got too many arguments, from \"%s\" on. Put text with spaces in quotes, and other values after their options."
              .formatted(name, word)
          + optionList(command);
    }
    String[] description = command.usageMessage().description();
    return "%s does not take the argument \"%s\".".formatted(name, word)
        + (description.length == 0 ? "" : " What it does: " + description[0])
        + optionList(command);
  }

  /** Picocli names only the last of several arguments as missing, whichever was left out. */
  private static String form(CommandSpec command) {
    List<String> required =
        command.positionalParameters().stream()
            .filter(PositionalParamSpec::required)
            .map(PositionalParamSpec::paramLabel)
            .toList();
    return required.isEmpty()
        ? ""
        : " Write: %s %s.".formatted(command.qualifiedName(), String.join(" ", required));
  }

  /** Empty for a command with so many options of its own that only its help can show them. */
  private static String optionList(CommandSpec command) {
    List<String> own =
        command.options().stream()
            .filter(option -> !option.hidden() && !OwnOptionsFirstHelp.isCommon(command, option))
            .map(OptionSpec::longestName)
            .toList();
    return own.isEmpty() || own.size() > LISTED_OPTIONS_MAX
        ? ""
        : " Its own options are: " + String.join(", ", own) + ".";
  }

  private static String commandList(CommandSpec command) {
    List<String> names =
        command.subcommands().values().stream()
            .filter(child -> !child.getCommandSpec().usageMessage().hidden())
            .map(CommandLine::getCommandName)
            .sorted(Comparator.comparingInt(OwnOptionsFirstHelp::step))
            .distinct()
            .toList();
    return " Its commands are: " + String.join(", ", names) + ".";
  }

  /** Picocli's converters name Java types. */
  private static String withoutTypes(String message) {
    return message
        .replaceFirst("is not an? (int|long|short|byte)$", "is not a whole number, or is too large")
        .replaceFirst("is not a (double|float)$", "is not a number")
        .replaceFirst(
            "cannot convert ('.*') to \\w+ \\([\\w.$]+: (.*)\\)$", "$1 is not valid ($2)");
  }

  /** Terminals are logged and pasted, so a key in the wrong place is not repeated. */
  private static String withoutKeys(String message) {
    String withoutUrls = URL_WITH_KEY.matcher(message).replaceAll("$1…");
    return PRIVATE_KEY.matcher(withoutUrls).replaceAll("0x…");
  }
}
