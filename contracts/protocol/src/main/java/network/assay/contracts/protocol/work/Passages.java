package network.assay.contracts.protocol.work;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.JobSpec;

/**
 * Splits a job's input into passages, the units of an embeddings job. The provider and the oracles
 * must get identical lists, so these rules depend on no Unicode table, locale or platform:
 *
 * <ol>
 *   <li>The input is strict UTF-8 of at most {@value #INPUT_BYTES_MAX} bytes. Overlong forms, lone
 *       surrogates and truncated sequences are rejected. A byte order mark is an ordinary
 *       character.
 *   <li>CR LF and a lone CR become LF. <em>White space</em> is exactly U+0009..000D, 0020, 0085,
 *       00A0, 1680, 2000..200A, 2028, 2029, 202F, 205F, 3000.
 *   <li>Lines with only white space separate paragraphs. Each paragraph is trimmed, and each run of
 *       white space in it, including line ends, becomes one space.
 *   <li>A paragraph of more than {@value #PASSAGE_CODE_POINTS_MAX} code points is split repeatedly:
 *       at the last sentence end within that limit, otherwise at the last space within it,
 *       otherwise exactly at the limit. A sentence ends after one of {@code . ! ?} or U+2026 that a
 *       space follows, and after U+3002, U+FF01, U+FF1F. A space at the split is dropped.
 *   <li>An input with no passage, or with more than {@value #PASSAGES_MAX}, is rejected.
 * </ol>
 *
 * <p>Lengths count code points, not UTF-16 units or bytes.
 */
public final class Passages {

  /** The input's size limit, which bounds what each oracle stores and splits for a job. */
  public static final int INPUT_BYTES_MAX = 256 * 1024;

  /** The length limit of a passage. It is about 150 English tokens; the model reads up to 256. */
  public static final int PASSAGE_CODE_POINTS_MAX = 600;

  /** The length limit with {@code longPassages}. The model reads only the first 256 tokens. */
  public static final int LONG_PASSAGE_CODE_POINTS_MAX = 4_096;

  /** The limit on passages in one job. It bounds the state that an oracle keeps per job. */
  public static final int PASSAGES_MAX = 4_096;

  private Passages() {}

  /** The reason why an input was rejected. */
  public enum Reason {
    INPUT_TOO_LONG,
    NOT_UTF8,
    NO_PASSAGE,
    TOO_MANY_PASSAGES
  }

  /** Thrown when an input cannot be split into passages. */
  public static final class RefusedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    RefusedException(Reason reason, String message) {
      super(message);
      this.reason = reason;
    }

