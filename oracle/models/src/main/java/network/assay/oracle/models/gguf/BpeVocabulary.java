package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.JsonNode;

/** Turns a byte-level BPE tokenizer and its chat template into GGUF metadata. */
final class BpeVocabulary {
  static final String TEMPLATE_KEY = "tokenizer.chat_template";

  private static final int NORMAL = 1;
  private static final int CONTROL = 3;
  private static final int USER_DEFINED = 4;
  private static final int UNUSED = 5;

  private static final String WORDS = "(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?\\p{L}+|";
  private static final String REST =
      "| ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+";
  private static final String TEKKEN =
      "[^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]*[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]+|"
          + "[^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]+[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]*|"
          + "\\p{N}| ?[^\\s\\p{L}\\p{N}]+[\\r\\n/]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+";

  /** llama.cpp's names for pre-tokenizers, by their steps as {@link #describe} gives them. */
  private static final Map<List<String>, String> PRE_TOKENIZERS =
      Map.of(
          List.of("words and bytes"), "gpt-2",
          List.of("digits", "words and bytes"), "smollm",
          List.of(WORDS + "\\p{N}{1,3}" + REST, "bytes"), "llama-bpe",
          List.of(WORDS + "\\p{N}" + REST, "bytes"), "qwen2",
          List.of(TEKKEN, "bytes"), "tekken");

  private final JsonNode tokenizer;
  private final JsonNode settings;
  private final String[] tokens;
  private final int[] types;

  private BpeVocabulary(JsonNode tokenizer, JsonNode settings, int size) {
    this.tokenizer = tokenizer;
    this.settings = settings;
    this.tokens = IntStream.range(0, size).mapToObj(id -> "[PAD" + id + "]").toArray(String[]::new);
    this.types = new int[size];
    Arrays.fill(types, UNUSED);
  }

  /** Reads the tokenizer files in a folder, for a model with the given number of embeddings. */
  static GgufMetadata read(Path folder, int size) throws IOException {
    BpeVocabulary vocabulary =
        new BpeVocabulary(
            JsonFile.object(folder.resolve("tokenizer.json")),
            JsonFile.object(folder.resolve("tokenizer_config.json")),
            size);
    Path jinja = folder.resolve("chat_template.jinja");
    String template = Files.exists(jinja) ? JsonFile.text(jinja) : vocabulary.configuredTemplate();
    if (template.isBlank()) {
      throw missingTemplate();
    }
    return vocabulary.metadata().putString(TEMPLATE_KEY, template);
  }

  static ModelException missingTemplate() {
    return new ModelException("The model has no chat template. Use its instruction-tuned variant.");
  }

  private String configuredTemplate() {
    JsonNode template = settings.path("chat_template");
    return template
        .valueStream()
        .filter(named -> named.path("name").stringValue("").equals("default"))
        .map(named -> named.path("template"))
        .findFirst()
        .orElse(template)
        .stringValue("");
  }

  private GgufMetadata metadata() {
    String preTokenizer = preTokenizer();
    readTokens();
    GgufMetadata out =
        new GgufMetadata()
            .putString("tokenizer.ggml.model", "gpt2")
            .putString("tokenizer.ggml.pre", preTokenizer)
            .putStrings("tokenizer.ggml.tokens", List.of(tokens))
            .putIntegers("tokenizer.ggml.token_type", types)
            .putStrings(
                "tokenizer.ggml.merges",
                tokenizer.at("/model/merges").valueStream().map(BpeVocabulary::merge).toList());
    int end =
        special("eos_token")
            .orElseThrow(() ->
                new ModelException(
                    "The model's tokenizer_config.json names no eos_token of the vocabulary."));
    out.putInteger("tokenizer.ggml.eos_token_id", end)
        .putInteger("tokenizer.ggml.bos_token_id", special("bos_token").orElse(end))
        .putBoolean("tokenizer.ggml.add_bos_token", special("bos_token").isPresent() && addsBos());
    special("unk_token").ifPresent(id -> out.putInteger("tokenizer.ggml.unknown_token_id", id));
    special("pad_token").ifPresent(id -> out.putInteger("tokenizer.ggml.padding_token_id", id));
    return out;
  }

  private String preTokenizer() {
    String name =
        PRE_TOKENIZERS.get(
            steps("pre_tokenizer", "pretokenizers").map(BpeVocabulary::describe).toList());
    if (name == null
        || !tokenizer.at("/model/type").stringValue("BPE").equals("BPE")
        || !steps("normalizer", "normalizers")
            .allMatch(step -> step.path("type").stringValue("").equals("NFC"))) {
      throw GgufConversion.unsupported(
          "this tokenizer (only the byte-level BPE of GPT-2, SmolLM, Llama 3, Qwen and Mistral NeMo)");
    }
    return name;
  }

  /** The steps of a stage of the tokenizer: none, one, or a sequence. */
  private Stream<JsonNode> steps(String stage, String sequence) {
    JsonNode node = tokenizer.path(stage);
    return node.has(sequence)
        ? node.path(sequence).valueStream()
        : Stream.of(node).filter(JsonNode::isObject);
  }

  private static String describe(JsonNode step) {
    return switch (step.path("type").stringValue("")) {
      case "Split" -> step.at("/pattern/Regex").stringValue("");
      case "Digits" -> step.path("individual_digits").booleanValue(false) ? "digits" : "numbers";
      case "ByteLevel" ->
          (step.path("add_prefix_space").booleanValue(false) ? "prefixed " : "")
              + (step.path("use_regex").booleanValue(true) ? "words and bytes" : "bytes");
      default -> "";
    };
  }

  private void readTokens() {
    tokenizer
        .at("/model/vocab")
        .properties()
        .forEach(token -> set(token.getValue(), token.getKey(), NORMAL));
    for (JsonNode added : tokenizer.path("added_tokens")) {
      String text = added.path("content").stringValue("");
      boolean control =
          added.path("special").booleanValue(false)
              || (text.startsWith("<|") && text.endsWith("|>"));
      set(added.path("id"), text, control ? CONTROL : USER_DEFINED);
    }
    if (new HashSet<>(List.of(tokens)).size() < tokens.length) {
      throw new ModelException("The model's tokenizer.json gives one token several ids.");
    }
  }

  private void set(JsonNode id, String text, int type) {
    int index = id.intValue(-1);
    if (index < 0 || index >= tokens.length || text.isEmpty()) {
      throw new ModelException(
          "The model's tokenizer.json has an empty token, or an id outside the vocab_size of config.json.");
    }
    tokens[index] = text;
    types[index] = type;
  }

  /** Older files write a merge as one string, newer ones as a pair. */
  private static String merge(JsonNode merge) {
    return merge.stringValue(merge.path(0).stringValue("") + " " + merge.path(1).stringValue(""));
  }

  private Optional<Integer> special(String field) {
    JsonNode token = settings.path(field);
    int id =
        Arrays.asList(tokens).indexOf(token.path("content").stringValue(token.stringValue("")));
    return Optional.of(id).filter(found -> found >= 0);
  }

  private boolean addsBos() {
    boolean inProcessor =
        steps("post_processor", "processors")
            .anyMatch(step -> step.at("/single/0").has("SpecialToken"));
    return settings.path("add_bos_token").booleanValue(inProcessor);
  }
}
