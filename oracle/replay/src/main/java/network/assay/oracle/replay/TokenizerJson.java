package network.assay.oracle.replay;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Parses the needed parts of a Hugging Face tokenizer.json, within size limits. It rejects all
 * tokenizers except uncased BERT and one supported form of byte-level BPE.
 */
final class TokenizerJson {

  /**
   * The file size limit. MiniLM's tokenizer has 0.7 MB and 30,522 entries, so the limits allow a
   * larger vocabulary but prevent memory exhaustion.
   */
  static final int BYTES_MAX = 4 << 20;

  private static final int TOKENS_MAX = 131_072;
  private static final int PIECE_CHARS_MAX = 200;

  private static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(16)
                          .maxDocumentLength(BYTES_MAX)
                          .maxNameLength(PIECE_CHARS_MAX)
                          .maxStringLength(1_024)
                          .maxNumberLength(20)
                          .build())
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .build())
          .build();

  private TokenizerJson() {}

  /** Parses a WordPiece vocabulary into a map from piece to id. Ids are exactly 0..size-1. */
  static Map<String, Integer> vocabulary(byte[] json) {
    JsonNode root = parse(json);
    expect(root, "/model/type", "\"WordPiece\"");
    expect(root, "/model/unk_token", "\"[UNK]\"");
    expect(root, "/model/continuing_subword_prefix", "\"##\"");
    expect(root, "/model/max_input_chars_per_word", "100");
    expect(root, "/normalizer/type", "\"BertNormalizer\"");
    expect(root, "/normalizer/clean_text", "true");
    expect(root, "/normalizer/handle_chinese_chars", "true");
    expect(root, "/normalizer/strip_accents", "null");
    expect(root, "/normalizer/lowercase", "true");
    expect(root, "/pre_tokenizer/type", "\"BertPreTokenizer\"");
    return entries(root.at("/model/vocab"));
  }

  /**
   * The tables of a byte-level BPE tokenizer.
   *
   * @param merges space-separated pairs of pieces, in the order in which they are merged
   * @param special the special tokens, which decode to no text
   */
  record BytePairs(Map<String, Integer> vocabulary, List<String> merges, Set<String> special) {}

  /**
   * Parses a byte-level BPE tokenizer without a normalizer.
   *
   * @param words the word-splitting regex that the file must declare
   */
  static BytePairs bytePairs(byte[] json, String words) {
    JsonNode root = parse(json);
    expect(root, "/normalizer", "null");
    expect(root, "/pre_tokenizer/type", "\"Sequence\"");
    expect(root, "/pre_tokenizer/pretokenizers/0/type", "\"Split\"");
    expect(root, "/pre_tokenizer/pretokenizers/0/pattern/Regex", "\"" + words + "\"");
    expect(root, "/pre_tokenizer/pretokenizers/0/behavior", "\"Isolated\"");
    expect(root, "/pre_tokenizer/pretokenizers/1/type", "\"ByteLevel\"");
    expect(root, "/pre_tokenizer/pretokenizers/1/add_prefix_space", "false");
    expect(root, "/pre_tokenizer/pretokenizers/1/use_regex", "false");
    expect(root, "/model/type", "\"BPE\"");
    expect(root, "/model/dropout", "null");
    JsonNode merges = root.at("/model/merges");
    if (!merges.isArray() || merges.size() > TOKENS_MAX) {
      throw new IllegalArgumentException(
          "expected at most " + TOKENS_MAX + " merges in tokenizer.json, got " + merges.size());
    }
    return new BytePairs(
        entries(root.at("/model/vocab")),
        merges.valueStream().map(merge -> merge.asString("")).toList(),
        root.path("added_tokens")
            .valueStream()
            .map(token -> token.path("content").asString(""))
            .collect(Collectors.toSet()));
  }

  private static JsonNode parse(byte[] json) {
    if (json.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected a tokenizer.json of at most " + BYTES_MAX + " bytes, got " + json.length);
    }
    try {
      return JSON.readTree(json);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(
          "expected a tokenizer.json, got: " + e.getOriginalMessage(), e);
    }
  }

  /** Requires a setting's exact value, so that an unsupported rule is never silently ignored. */
  private static void expect(JsonNode root, String pointer, String want) {
    JsonNode got = root.at(pointer);
    if (got.isMissingNode() || !got.toString().equals(want)) {
      throw new IllegalArgumentException(
          "expected "
              + want
              + " at "
              + pointer
              + " of tokenizer.json, got "
              + (got.isMissingNode() ? "nothing" : got));
    }
  }

  private static Map<String, Integer> entries(JsonNode vocab) {
    if (!vocab.isObject() || vocab.isEmpty() || vocab.size() > TOKENS_MAX) {
      throw new IllegalArgumentException(
          "expected 1.." + TOKENS_MAX + " tokens in tokenizer.json, got " + vocab.size());
    }
    Map<String, Integer> entries = HashMap.newHashMap(vocab.size());
    boolean[] taken = new boolean[vocab.size()];
    for (Map.Entry<String, JsonNode> entry : vocab.properties()) {
      JsonNode id = entry.getValue();
      if (!id.isInt()
          || id.intValue() < 0
          || id.intValue() >= taken.length
          || taken[id.intValue()]) {
        throw new IllegalArgumentException(
            "expected the ids 0.."
                + (taken.length - 1)
                + " once each, got "
                + id
                + " for \""
                + entry.getKey()
                + "\"");
      }
      taken[id.intValue()] = true;
      entries.put(entry.getKey(), id.intValue());
    }
    return entries;
  }
}
