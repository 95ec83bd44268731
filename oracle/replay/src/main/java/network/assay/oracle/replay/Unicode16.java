package network.assay.oracle.replay;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The code points that Unicode 16.0 assigns. The JDK's tables grow with every release. If they were
 * used directly, a consumer could submit a character so new that agent and oracle tokenize it
 * differently, and have an honest provider slashed. All code points that 16.0 does not assign are
 * therefore treated as one unknown letter.
 */
final class Unicode16 {

  /**
   * The substitute for unassigned code points. As a noncharacter it will never be assigned, is in
   * no vocabulary, and has no case, accent or decomposition.
   */
  static final int UNKNOWN_LETTER = 0x10FFFF;

  private static final int[] FIRST;
  private static final int[] LAST;

  static {
    List<String> ranges = table().lines().filter(line -> !line.startsWith("#")).toList();
    FIRST =
        ranges.stream().mapToInt(range -> hex(range.substring(0, range.indexOf('.')))).toArray();
    LAST =
        ranges.stream()
            .mapToInt(range -> hex(range.substring(range.lastIndexOf('.') + 1)))
            .toArray();
  }

  private Unicode16() {}

  static boolean isAssigned(int codePoint) {
    int found = Arrays.binarySearch(FIRST, codePoint);
    int range = found >= 0 ? found : -found - 2;
    return range < 0 || codePoint > LAST[range];
  }

  private static int hex(String digits) {
    return Integer.parseInt(digits, 16);
  }

  private static String table() {
    try (InputStream in = Unicode16.class.getResourceAsStream("unassigned-unicode-16.txt")) {
      if (in == null) {
        throw new IllegalStateException(
            "expected unassigned-unicode-16.txt beside the tokenizer, got nothing there");
      }
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read unassigned-unicode-16.txt", e);
    }
  }
}
