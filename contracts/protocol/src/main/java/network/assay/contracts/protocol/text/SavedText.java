package network.assay.contracts.protocol.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A text file as editors, shells and spreadsheets save it: UTF-8, UTF-16, UTF-32 or Windows-1252,
 * with any line ending. The caller bounds the file's size. Errors never quote the content, which
 * may be a secret.
 *
 * @param text the content with LF line endings and without byte order marks
 * @param charset the encoding that it was read in
 * @param guessed true if neither a byte order mark nor valid UTF-8 established the encoding
 */
public record SavedText(String text, Charset charset, boolean guessed) {
  /** The encoding that is assumed for Western European text that is not UTF-8. */
  public static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

  /** UTF-32LE comes first, because its mark begins with that of UTF-16LE. */
  private static final List<Charset> MARKED =
      List.of(UTF_32LE, UTF_32BE, UTF_8, UTF_16LE, UTF_16BE);

  /** Concatenated files have a mark at the start of each part. */
  private static final Pattern MARKS = Pattern.compile("(?m)^\uFEFF+");

  /** Bytes that suggest damaged UTF-8 or a non-Latin script, not Western European text. */
  private static final Pattern NOT_WESTERN =
      Pattern.compile(
          "[\\xc2\\xc3][\\x80-\\xbf]|[\\xe2\\xef\\xf0][\\x80-\\xbf]{2}|[\\x80-\\x9f\\xa1-\\xff]{5}"
              + "|[\\x81\\x8d\\x8f\\x90\\x9d\\x01-\\x08\\x0e-\\x19]");

  private static final char DOS_END_OF_FILE = 0x1a;
  private static final int SAMPLE_BYTES = 4_096;

  /** The bytes are not text in a supported encoding. The message names the file and the cause. */
  public static final class NotTextException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    NotTextException(String name, String cause) {
      super(name + " " + cause + ". Save it as plain text in UTF-8.");
    }
  }

  /**
   * Detects the encoding and decodes.
   *
   * @param name what errors call the file
   * @throws NotTextException if the bytes are binary, damaged or in another encoding
   */
  public static SavedText decode(byte[] bytes, String name) {
    Optional<Charset> marked = MARKED.stream().filter(one -> hasMark(bytes, one)).findFirst();
    if (marked.isPresent()) {
      return decode(bytes, marked.get(), name);
    }
    refuseKnownFormats(bytes, name);
    Optional<Charset> wide = unmarkedUtf16(bytes);
    if (wide.isPresent()) {
      return new SavedText(decode(bytes, wide.get(), name).text(), wide.get(), true);
    }
    CharBuffer chars = CharBuffer.allocate(bytes.length);
    if (decodes(bytes, UTF_8, chars)) {
      return new SavedText(clean(chars.flip().toString(), name), UTF_8, false);
    }
    if (NOT_WESTERN.matcher(new String(bytes, ISO_8859_1)).find()) {
      throw new NotTextException(
          name, "is neither UTF-8 (see line " + lastLine(chars.flip()) + ") nor Windows-1252");
    }
    return new SavedText(decode(bytes, WINDOWS_1252, name).text(), WINDOWS_1252, true);
  }

  /**
   * Decodes in an encoding that the user named.
   *
   * @throws NotTextException if the bytes are not valid in it
   */
  public static SavedText decode(byte[] bytes, Charset charset, String name) {
    CharBuffer chars = CharBuffer.allocate(2 * bytes.length);
    if (!decodes(bytes, charset, chars)) {
      throw new NotTextException(
          name, "is not valid " + charset.name() + " in line " + lastLine(chars.flip()));
    }
    return new SavedText(clean(chars.flip().toString(), name), charset, false);
  }

  /** The text in UTF-8, for parsers that take bytes. */
  public byte[] utf8() {
    return text.getBytes(UTF_8);
  }

  /** Leaves out the text, which may be a secret. */
  @Override
  public String toString() {
    return text.length() + " characters of " + charset.name();
  }

  private static boolean decodes(byte[] bytes, Charset charset, CharBuffer into) {
    CharsetDecoder decoder = charset.newDecoder();
    return decoder.decode(ByteBuffer.wrap(bytes), into, true).isUnderflow()
        && decoder.flush(into).isUnderflow();
  }

  private static String clean(String decoded, String name) {
    int end = decoded.length();
    while (end > 1
        && (decoded.charAt(end - 1) == 0 || decoded.charAt(end - 1) == DOS_END_OF_FILE)) {
      end--;
    }
    String text = decoded.substring(0, end).replace("\r\n", "\n").replace('\r', '\n');
    int nul = text.indexOf(0);
    if (nul >= 0) {
      throw new NotTextException(
          name,
          "has NUL bytes in line %d, so it is probably UTF-16 or a binary file"
              .formatted(lastLine(text.substring(0, nul))));
    }
    return text.indexOf('\uFEFF') < 0 ? text : MARKS.matcher(text).replaceAll("");
  }

  private static long lastLine(CharSequence text) {
    return (text + ".").lines().count();
  }

  private static boolean hasMark(byte[] bytes, Charset charset) {
    return startsWith(bytes, "\uFEFF".getBytes(charset));
  }

  private static boolean startsWith(byte[] bytes, byte[] start) {
    return bytes.length >= start.length
        && Arrays.equals(bytes, 0, start.length, start, 0, start.length);
  }

  private static void refuseKnownFormats(byte[] bytes, String name) {
    String start = new String(bytes, 0, Math.min(bytes.length, 8), ISO_8859_1);
    if (start.startsWith("PK\3\4")) {
      throw new NotTextException(name, "is a ZIP archive or an Office document");
    }
    if (start.startsWith("\37\213")) {
      throw new NotTextException(name, "is compressed with gzip");
    }
    if (start.startsWith("%PDF-") || start.startsWith("{\\rtf1")) {
      throw new NotTextException(name, "is a PDF or RTF document");
    }
  }

  /** Mostly ASCII text in UTF-16 has a zero in every second byte. */
  private static Optional<Charset> unmarkedUtf16(byte[] bytes) {
    int pairs = Math.min(bytes.length, SAMPLE_BYTES) / 2;
    int little = 0;
    int big = 0;
    for (int i = 0; i < pairs; i++) {
      little += bytes[2 * i] != 0 && bytes[2 * i + 1] == 0 ? 1 : 0;
      big += bytes[2 * i] == 0 && bytes[2 * i + 1] != 0 ? 1 : 0;
    }
    return pairs < 2 || 4 * Math.max(little, big) < 3 * pairs
        ? Optional.empty()
        : Optional.of(little > big ? UTF_16LE : UTF_16BE);
  }
}
