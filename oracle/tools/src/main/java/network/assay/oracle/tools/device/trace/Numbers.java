package network.assay.oracle.tools.device.trace;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.telemetry.Field;

/** Reads the numbers of one file, which uses either decimal points or decimal commas. */
record Numbers(boolean decimalComma) {
  private static final Pattern QUANTITY =
      Pattern.compile(
          "([-+\u2212]?(?:\\d[\\d.,' \u2019]{0,40}(?<=[\\d.])|[.,]\\d{1,40})(?:[eE][-+]?\\d{1,2})?)"
              + "(?!(?:st|nd|rd|th)$) ?([\\p{L}%°℃℉][\\p{L}\\d%/²]{0,8})?");
  private static final Pattern MISSING =
      Pattern.compile(
          "(?i)|\\[.*]|#?n/?a|n\\.a\\.|nan|null|none|nil|err!?|[-\u2013\u2014.?]+|not supported");
  private static final Pattern GROUPED = Pattern.compile("[-+]?[1-9]\\d{0,2}([.,]\\d{3})+");

  /** A space or an apostrophe inside a number must separate thousands: "50 10.1" is not 5010.1. */
  private static final Pattern NOT_THOUSANDS = Pattern.compile("[ '\u2019](?!\\d{3}(?!\\d))");

  private static final int SAMPLE_ROWS = 2000;

  /** A number and the text after it, which may be a unit. */
  record Quantity(BigDecimal value, String unit) {}

  /** Cells that can be read only one way decide. Without any, semicolons mean decimal commas. */
  static Numbers of(Table table) {
    int commas = 0;
    int points = 0;
    int stride = Math.max(1, table.rows().size() / SAMPLE_ROWS);
    for (int row = 0; row < table.rows().size(); row += stride) {
      for (String cell : table.rows().get(row).cells()) {
        Matcher matcher = QUANTITY.matcher(cell);
        String digits = matcher.matches() ? matcher.group(1) : "";
        boolean twoPoints = digits.indexOf('.') != digits.lastIndexOf('.');
        boolean bothMarks = digits.contains(".") && digits.contains(",");
        if (bothMarks || !(twoPoints || GROUPED.matcher(digits).matches())) {
          commas += digits.lastIndexOf(',') > digits.lastIndexOf('.') ? 1 : 0;
          points += digits.lastIndexOf('.') > digits.lastIndexOf(',') ? 1 : 0;
        }
      }
    }
    return new Numbers(commas == points ? table.delimiter() == ';' : commas > points);
  }

  static boolean isMissing(String cell) {
    return MISSING.matcher(cell).matches();
  }

  static boolean isNumber(String cell) {
    return QUANTITY.matcher(cell).matches();
  }

  /** A latitude or longitude may also be written in degrees and minutes. */
  Optional<Quantity> read(String cell, Field field) {
    return Angles.isAngle(field)
        ? Angles.read(cell).map(degrees -> new Quantity(degrees, "")).or(() -> read(cell))
        : read(cell);
  }

  Optional<Quantity> read(String cell) {
    Matcher matcher = QUANTITY.matcher(cell);
    if (!matcher.matches()) {
      return switch (cell.toLowerCase(Locale.ROOT)) {
        case "yes", "true" -> Optional.of(new Quantity(BigDecimal.ONE, ""));
        case "no", "false" -> Optional.of(new Quantity(BigDecimal.ZERO, ""));
        default -> Optional.empty();
      };
    }
    if (NOT_THOUSANDS.matcher(matcher.group(1)).find()) {
      return Optional.empty();
    }
    try {
      String unit = Objects.requireNonNullElse(matcher.group(2), "");
      return Optional.of(new Quantity(new BigDecimal(plain(matcher.group(1))), unit));
    } catch (NumberFormatException notANumber) {
      return Optional.empty();
    }
  }

  /** The other mark separates thousands only where it can: "1,5" is never fifteen. */
  private String plain(String digits) {
    String text =
        digits.replace('\u2212', '-').replace(" ", "").replace("'", "").replace("\u2019", "");
    String mark = decimalComma ? "," : ".";
    String grouping = decimalComma ? "." : ",";
    if (text.contains(grouping)) {
      String whole = text.contains(mark) ? text.substring(0, text.indexOf(mark)) : text;
      text = GROUPED.matcher(whole).matches() ? text.replace(grouping, "") : text;
    }
    return text.replace(',', '.');
  }
}
