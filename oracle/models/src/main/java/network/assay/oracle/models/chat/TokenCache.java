package network.assay.oracle.models.chat;

import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The tokens of the texts between a prompt's control tokens. A conversation's next turn repeats
 * most of them. Each consumer has its own entries, so that no timing reveals another's text.
 * Thread-safe.
 */
final class TokenCache {
  private static final int ENTRY_BYTES = 200;

  /** The caller's tokenizer. */
  interface Tokenizer {
    /**
     * Returns the tokens of these parts.
     *
     * @param parts texts and token ids
     * @param startsText whether the first part gets the tokens that begin a text
     */
    int[] tokenize(ArrayNode parts, boolean startsText);
  }

  private record Key(Bytes32 owner, boolean startsText, Bytes32 text) {}

  private final Tokenizer tokenizer;
  private final long bytesMax;
  private final Map<Key, int[]> known = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  TokenCache(Tokenizer tokenizer, long bytesMax) {
    this.tokenizer = tokenizer;
    this.bytesMax = bytesMax;
  }

  /**
   * The same tokens as the tokenizer gives for the whole prompt.
   *
   * @param parts texts, with one control token between each two
   */
  int[] tokenize(ArrayNode parts, Bytes32 owner) {
    MessageDigest sha256 = Hashes.messageDigest("SHA-256");
    List<Key> keys =
        IntStream.rangeClosed(0, parts.size() / 2)
            .mapToObj(text -> key(owner, parts, text, sha256))
            .toList();
    Map<Key, int[]> found = lookUp(keys);
    found.computeIfAbsent(
        keys.getFirst(), _ -> tokenizer.tokenize(parts.arrayNode().add(parts.get(0)), true));
    Map<Key, JsonNode> missing = new LinkedHashMap<>();
    for (int text = 1; text < keys.size(); text++) {
      if (!found.containsKey(keys.get(text))) {
        missing.put(keys.get(text), parts.get(2 * text));
      }
    }
    if (!missing.isEmpty() && !tokenizeAll(missing, parts.get(1).asInt(), found)) {
      return tokenizer.tokenize(parts, true);
    }
    remember(found);
    return join(parts, keys.stream().map(key -> Objects.requireNonNull(found.get(key))).toList());
  }

  private static Key key(Bytes32 owner, ArrayNode parts, int text, MessageDigest sha256) {
    // UTF-8 would turn every lone surrogate into a question mark.
    String value = parts.get(2 * text).asString();
    ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * value.length());
    chars.asCharBuffer().put(value);
    return new Key(owner, text == 0, Bytes32.of(sha256.digest(chars.array())));
  }

  /**
   * Sends all texts in one call. False if a text itself gives the separator, as an unknown one may.
   */
  private boolean tokenizeAll(Map<Key, JsonNode> texts, int separator, Map<Key, int[]> found) {
    ArrayNode request = JsonNodeFactory.instance.arrayNode();
    texts.values().forEach(text -> request.add(text).add(separator));
    int[] tokens = tokenizer.tokenize(request, false);
    int[] ends = IntStream.range(0, tokens.length).filter(at -> tokens[at] == separator).toArray();
    if (ends.length != texts.size()) {
      return false;
    }
    int text = 0;
    for (Key key : texts.keySet()) {
      found.put(key, Arrays.copyOfRange(tokens, text == 0 ? 0 : ends[text - 1] + 1, ends[text]));
      text++;
    }
    return true;
  }

  private static int[] join(ArrayNode parts, List<int[]> texts) {
    IntBuffer all =
        IntBuffer.allocate(texts.stream().mapToInt(tokens -> tokens.length + 1).sum() - 1);
    all.put(texts.getFirst());
    for (int text = 1; text < texts.size(); text++) {
      all.put(parts.get(2 * text - 1).asInt()).put(texts.get(text));
    }
    return all.array();
  }

  private synchronized Map<Key, int[]> lookUp(List<Key> keys) {
    Map<Key, int[]> found = new HashMap<>();
    keys.forEach(key -> found.computeIfAbsent(key, known::get));
    return found;
  }

  private synchronized void remember(Map<Key, int[]> texts) {
    texts.forEach((key, tokens) -> bytes += known.put(key, tokens) == null ? bytesOf(tokens) : 0);
    for (var oldest = known.values().iterator(); bytes > bytesMax; oldest.remove()) {
      bytes -= bytesOf(oldest.next());
    }
  }

  private static long bytesOf(int[] tokens) {
    return ENTRY_BYTES + (long) Integer.BYTES * tokens.length;
  }
}
