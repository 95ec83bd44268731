package network.assay.oracle.models.embeddings;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.embeddings.convert.Settings;

/** Prepares texts as sentence-transformers does: strip, tokenise, truncate, add special tokens. */
final class TextTokenizer implements AutoCloseable {
  private final NativeTokenizer tokenizer;
  private final Settings settings;
  private final int[] prefix;
  private final int[] suffix;
  private final int contentTokensMax;

  TextTokenizer(LocalModel model, Settings settings) {
    this.tokenizer = new NativeTokenizer(model.path(Manifest.TOKENIZER));
    this.settings = settings;
    int[] content = tokenizer.encode("a", false);
    int[] framed = tokenizer.encode("a", true);
    int start = Collections.indexOfSubList(boxed(framed), boxed(content));
    this.contentTokensMax = model.manifest().contextTokens() - (framed.length - content.length);
    if (start < 0 || content.length == 0 || contentTokensMax < 1) {
      tokenizer.close();
      throw new ModelException(
          "The tokenizer of " + model.manifest().name() + " leaves no room for a text.");
    }
    this.prefix = Arrays.copyOf(framed, start);
    this.suffix = Arrays.copyOfRange(framed, start + content.length, framed.length);
  }

  /** The ids that the model reads for a text. */
  EncoderInputs.Input encode(String text) {
    String prepared = strip(withoutLoneSurrogates(settings.prompt() + text));
    return frame(
        tokenizer.encode(
            settings.lowercase() ? prepared.toLowerCase(Locale.ROOT) : prepared, false));
  }

  /** The ids that the model reads for its own ids, which may lack the special tokens. */
  EncoderInputs.Input complete(int[] ids) {
    return frame(
        isFramed(ids) ? Arrays.copyOfRange(ids, prefix.length, ids.length - suffix.length) : ids);
  }

  /** Whether the ids begin and end with the special tokens of this model. */
  boolean isFramed(int[] ids) {
    int special = prefix.length + suffix.length;
    return special > 0
        && ids.length >= special
        && Arrays.equals(ids, 0, prefix.length, prefix, 0, prefix.length)
        && Arrays.equals(ids, ids.length - suffix.length, ids.length, suffix, 0, suffix.length);
  }

  @Override
  public void close() {
    tokenizer.close();
  }

  private EncoderInputs.Input frame(int[] content) {
    int kept = Math.min(content.length, contentTokensMax);
    int[] ids = Arrays.copyOf(prefix, prefix.length + kept + suffix.length);
    System.arraycopy(content, 0, ids, prefix.length, kept);
    System.arraycopy(suffix, 0, ids, prefix.length + kept, suffix.length);
    return new EncoderInputs.Input(ids, ids.length + content.length - kept);
  }

  /** JavaScript's text splitters cut emoji in half, and the native library needs valid Unicode. */
  static String withoutLoneSurrogates(String text) {
    int[] points =
        text.codePoints()
            .map(c -> Character.getType(c) == Character.SURROGATE ? 0xFFFD : c)
            .toArray();
    return new String(points, 0, points.length);
  }

  /** Python's {@code str.strip}, which also removes no-break spaces and next-line characters. */
  private static String strip(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isSpace(text.charAt(start))) {
      start++;
    }
    while (start < end && isSpace(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isSpace(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0x85;
  }

  private static List<Integer> boxed(int[] ids) {
    return Arrays.stream(ids).boxed().toList();
  }
}
