package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.List;

/** The grammar of the decimal integers between two bounds. */
final class IntegerRange {
  /** Bounds are cut to this magnitude, which JavaScript still reads exactly. */
  static final long MAGNITUDE_MAX = 999_999_999_999_999L;

  private IntegerRange() {}

  /** Both bounds are inclusive, and {@code min <= max}. */
  static String between(long min, long max) {
    List<String> patterns = new ArrayList<>();
    if (min < 0) {
      addPatterns(patterns, "\"-\" ", Math.max(1, -max), -min);
    }
    if (max >= 0) {
      addPatterns(patterns, "", Math.max(0, min), max);
    }
    return String.join(" | ", patterns);
  }

  /** Covers the range with blocks such as 120 to 179: a prefix, a range of digits, free digits. */
  private static void addPatterns(List<String> patterns, String sign, long min, long max) {
    long next = min;
    while (next <= max) {
      long size = 1;
      int freeDigits = 0;
      while (next > 0 && next % (size * 10) == 0 && next + size * 10 - 1 <= max) {
        size *= 10;
        freeDigits++;
      }
      long digit = next / size % 10;
      long blocks = Math.min(10 - digit, (max - next + 1) / size);
      long prefix = next / size / 10;
      patterns.add(
          sign
              + (prefix == 0 ? "" : "\"" + prefix + "\" ")
              + "["
              + digit
              + "-"
              + (digit + blocks - 1)
              + "]"
              + " [0-9]".repeat(freeDigits));
      next += blocks * size;
    }
  }
}
