package network.assay.oracle.inference.chat.grammar;

import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/**
 * The values that are written for each string format of JSON Schema. Rare forms, such as leap
 * seconds, are left out.
 */
final class Formats {
  /**
   * A format that JSON Schema does not define is only an annotation. These are defined, but have no
   * pattern.
   */
  static final Set<String> UNENFORCED = Set.of("regex", "uri-template", "relative-json-pointer");

  private static final String MULTIPLE_OF_FOUR = "(0[48]|[2468][048]|[13579][26])";
  private static final String DATE =
      "(?!0000)(\\d{4}-((0[1-9]|1[0-2])-(0[1-9]|1\\d|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)"
          + "|(\\d\\d"
          + MULTIPLE_OF_FOUR
          + "|"
          + MULTIPLE_OF_FOUR
          + "00)-02-29)";
  private static final String TIME =
      "([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(\\.\\d{1,9})?(Z|(?!-00:00)[+-](0\\d|1[0-4]):[0-5]\\d)";
  private static final String CLOCK = "T(#H(#M(#S)?)?|#M(#S)?|#S)";
  private static final String DURATION =
      ("P((#D|#M(#D)?|#Y(#M(#D)?)?)(" + CLOCK + ")?|" + CLOCK + "|#W)").replace("#", "\\d{1,6}");
  private static final String LABEL = "[a-zA-Z\\d](-?[a-zA-Z\\d]){0,23}";
  private static final String EMAIL =
      "(?=.{1,64}$)[\\w+-]+(\\.[\\w+-]+)*@([a-zA-Z\\d]+(-[a-zA-Z\\d]+)*\\.)+[a-zA-Z]{2,}";
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final String PATH = "([\\w.~!$&'()*+,;=:@/?-]|%[\\dA-Fa-f]{2})*";
  private static final String REST = PATH + "(#" + PATH + ")?";
  private static final String URI =
      "[a-z][a-z\\d+.-]*:(//[a-zA-Z\\d][a-zA-Z\\d.-]*(:\\d+)?([/?]"
          + REST
          + ")?|(///|\\w)"
          + REST
          + ")";

  private Formats() {}

  static Optional<String> pattern(String format) {
    return Optional.ofNullable(
        switch (format) {
          case "date" -> DATE;
          case "time" -> TIME;
          case "date-time" -> DATE + "T" + TIME;
          case "duration" -> DURATION;
          case "email", "idn-email" -> EMAIL;
          case "hostname", "idn-hostname" -> LABEL + "(\\." + LABEL + "){0,4}";
          case "ipv4" -> OCTET + "(\\." + OCTET + "){3}";
          case "ipv6" -> ipv6();
          case "uuid" -> "#{8}(-#{4}){3}-#{12}".replace("#", "[\\da-fA-F]");
          case "uri", "iri" -> URI;
          case "uri-reference", "iri-reference" ->
              URI + "|/?[\\w.~-]+([/?]" + REST + ")?|/|#" + PATH;
          case "json-pointer" -> "(/([^~]|~[01])*)?";
          default -> null;
        });
  }

  private static String ipv6() {
    StringJoiner forms = new StringJoiner("|").add("(#:){7}(#|:)").add("::(#(:#){0,6})?");
    for (int before = 1; before <= 6; before++) {
      forms.add("(#:){" + before + "}(:|(:#){1," + (7 - before) + "})");
    }
    return forms.toString().replace("#", "[\\da-fA-F]{1,4}");
  }
}
