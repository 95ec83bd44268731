package network.assay.oracle.tools.device.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.text.SavedText;

/**
 * Decodes a log with NUL bytes. Loggers pad their headings with them, and a power cut leaves a
 * block of them in place of the end of a line.
 */
final class NulBytes {
  private static final Pattern BLOCK = Pattern.compile("\\x00{2,}+|\\x00(?=[\\r\\n]|\\d{4}-)");

  /** A date, a time of day or a Unix time. */
  private static final Pattern ROW_START =
      Pattern.compile("[ \"]{0,20}(\\d{1,4}([-./:])\\d{1,2}\\2\\d|\\d{10})");

  private static final int HEADER_START_CHARS = 6;

  private NulBytes() {}

  static String decode(byte[] bytes, String name) {
    try {
      return SavedText.decode(bytes, name).text();
    } catch (SavedText.NotTextException refused) {
      String raw = new String(bytes, ISO_8859_1);
      String repaired = repaired(raw);
      if (repaired.equals(raw) || repaired.isBlank()) {
        throw refused;
      }
      return SavedText.decode(repaired.getBytes(ISO_8859_1), name).text();
    }
  }

  private static String repaired(String raw) {
    String header = raw.substring(0, Math.min(raw.length(), HEADER_START_CHARS));
    StringBuilder text = new StringBuilder();
    int from = 0;
    for (Matcher block = BLOCK.matcher(raw); block.find(); from = block.end()) {
      text.append(raw, from, block.start());
      if (isRowStart(raw, block.end()) || raw.startsWith(header, block.end())) {
        dropCutCell(text);
        text.append('\n');
      }
    }
    return text.append(raw, from, raw.length()).toString();
  }

  private static boolean isRowStart(CharSequence text, int at) {
    return ROW_START.matcher(text).region(at, text.length()).lookingAt();
  }

  /** The last cell of a row that was cut may be the start of a number, such as 11 of 110.5. */
  private static void dropCutCell(StringBuilder text) {
    int start = text.lastIndexOf("\n") + 1;
    if (isRowStart(text, start)) {
      String row = text.substring(start);
      // With another delimiter, a comma is a decimal one.
      int delimiter =
          Stream.of('\t', ';', '|', ',')
              .map(each -> row.lastIndexOf(each))
              .filter(at -> at >= 0)
              .findFirst()
              .orElse(-1);
      text.setLength(start + delimiter + 1);
    }
  }
}
