package network.assay.agent.execute.container;

import java.util.Optional;
import network.assay.contracts.protocol.FileNames;
import network.assay.contracts.support.PrintableText;

/** Validates untrusted text before it becomes part of a command or a path. */
final class ArgumentRules {
  private static final int SHOWN_MAX = 80;

  private ArgumentRules() {}

  /** Truncates untrusted text for an error message, and replaces its control characters. */
  static String cut(String text) {
    String shown = text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "…" : text;
    return PrintableText.of(shown, "�");
  }

  static void requirePath(String what, String path) {
    Optional<String> rule = FileNames.violation(path);
    if (rule.isPresent()) {
      throw new IllegalArgumentException(
          "%s is not valid as %s. Use %s.".formatted(FileNames.quoted(path), what, rule.get()));
    }
  }

  static void requireNoNul(String what, String text, int lengthMax) {
    if (text.indexOf('\0') >= 0 || text.length() > lengthMax) {
      throw new IllegalArgumentException(
          "\"%s\" is not valid as %s. Use at most %s characters without NUL."
              .formatted(cut(text), what, lengthMax));
    }
  }
}
