package network.assay.oracle.models.gguf;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.llama.Footprint;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.llama.RerunProcess;
import network.assay.oracle.verify.attest.Hashes;

/**
 * A chat model's weights as llama.cpp loads them.
 *
 * @param file the first part of a split file
 * @param bytes of all parts
 * @param derived the folder for files that follow from these weights
 */
public record Weights(Path file, long bytes, Path derived) {
  /** The logits and activations of one batch, for each token of the vocabulary. */
  private static final long BUFFER_BYTES_PER_TOKEN = 4096;

  /** Writes a derived file. */
  public interface Writer {
    void write(Path target) throws IOException;
  }

  /**
   * The store names files by their hash, so the parts of a split file get links with their usual
   * names.
   */
  public static Weights of(LocalModel model) {
    List<Path> parts = new ArrayList<>(List.of(model.path(Manifest.WEIGHTS)));
    while (model.paths().containsKey(role(parts.size() + 1))) {
      parts.add(model.path(role(parts.size() + 1)));
    }
    String names = parts.stream().map(Path::getFileName).toList().toString();
    Path derived =
        parts.getFirst().resolveSibling("derived").resolve(Hashes.sha256Hex(names.getBytes(UTF_8)));
    long bytes = parts.stream().mapToLong(part -> part.toFile().length()).sum();
    return new Weights(parts.size() == 1 ? parts.getFirst() : link(parts, derived), bytes, derived);
  }

  private static Path link(List<Path> parts, Path folder) {
    for (int i = 0; i < parts.size(); i++) {
      try {
        Files.createSymbolicLink(
            Files.createDirectories(folder)
                .resolve(GgufSelection.partName("model", i + 1, parts.size())),
            folder.relativize(parts.get(i)));
      } catch (FileAlreadyExistsException linked) {
        // The folder's name fixes the parts, so the link is the same.
      } catch (IOException e) {
        throw failed(folder, e);
      }
    }
    return folder.resolve(GgufSelection.partName("model", 1, parts.size()));
  }

  /** The manifest's role of a later part, from 2. */
  static String role(int part) {
    return Manifest.WEIGHTS + "-" + part;
  }

  /** These weights in another type. The result is kept. */
  public Weights quantized(String type) {
    Path copy =
        derive(Quantization.target(type) + ".gguf", target -> Quantization.run(file, target, type));
    return new Weights(copy, copy.toFile().length(), derived.resolve(type));
  }

  /** Writes a file once, across processes, and returns it. */
  public Path derive(String name, Writer writer) {
    Path result = derived.resolve(name);
    try {
      return CacheFiles.locked(
          derived.resolve(name + ".lock"),
          () -> {
            if (!Files.exists(result)) {
              Path partial = derived.resolve(name + ".incomplete");
              AtomicWriter.CACHE.writeThrough(partial, result, writer::write);
            }
            return result;
          });
    } catch (IOException e) {
      throw failed(result, e);
    }
  }

  /** Assumes a 16-bit cache and full attention in every layer, so it errs on the high side. */
  public Footprint footprint() {
    GgufMetadata metadata = metadata();
    long heads = size(metadata, "attention.head_count", 1);
    long headSize = size(metadata, "embedding_length", 1) / heads;
    long values =
        size(metadata, "attention.key_length", headSize)
            + size(metadata, "attention.value_length", headSize);
    return new Footprint(
        bytes + BUFFER_BYTES_PER_TOKEN * metadata.arrayLength("tokenizer.ggml.tokens").orElse(0),
        size(metadata, "block_count", 1)
            * size(metadata, "attention.head_count_kv", heads)
            * values
            * Short.BYTES);
  }

  public boolean hasExperts() {
    return size(metadata(), "expert_count", 1) > 1;
  }

  private GgufMetadata metadata() {
    try {
      return GgufMetadata.read(file);
    } catch (IOException e) {
      throw failed(file, e);
    }
  }

  /** A size that is one number, or the largest of a number for each layer. */
  private static long size(GgufMetadata metadata, String name, long absent) {
    String key = metadata.string("general.architecture").orElse("") + "." + name;
    return Math.max(
        1,
        metadata
            .integer(key)
            .or(() ->
                metadata.integers(key).flatMap(layers -> layers.stream().max(Integer::compare)))
            .map(Integer::longValue)
            .orElse(absent));
  }

  public RerunProcess open(RerunOptions options) {
    return new RerunProcess(file, footprint(), options);
  }

  private static ModelException failed(Path path, IOException e) {
    return new ModelException("Cannot use " + path + ": " + e, e);
  }
}
