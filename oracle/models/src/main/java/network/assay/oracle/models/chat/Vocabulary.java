package network.assay.oracle.models.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.gguf.GgufMetadata;
import tools.jackson.databind.JsonNode;

/**
 * The bytes that each token stands for. llama-server returns only valid UTF-8, so it cannot say.
 */
public final class Vocabulary {
  private static final int NORMAL = 1;
  private static final int UNKNOWN = 2;
  private static final int CONTROL = 3;
  private static final int USER_DEFINED = 4;
  private static final int BYTE = 6;
  private static final String BYTE_TOKEN = "<0x\\p{XDigit}{2}>";

  /** llama.cpp treats these as control tokens even where a file does not mark them. */
  private static final Set<String> ENDS =
      Set.of("<|im_end|>", "<|eot_id|>", "<|end|>", "<|endoftext|>", "<end_of_turn>");

  /** Byte-level BPE writes these bytes, in order, as the characters from U+0100 on. */
  private static final int[] SHIFTED_BYTES =
      IntStream.range(0, 256)
          .filter(b -> b <= ' ' || (b >= 0x7f && b <= 0xa0) || b == 0xad)
          .toArray();

  private final byte[][] pieces;
  private final BitSet ends = new BitSet();
  private final Map<Integer, byte[]> controlTexts = new HashMap<>();
  private final List<Integer> declaredEnds = new ArrayList<>();
  private final Map<String, Integer> controlTokens = new HashMap<>();

  Vocabulary(List<String> texts, List<Integer> types, boolean byteLevel) {
    pieces = new byte[texts.size()][];
    for (int id = 0; id < pieces.length; id++) {
      String text = texts.get(id);
      int type = ENDS.contains(text) ? CONTROL : id < types.size() ? types.get(id) : NORMAL;
      pieces[id] = bytes(text, type, byteLevel);
      if ((type == CONTROL || type == UNKNOWN) && !text.isEmpty()) {
        controlTokens.put(text, id);
        controlTexts.put(id, text.getBytes(UTF_8));
        ends.set(id);
      }
    }
  }

  static Vocabulary of(GgufMetadata metadata) {
    Vocabulary vocabulary =
        new Vocabulary(
            metadata
                .strings("tokenizer.ggml.tokens")
                .orElseThrow(() -> new ModelException("The tokenizer file has no vocabulary.")),
            metadata.integers("tokenizer.ggml.token_type").orElse(List.of()),
            metadata.string("tokenizer.ggml.model").orElse("").equals("gpt2"));
    for (String name : List.of("eos", "eot", "eom")) {
      metadata
          .integer("tokenizer.ggml." + name + "_token_id")
          .filter(vocabulary::contains)
          .ifPresent(vocabulary.declaredEnds::add);
    }
    vocabulary.declaredEnds.forEach(vocabulary.ends::set);
    return vocabulary;
  }

  /**
   * The vocabulary of a Hugging Face {@code tokenizer.json}.
   *
   * @param size the model's, which may have unused ids beyond the tokenizer's
   */
  public static Vocabulary of(JsonNode tokenizer, int size) {
    List<String> texts = new ArrayList<>(Collections.nCopies(size, ""));
    List<Integer> types = new ArrayList<>(Collections.nCopies(size, NORMAL));
    Map<Integer, String> known = new HashMap<>();
    JsonNode vocabulary = tokenizer.at("/model/vocab");
    vocabulary.forEachEntry((text, id) -> known.put(id.asInt(), text));
    // A Unigram model lists its tokens in order, each with its score.
    IntStream.range(0, vocabulary.isArray() ? vocabulary.size() : 0)
        .forEach(id -> known.put(id, vocabulary.path(id).path(0).asString()));
    Map<Integer, Integer> added = new HashMap<>();
    for (JsonNode token : tokenizer.path("added_tokens")) {
      known.put(token.path("id").asInt(), token.path("content").asString());
      added.put(
          token.path("id").asInt(),
          token.path("special").asBoolean(false) ? CONTROL : USER_DEFINED);
    }
    boolean byteLevel = tokenizer.path("decoder").findValuesAsString("type").contains("ByteLevel");
    known.forEach((id, text) -> {
      if (id >= 0 && id < size) {
        texts.set(id, text);
        types.set(
            id, !byteLevel && text.matches(BYTE_TOKEN) ? BYTE : added.getOrDefault(id, NORMAL));
      }
    });
    return new Vocabulary(texts, types, byteLevel);
  }

  public int size() {
    return pieces.length;
  }

  public boolean contains(int id) {
    return id >= 0 && id < pieces.length;
  }

  /** The caller must not change the array. */
  public byte[] piece(int id) {
    return pieces[id];
  }

  /**
   * What a token adds to an answer. A control token shows its name, so that none is billed unseen.
   */
  public byte[] text(int id) {
    return controlTexts.getOrDefault(id, pieces[id]);
  }

  /** Whether the token is a control token, or is declared as an end. */
  public boolean isControl(int id) {
    return id >= 0 && ends.get(id);
  }

  /** The tokens that end an assistant's turn, starting with the end-of-sequence token. */
  List<Integer> turnEnds() {
    // In OpenAI's harmony format, <|end|> only separates the messages of one turn.
    Set<String> names =
        controlTokens.containsKey("<|return|>") ? Set.of("<|return|>", "<|call|>") : ENDS;
    return Stream.concat(
            declaredEnds.stream(),
            names.stream().flatMap(name -> Stream.ofNullable(controlTokens.get(name))).sorted())
        .distinct()
        .toList();
  }

  /** Whether vLLM's grammar mask may treat the token differently from libllama's. */
  public boolean masksDiffer(int id) {
    if (!contains(id) || declaredEnds.indexOf(id) == 0) {
      return false;
    }
    String text = new String(pieces[id], UTF_8);
    return text.isEmpty() || text.indexOf('\0') >= 0 || text.indexOf('\uFFFD') >= 0;
  }

  /** The tokens that only the chat template may produce, by their text. */
  public Map<String, Integer> controlTokens() {
    return controlTokens;
  }

  /** llama-server's test for holding a token back: a lead byte lacks room for its continuation. */
  public static boolean endsInsideCharacter(byte[] text, int length) {
    for (int back = 1; back <= Math.min(3, length); back++) {
      int leadingOnes = Integer.numberOfLeadingZeros(~text[length - back] << 24);
      if (leadingOnes > back && leadingOnes <= 4) {
        return true;
      }
    }
    return false;
  }

  private static byte[] bytes(String text, int type, boolean byteLevel) {
    return switch (type) {
      case NORMAL -> byteLevel ? unshifted(text) : text.replace('▁', ' ').getBytes(UTF_8);
      case USER_DEFINED -> text.getBytes(UTF_8);
      case BYTE ->
          text.matches(BYTE_TOKEN)
              ? new byte[] {(byte) Integer.parseInt(text, 3, 5, 16)}
              : new byte[0];
      default -> new byte[0];
    };
  }

  private static byte[] unshifted(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
    for (int i = 0; i < text.length(); i++) {
      int shifted = text.charAt(i) - 256;
      boolean isShifted = shifted >= 0 && shifted < SHIFTED_BYTES.length;
      out.write(isShifted ? SHIFTED_BYTES[shifted] : text.charAt(i));
    }
    return out.toByteArray();
  }
}