    public Reason reason() {
      return reason;
    }
  }

  /**
   * Splits the input into passages, in order.
   *
   * @return 1..{@link #PASSAGES_MAX} passages of 1..{@link #PASSAGE_CODE_POINTS_MAX} code points
   * @throws RefusedException if the input is too long, not UTF-8, blank, or has too many passages
   */
  public static List<String> split(byte[] utf8) {
    return split(utf8, PASSAGE_CODE_POINTS_MAX);
  }

  /** Splits a job's input, using the higher length limit if the job sets {@code longPassages}. */
  public static List<String> split(JobSpec spec, byte[] utf8) {
    return split(
        utf8, spec.longPassages() ? LONG_PASSAGE_CODE_POINTS_MAX : PASSAGE_CODE_POINTS_MAX);
  }

  private static List<String> split(byte[] utf8, int codePointsMax) {
    if (utf8.length > INPUT_BYTES_MAX) {
      throw new RefusedException(
          Reason.INPUT_TOO_LONG,
          "expected an input of at most " + INPUT_BYTES_MAX + " bytes, got " + utf8.length);
    }
    List<String> passages = splitAll(decode(utf8), codePointsMax);
    if (passages.size() > PASSAGES_MAX) {
      throw new RefusedException(
          Reason.TOO_MANY_PASSAGES, "expected at most " + PASSAGES_MAX + " passages, got more");
    }
    if (passages.isEmpty()) {
      throw new RefusedException(
          Reason.NO_PASSAGE, "expected at least one passage, got nothing but white space");
    }
    return passages;
  }

  /** Splits a text without limiting its size, so that a client can divide it among jobs. */
  public static List<String> splitAll(String text) {
    return splitAll(text, PASSAGE_CODE_POINTS_MAX);
  }

  private static List<String> splitAll(String text, int codePointsMax) {
    List<String> passages = new ArrayList<>();
    for (String paragraph : paragraphs(text)) {
      cut(paragraph.codePoints().toArray(), codePointsMax, passages);
    }
    return List.copyOf(passages);
  }

  /** Joins a text's paragraphs with spaces, and truncates it to {@code codePointsMax}. */
  public static String asOne(String text, int codePointsMax) {
    String joined = String.join(" ", paragraphs(text));
    int count = Math.min(codePointsMax, joined.codePointCount(0, joined.length()));
    return joined.substring(0, joined.offsetByCodePoints(0, count));
  }

  private static String decode(byte[] utf8) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .onMalformedInput(CodingErrorAction.REPORT)
          .onUnmappableCharacter(CodingErrorAction.REPORT)
          .decode(ByteBuffer.wrap(utf8))
          .toString();
    } catch (CharacterCodingException e) {
      throw new RefusedException(
          Reason.NOT_UTF8, "expected UTF-8 text, got bytes that are not: " + e.getMessage());
    }
  }

  private static List<String> paragraphs(String text) {
    List<String> paragraphs = new ArrayList<>();
    StringBuilder paragraph = new StringBuilder();
    for (String line : text.replace("\r\n", "\n").replace('\r', '\n').split("\n", -1)) {
      int before = paragraph.length();
      appendWords(line, paragraph);
      if (paragraph.length() == before && before > 0) {
        paragraphs.add(paragraph.toString());
        paragraph.setLength(0);
      }
    }
    if (!paragraph.isEmpty()) {
      paragraphs.add(paragraph.toString());
    }
    return paragraphs;
  }

  /** Appends the line's words to the paragraph, separated by single spaces. */
  private static void appendWords(String line, StringBuilder paragraph) {
    boolean between = true;
    for (int i = 0; i < line.length(); i++) {
      // Testing one char is enough, because no white space character is a surrogate pair.
      char c = line.charAt(i);
      if (isWhiteSpace(c)) {
        between = true;
        continue;
      }
      if (between && !paragraph.isEmpty()) {
        paragraph.append(' ');
      }
      between = false;
      paragraph.append(c);
    }
  }

  private static void cut(int[] paragraph, int codePointsMax, List<String> passages) {
    int start = 0;
    while (start < paragraph.length) {
      int end = end(paragraph, start, start + codePointsMax);
      passages.add(new String(paragraph, start, end - start));
      start = end < paragraph.length && paragraph[end] == ' ' ? end + 1 : end;
    }
  }

  /** Returns the exclusive end index of the passage that begins at {@code start}. */
  private static int end(int[] paragraph, int start, int limit) {
    if (paragraph.length <= limit) {
      return paragraph.length;
    }
    for (int end = limit; end > start; end--) {
      if (endsSentence(paragraph[end - 1], paragraph[end])) {
        return end;
      }
    }
    for (int end = limit; end > start; end--) {
      if (paragraph[end] == ' ') {
        return end;
      }
    }
    return limit;
  }

  private static boolean endsSentence(int last, int next) {
    return switch (last) {
      case '.', '!', '?', 0x2026 -> next == ' ';
      case 0x3002, 0xFF01, 0xFF1F -> true;
      default -> false;
    };
  }

  private static boolean isWhiteSpace(char c) {
    return (c >= 0x09 && c <= 0x0D)
        || c == 0x20
        || c == 0x85
        || c == 0xA0
        || c == 0x1680
        || (c >= 0x2000 && c <= 0x200A)
        || c == 0x2028
        || c == 0x2029
        || c == 0x202F
        || c == 0x205F
        || c == 0x3000;
  }
}
