package network.assay.oracle.models.embeddings.convert;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.models.safetensors.SafeTensors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Writes the files and settings that make a model compute what sentence-transformers computes. */
public final class EmbeddingConverter {
  private static final String PRECISION = "fp32";
  private static final String TOKENIZER = "tokenizer.json";
  private static final String ONNX_FOLDER = "onnx/";
  private static final String ONNX = ONNX_FOLDER + OnnxWriter.GRAPH_FILE;
  private static final Pattern SAFETENSORS = Pattern.compile("model(-\\d+-of-\\d+)?\\.safetensors");
  private static final Pattern NEEDED =
      Pattern.compile(
          "(modules|config|tokenizer|tokenizer_config|sentence_bert_config|config_sentence_transformers)\\.json"
              + "|\\d+_\\w+/(config\\.json|model\\.safetensors)|onnx/model\\.onnx(_data)?|"
              + SAFETENSORS.pattern());
  private static final Pattern GENERATIVE =
      Pattern.compile("generation_config\\.json|chat_template\\.\\w+|.*\\.gguf");
  private static final Pattern GENERATIVE_CLASS =
      Pattern.compile(".*(CausalLM|LMHeadModel|Generation)");

  private final EncoderKind kind;
  private final Repository repository;
  private final Path target;
  private final Map<String, Path> files = new TreeMap<>();

  private EmbeddingConverter(EncoderKind kind, Repository repository, Path target) {
    this.kind = kind;
    this.repository = repository;
    this.target = target;
  }

  /** See {@link Importer#select}. */
  public static List<String> select(List<String> listing) {
    boolean isEncoder =
        listing.contains("modules.json")
            || listing.stream().noneMatch(GENERATIVE.asMatchPredicate());
    boolean hasWeights =
        listing.contains(ONNX) || listing.stream().anyMatch(SAFETENSORS.asMatchPredicate());
    return isEncoder && hasWeights && listing.contains("config.json")
        ? listing.stream().filter(NEEDED.asMatchPredicate()).sorted().toList()
        : List.of();
  }

  /** See {@link Importer#refine}. Keeps either the safetensors weights or the ONNX export. */
  public static List<String> refine(Path source, List<String> selected) {
    Repository repository = new Repository(source, selected);
    String type = repository.json("config.json").at("/architectures/0").stringValue("");
    if (!repository.has("modules.json") && GENERATIVE_CLASS.matcher(type).matches()) {
      return List.of();
    }
    if (EncoderKind.of(source, selected) == EncoderKind.RERANKER) {
      var _ = classifier(repository);
    }
    boolean converts = architecture(repository).isPresent();
    return selected.stream()
        .filter(
            file -> converts ? !file.startsWith(ONNX_FOLDER) : !SAFETENSORS.matcher(file).matches())
        .toList();
  }

  /** See {@link Importer#check}. */
  public static void check(
      EncoderKind kind, Path source, List<String> selected, Optional<String> precision) {
    if (!Set.of(PRECISION, "f32").contains(precision.orElse(PRECISION).toLowerCase(Locale.ROOT))) {
      throw new ModelException(
          "Embedding models and rerankers run in fp32, not in "
              + precision.orElseThrow()
              + ". Leave out the quantisation.");
    }
    Repository repository = new Repository(source, selected);
    Optional<Architecture> _ = architecture(repository);
    Path _ = repository.path(TOKENIZER);
    Recipe.read(kind, repository).denseFiles().values().forEach(repository::path);
  }

  /** See {@link Importer#convert}. */
  public static Importer.Converted convert(
      EncoderKind kind,
      Path source,
      List<String> selected,
      Optional<String> precision,
      Path target) {
    check(kind, source, selected, precision);
    try {
      return new EmbeddingConverter(kind, new Repository(source, selected), target).convert();
    } catch (IOException e) {
      throw new ModelException(
          "Cannot write the converted model to " + target + ": " + e.getMessage(), e);
    }
  }

  /** The architecture to write from safetensors; empty where the repository's export is used. */
  private static Optional<Architecture> architecture(Repository repository) {
    JsonNode config = repository.json("config.json");
    Optional<Architecture> written =
        Architecture.of(config).filter(_ -> !repository.paths(SAFETENSORS).isEmpty());
    if (written.isEmpty() && !repository.has(ONNX)) {
      throw new ModelException(
          "This \"%s\" model needs an %s, because only standard %s are converted from safetensors."
              .formatted(config.path("model_type").stringValue(""), ONNX, Architecture.SUPPORTED));
    }
    return written;
  }

  private static Classifier classifier(Repository repository) {
    JsonNode config = repository.json("config.json");
    return Classifier.of(
        config, Architecture.of(config).isPresent() && !repository.paths(SAFETENSORS).isEmpty());
  }

  private Importer.Converted convert() throws IOException {
    Recipe recipe = Recipe.read(kind, repository);
    for (Map.Entry<String, String> dense : recipe.denseFiles().entrySet()) {
      copy(dense.getKey(), dense.getValue(), dense.getKey() + ".safetensors");
    }
    writeTokenizer();
    writeNetwork();
    return new Importer.Converted(
        PRECISION, recipe.contextTokens(), files, recipe.settings().toMap());
  }

  /** Transformers lets tokenizer_config.json override the BERT normalizer of tokenizer.json. */
  private void writeTokenizer() throws IOException {
    JsonNode overrides = repository.optionalJson("tokenizer_config.json");

    Path copied = copy(Manifest.TOKENIZER, TOKENIZER, TOKENIZER);
    JsonNode tokenizer = repository.json(TOKENIZER);
    if (tokenizer.path("normalizer") instanceof ObjectNode normalizer
        && normalizer.path("type").stringValue("").equals("BertNormalizer")) {
      ObjectNode before = normalizer.deepCopy();
      overrides.optional("do_lower_case").ifPresent(value -> normalizer.set("lowercase", value));
      overrides
          .optional("strip_accents")
          .ifPresent(value -> normalizer.set("strip_accents", value));
      overrides
          .optional("tokenize_chinese_chars")
          .ifPresent(value -> normalizer.set("handle_chinese_chars", value));
      if (!normalizer.equals(before)) {
        Files.write(copied, JsonMapper.shared().writeValueAsBytes(tokenizer));
      }
    }
  }

  private void writeNetwork() throws IOException {
    Optional<Architecture> architecture = architecture(repository);
    if (architecture.isPresent()) {
      try (SafeTensors weights = SafeTensors.open(repository.paths(SAFETENSORS));
          OnnxWriter onnx = new OnnxWriter(target)) {
        new EncoderGraph(architecture.get(), repository.json("config.json"), weights, onnx)
            .write(kind);
        if (kind == EncoderKind.RERANKER) {
          files.putAll(classifier(repository).write(weights, target));
        }
      }
      files.put(Manifest.WEIGHTS, target.resolve(OnnxWriter.GRAPH_FILE));
      files.put(Settings.TENSORS, target.resolve(OnnxWriter.TENSORS_FILE));
    } else {
      copy(Manifest.WEIGHTS, ONNX, OnnxWriter.GRAPH_FILE);
      if (repository.has(ONNX_FOLDER + OnnxWriter.TENSORS_FILE)) {
        copy(Settings.TENSORS, ONNX_FOLDER + OnnxWriter.TENSORS_FILE, OnnxWriter.TENSORS_FILE);
      }
    }
  }

  private Path copy(String role, String from, String to) throws IOException {
    Path copied = target.resolve(to);
    try (InputStream content = Files.newInputStream(repository.path(from))) {
      Files.copy(content, copied);
    }
    files.put(role, copied);
    return copied;
  }
}
