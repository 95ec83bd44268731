package network.assay.oracle.models.embeddings;

import com.knuddels.jtokkit.Encodings;
import com.knuddels.jtokkit.api.Encoding;
import com.knuddels.jtokkit.api.EncodingType;
import com.knuddels.jtokkit.api.IntArrayList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.oracle.inference.embeddings.EmbeddingRequest;
import network.assay.oracle.inference.embeddings.EmbeddingRequest.TokenEncoding;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Decides what token arrays mean. OpenAI's API defines them as cl100k_base ids, which LangChain for
 * Python sends by default; other clients send the model's own ids. Reading one as the other would
 * give plausible but meaningless vectors, so an unclear request is refused.
 */
final class TokenArrays {
  /** LangChain cuts long texts between any two tokens, even inside a character of four bytes. */
  private static final int CUT_TOKENS_MAX = 3;

  /** Shorter arrays are too easily valid by chance once their ends are ignored. */
  private static final int CUT_ARRAY_TOKENS_MIN = 32;

  private static final String ADVICE =
      " Send strings, or set token_encoding to \"model\" or \"cl100k_base\".";

  private final TextTokenizer tokenizer;
  private final int vocabulary;

  /** Loaded on first use. */
  private static final class Cl100k {
    static final Encoding ENCODING =
        Encodings.newLazyEncodingRegistry().getEncoding(EncodingType.CL100K_BASE);
  }

  TokenArrays(TextTokenizer tokenizer, int vocabulary) {
    this.tokenizer = tokenizer;
    this.vocabulary = vocabulary;
  }

  /** The ids that the model reads for each array. */
  List<EncoderInputs.Input> read(List<int[]> arrays, TokenEncoding stated) {
    boolean unstated = stated == TokenEncoding.UNSTATED;
    if (stated == TokenEncoding.MODEL
        || (unstated && arrays.stream().allMatch(tokenizer::isFramed))) {
      List<EncoderInputs.Input> ids =
          IntStream.range(0, arrays.size()).mapToObj(i -> own(arrays.get(i), i)).toList();
      if (unstated && arrays.stream().allMatch(TokenArrays::isCanonical)) {
        throw RequestRefused.invalid(
            EmbeddingRequest.TOKEN_ENCODING,
            "The token ids are valid both for this model and in cl100k_base." + ADVICE);
      }
      return ids;
    }
    List<String> texts = decodeAll(arrays);
    for (int i = 0; unstated && i < arrays.size(); i++) {
      if (tokenizer.isFramed(arrays.get(i))
          ? !isCanonical(arrays.get(i))
          : !isCanonicalPiece(arrays.get(i))) {
        throw EmbeddingRequest.invalidInput(i, "is not how cl100k_base encodes any text." + ADVICE);
      }
    }
    return texts.stream().map(tokenizer::encode).toList();
  }

  private EncoderInputs.Input own(int[] ids, int index) {
    if (Arrays.stream(ids).anyMatch(id -> id >= vocabulary)) {
      throw EmbeddingRequest.invalidInput(
          index, "has an id outside the model's vocabulary of " + vocabulary + " tokens.");
    }
    return tokenizer.complete(ids);
  }

  /**
   * A token can stand for 128 bytes, so the texts get the limit that they would have as strings.
   */
  private static List<String> decodeAll(List<int[]> arrays) {
    List<String> texts = new ArrayList<>();
    long characters = 0;
    for (int[] ids : arrays) {
      String text =
          decode(ids)
              .orElseThrow(() ->
                  EmbeddingRequest.invalidInput(
                      texts.size(), "has an id that is not in cl100k_base." + ADVICE));
      characters += text.length();
      if (characters > Payload.BODY_BYTES_MAX) {
        throw RequestRefused.invalid(
            EmbeddingRequest.INPUT,
            "The token arrays hold more than %d characters. Send fewer at a time."
                .formatted(Payload.BODY_BYTES_MAX));
      }
      texts.add(text);
    }
    return texts;
  }

  private static Optional<String> decode(int[] ids) {
    IntArrayList tokens = new IntArrayList(ids.length);
    Arrays.stream(ids).forEach(tokens::add);
    try {
      return Optional.of(Cl100k.ENCODING.decode(tokens));
    } catch (NullPointerException | IllegalArgumentException unknownId) {
      return Optional.empty();
    }
  }

  /** Whether cl100k_base gives exactly these ids for the text that they decode to. */
  private static boolean isCanonical(int[] ids) {
    return decode(ids)
        .filter(text -> text.length() <= Payload.BODY_BYTES_MAX)
        .map(text -> Arrays.equals(Cl100k.ENCODING.encodeOrdinary(text).toArray(), ids))
        .orElse(false);
  }

  /** Like {@link #isCanonical}, for an array that may have been cut out of a longer one. */
  private static boolean isCanonicalPiece(int[] ids) {
    int cutMax = ids.length < CUT_ARRAY_TOKENS_MIN ? 0 : CUT_TOKENS_MAX;
    for (int start = 0; start <= cutMax; start++) {
      for (int end = 0; end <= cutMax; end++) {
        if (isCanonical(Arrays.copyOfRange(ids, start, ids.length - end))) {
          return true;
        }
      }
    }
    return false;
  }
}
