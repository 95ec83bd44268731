package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.safetensors.SafeTensors;

/**
 * Makes the two files of a chat model: its weights, and a small model that has only the vocabulary
 * and the chat template. The methods have the contracts of their namesakes in {@link Importer}.
 */
public final class GgufConversion {
  private static final Set<String> UNQUANTIZED = Set.of("F32", "F16", "BF16");

  private GgufConversion() {}

  public static List<String> select(List<String> listing, Optional<String> precision) {
    return GgufSelection.select(listing, precision);
  }

  /** Fails for a model that cannot be converted, before its weights are downloaded. */
  public static void check(Path source, List<String> selected, Optional<String> precision) {
    LlamaInstallation _ = LlamaInstallation.require();
    if (!isGguf(selected)) {
      String _ = Quantization.target(precision.orElse(Quantization.DEFAULT));
      try {
        GgufMetadata _ = metadata(source, config(source));
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }

  /**
   * Without a precision, the weights keep the type that they were published in. The result's
   * context is the one that the model was trained for. It has no settings.
   */
  public static Importer.Converted convert(
      Path source,
      List<String> selected,
      Optional<String> precision,
      Path target,
      Consumer<String> progress) {
    try {
      Path first = source.resolve(selected.getFirst());
      Path weights =
          isGguf(selected)
              ? fromGguf(first, precision, target, progress)
              : fromSafetensors(source, selected, precision, target, progress);
      GgufMetadata metadata = GgufMetadata.read(weights);
      Map<String, Path> files =
          new HashMap<>(
              Map.of(
                  Manifest.WEIGHTS, weights, Manifest.TOKENIZER, writeTokenizer(metadata, target)));
      for (int part = 2; weights.equals(first) && part <= selected.size(); part++) {
        files.put(Weights.role(part), source.resolve(selected.get(part - 1)));
      }
      return new Importer.Converted(
          Quantization.of(metadata), contextTokens(metadata), files, Map.of());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** The same tokenizer file that {@link #convert} makes. */
  public static Path tokenizer(Path source, List<String> selected, Path target) {
    try {
      return writeTokenizer(
          isGguf(selected)
              ? GgufMetadata.read(source.resolve(selected.getFirst()))
              : metadata(source, config(source)),
          target);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  public static boolean isUnquantized(String type) {
    return UNQUANTIZED.contains(type);
  }

  private static Path writeTokenizer(GgufMetadata metadata, Path target) throws IOException {
    if (metadata.string(BpeVocabulary.TEMPLATE_KEY).isEmpty()) {
      throw BpeVocabulary.missingTemplate();
    }
    Path tokenizer = target.resolve("tokenizer.gguf");
    TokenizerModel.write(metadata, contextTokens(metadata), tokenizer);
    return tokenizer;
  }

  private static int contextTokens(GgufMetadata metadata) {
    return metadata
        .string("general.architecture")
        .flatMap(architecture -> metadata.integer(architecture + ".context_length"))
        .filter(tokens -> tokens > 0)
        .orElseThrow(() -> new ModelException("The GGUF file does not state its context length."));
  }

  /** Runs llama-quantize. The input may already be quantised. */
  public static void quantize(Path in, Path out, String type) {
    try {
      Quantization.run(in, out, type);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  public static boolean isGguf(List<String> selected) {
    return GgufSelection.isModel(selected.getFirst());
  }

  private static Path fromGguf(
      Path file, Optional<String> precision, Path target, Consumer<String> progress)
      throws IOException {
    String present = Quantization.of(GgufMetadata.read(file));
    String wanted = precision.orElse(present);
    if (wanted.equalsIgnoreCase(present)) {
      return file;
    }
    if (UNQUANTIZED.contains(present)) {
      return quantized(file, wanted, target, progress);
    }
    // Publishers name variants, such as Q4_K_XL, that the metadata calls by their base type.
    if (GgufSelection.names(String.valueOf(file.getFileName()), wanted)) {
      return file;
    }
    throw new ModelException(
        "%s is already quantised as %s, not %s. Leave out --quant, or start from unquantised weights."
            .formatted(file.getFileName(), present, wanted));
  }

  private static Path fromSafetensors(
      Path source,
      List<String> selected,
      Optional<String> type,
      Path target,
      Consumer<String> progress)
      throws IOException {
    LlamaConfig config = config(source);
    GgufMetadata metadata = metadata(source, config);
    List<Path> shards =
        selected.stream()
            .filter(path -> path.endsWith(".safetensors"))
            .map(source::resolve)
            .toList();
    Path unquantized = target.resolve("unquantized.gguf");
    progress.accept("Converting the weights to GGUF");
    try (SafeTensors weights = SafeTensors.open(shards)) {
      List<GgufWriter.Tensor> tensors = LlamaTensors.of(config, weights);
      if (type.isEmpty()) {
        Path reference = target.resolve("model.gguf");
        GgufWriter.write(
            reference,
            Quantization.declare(metadata, weights.dtype("model.embed_tokens.weight")),
            tensors);
        return reference;
      }
      GgufWriter.write(unquantized, metadata, tensors);
      return quantized(unquantized, type.get(), target, progress);
    } finally {
      Files.deleteIfExists(unquantized);
    }
  }

  private static Path quantized(Path file, String type, Path target, Consumer<String> progress)
      throws IOException {
    progress.accept("Quantising to " + Quantization.target(type));
    Path weights = target.resolve("model.gguf");
    Quantization.run(file, weights, type);
    return weights;
  }

  private static LlamaConfig config(Path source) throws IOException {
    return new LlamaConfig(JsonFile.object(source.resolve("config.json")));
  }

  private static GgufMetadata metadata(Path source, LlamaConfig config) throws IOException {
    return config.metadata().putAll(BpeVocabulary.read(source, config.size("vocab_size")), "");
  }

  static ModelException unsupported(String what) {
    return new ModelException(
        "Assay cannot convert " + what + "; add a GGUF repository or file of this model instead.");
  }

  private static ModelException failed(IOException e) {
    return new ModelException("The conversion to GGUF failed: " + e, e);
  }
}
