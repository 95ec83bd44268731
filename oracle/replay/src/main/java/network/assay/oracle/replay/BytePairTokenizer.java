package network.assay.oracle.replay;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.ProtocolException;

/**
 * A byte-level BPE tokenizer that gives the same result on every machine. Words have a bounded
 * length and are split by ASCII classes only, so no Unicode table is involved.
 *
 * <p>Encoding never produces a special token, and a special token decodes to no text.
 */
final class BytePairTokenizer {
  private static final String WORDS = " ?[A-Za-z]{1,24}| ?[0-9]{1,3}| ?[^ A-Za-z0-9]{1,8}| {1,8}";
  private static final Pattern WORD = Pattern.compile(WORDS);
  private static final int BYTES = 256;

  /** Maps each byte to the printable character that represents it in byte-level vocabularies. */
  private static final String LETTERS = letters();

  private final Map<String, Integer> vocabulary;
  private final Map<String, Integer> ranks = new HashMap<>();
  private final byte[][] texts;

  private BytePairTokenizer(TokenizerJson.BytePairs pairs) {
    vocabulary = pairs.vocabulary();
    for (String merge : pairs.merges()) {
      ranks.putIfAbsent(merge, ranks.size());
    }
    texts = new byte[vocabulary.size()][];
    vocabulary.forEach(
        (piece, id) -> texts[id] = pairs.special().contains(piece) ? new byte[0] : bytes(piece));
  }

  /**
   * Parses a Hugging Face tokenizer.json.
   *
   * @throws IllegalArgumentException if it is not a byte-level BPE tokenizer within the limits
   */
  static BytePairTokenizer read(byte[] tokenizerJson) {
    return new BytePairTokenizer(TokenizerJson.bytePairs(tokenizerJson, WORDS));
  }

  /** Returns the id of a special token, and throws if the vocabulary has no such token. */
  int special(String piece) {
    Integer id = vocabulary.get(piece);
    if (id == null || texts[id].length > 0) {
      throw new IllegalArgumentException("expected the special token " + piece + ", got none");
    }
    return id;
  }

  List<Integer> encode(String text) {
    List<Integer> ids = new ArrayList<>();
    Matcher word = WORD.matcher(text);
    while (word.find()) {
      merged(word.group()).forEach(piece -> ids.add(id(piece)));
    }
    return ids;
  }

  private int id(String piece) {
    Integer id = vocabulary.get(piece);
    if (id == null) {
      throw new IllegalStateException("expected a vocabulary with " + piece + ", got one without");
    }
    return id;
  }

  /** Applies the merges to adjacent pieces, lowest rank first, until none applies. */
  private List<String> merged(String word) {
    List<String> pieces = new ArrayList<>();
    for (byte each : word.getBytes(StandardCharsets.UTF_8)) {
      pieces.add(String.valueOf(LETTERS.charAt(each & 0xff)));
    }
    for (String pair = best(pieces); !pair.isEmpty(); pair = best(pieces)) {
      for (int i = 0; i + 1 < pieces.size(); i++) {
        if (pair.equals(pieces.get(i) + " " + pieces.get(i + 1))) {
          pieces.set(i, pieces.get(i) + pieces.remove(i + 1));
        }
      }
    }
    return pieces;
  }

  private String best(List<String> pieces) {
    String best = "";
    int lowest = Integer.MAX_VALUE;
    for (int i = 0; i + 1 < pieces.size(); i++) {
      String pair = pieces.get(i) + " " + pieces.get(i + 1);
      int rank = ranks.getOrDefault(pair, Integer.MAX_VALUE);
      if (rank < lowest) {
        lowest = rank;
        best = pair;
      }
    }
    return best;
  }

  /**
   * Decodes token ids to text. Invalid UTF-8 becomes U+FFFD.
   *
   * @throws ProtocolException if an id is outside the vocabulary
   */
  String decode(List<Integer> ids) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int id : ids) {
      if (id < 0 || id >= texts.length) {
        throw new ProtocolException("UNKNOWN_TOKEN", "a token below " + texts.length, id);
      }
      out.writeBytes(texts[id]);
    }
    return out.toString(StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String piece) {
    byte[] out = new byte[piece.length()];
    for (int i = 0; i < out.length; i++) {
      int value = LETTERS.indexOf(piece.charAt(i));
      if (value < 0) {
        throw new IllegalArgumentException("expected characters that encode bytes, got " + piece);
      }
      out[i] = (byte) value;
    }
    return out;
  }

  private static String letters() {
    StringBuilder out = new StringBuilder(BYTES);
    int next = BYTES;
    for (int value = 0; value < BYTES; value++) {
      boolean printable = (value > 0x20 && value < 0x7f) || (value > 0xa0 && value != 0xad);
      out.append((char) (printable ? value : next++));
    }
    return out.toString();
  }
}
