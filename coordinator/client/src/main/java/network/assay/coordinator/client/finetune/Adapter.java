package network.assay.coordinator.client.finetune;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.safetensors.SafeTensors;
import tools.jackson.databind.node.ObjectNode;

/** A LoRA adapter in PEFT's format. */
final class Adapter {
  static final String WEIGHTS = "adapter_model.safetensors";

  /** The program's alpha over its rank. */
  private static final int SCALE = 2;

  private static final String A = ".lora_A.weight";

  private Adapter() {}

  /** Writes the adapter of a checkpoint, without the optimiser's state. */
  static void extract(Path checkpoint, String model, String revision, Path folder)
      throws IOException {
    try (SafeTensors tensors = SafeTensors.open(List.of(checkpoint))) {
      List<String> names =
          tensors.names().stream()
              .filter(name -> name.matches("base_model\\.model\\..+\\.lora_[AB]\\.weight"))
              .toList();
      if (names.isEmpty()) {
        throw new ModelException("The checkpoint holds no adapter.");
      }
      write(folder.resolve(WEIGHTS), tensors, names, name -> tensors.raw(name).asByteBuffer());
      long rank = tensors.shape(names.getFirst())[0];
      ObjectNode config =
          CoordinatorApi.JSON
              .createObjectNode()
              .put("peft_type", "LORA")
              .put("task_type", "CAUSAL_LM")
              .put("base_model_name_or_path", model)
              .put("revision", revision)
              .put("r", rank)
              .put("lora_alpha", SCALE * rank)
              .put("bias", "none")
              .put("inference_mode", true);
      names.stream()
          .map(name -> name.replaceFirst(".*\\.(\\w+)\\.lora_.*", "$1"))
          .distinct()
          .forEach(config.putArray("target_modules")::add);
      AtomicWriter.CACHE.write(
          folder.resolve("adapter_config.json"), config.toPrettyString().getBytes(UTF_8));
    }
  }

  /**
   * A layer that the files store under another name would otherwise be left untuned without notice.
   */
  static void requireFits(Path adapter, List<Path> base) {
    try (SafeTensors lora = SafeTensors.open(List.of(adapter));
        SafeTensors weights = SafeTensors.open(base)) {
      for (String name : lora.names()) {
        String tensor = name.replaceFirst("^base_model\\.model\\.", "").replace(A, ".weight");
        if (name.endsWith(A) && !weights.names().contains(tensor)) {
          throw new ModelException(
              "The base model's files have no tensor "
                  + tensor
                  + ". Merge the adapter with PEFT, and list that folder with assay models add FOLDER --checkpoint.");
        }
      }
    }
  }

  /** Writes one file of the base model with the adapter added, in the same number format. */
  static void merge(Path adapter, Path base, Path target) throws IOException {
    try (SafeTensors lora = SafeTensors.open(List.of(adapter));
        SafeTensors weights = SafeTensors.open(List.of(base))) {
      write(
          target,
          weights,
          weights.names(),
          name -> {
            String module = "base_model.model." + name.replaceFirst("\\.weight$", "");
            return lora.names().contains(module + A)
                ? encode(
                    sum(
                        weights.floats(name),
                        lora.floats(module + A),
                        lora.floats(module + ".lora_B.weight"),
                        (int) lora.shape(module + A)[0]),
                    weights.dtype(name))
                : weights.raw(name).asByteBuffer();
          });
    }
  }

  private static float[] sum(float[] weights, float[] a, float[] b, int rank) {
    int columns = a.length / rank;
    if ((long) b.length / rank * columns != weights.length) {
      throw new ModelException("The adapter does not fit the model.");
    }
    for (int at = 0; at < b.length; at++) {
      int row = at / rank * columns;
      int from = at % rank * columns;
      for (int column = 0; column < columns; column++) {
        weights[row + column] += SCALE * b[at] * a[from + column];
      }
    }
    return weights;
  }

  private static ByteBuffer encode(float[] values, String dtype) {
    ByteBuffer out =
        ByteBuffer.allocate(Float.BYTES * values.length).order(ByteOrder.LITTLE_ENDIAN);
    for (float value : values) {
      int bits = Float.floatToRawIntBits(value);
      switch (dtype) {
        case "BF16" -> out.putShort((short) ((bits + 0x7fff + ((bits >> 16) & 1)) >> 16));
        case "F16" -> out.putShort(Float.floatToFloat16(value));
        default -> out.putFloat(value);
      }
    }
    return out.flip();
  }

  private static void write(
      Path file, SafeTensors like, Collection<String> names, Function<String, ByteBuffer> content)
      throws IOException {
    ObjectNode header = CoordinatorApi.JSON.createObjectNode();
    header.putObject("__metadata__").put("format", "pt");
    long at = 0;
    for (String name : names) {
      header
          .putObject(name)
          .put("dtype", like.dtype(name))
          .putPOJO("shape", like.shape(name))
          .putArray("data_offsets")
          .add(at)
          .add(at + like.raw(name).byteSize());
      at += like.raw(name).byteSize();
    }
    String json = CoordinatorApi.JSON.writeValueAsString(header);
    byte[] head = (json + " ".repeat(-json.getBytes(UTF_8).length & 7)).getBytes(UTF_8);
    AtomicWriter.CACHE.writeThrough(
        Path.of(file + ".part"),
        file,
        part -> {
          try (WritableByteChannel out =
              Channels.newChannel(new BufferedOutputStream(Files.newOutputStream(part)))) {
            out.write(
                ByteBuffer.allocate(8 + head.length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(head.length)
                    .put(head)
                    .flip());
            for (String name : names) {
              out.write(content.apply(name));
            }
          }
        });
  }
}
