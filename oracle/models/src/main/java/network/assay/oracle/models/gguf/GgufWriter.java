package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes a GGUF file. */
final class GgufWriter {
  private static final int ALIGNMENT = 32;
  private static final int WRITE_BYTES_MAX = 16 << 20;
  private static final Map<String, Integer> GGML_TYPES = Map.of("F32", 0, "F16", 1, "BF16", 30);

  /**
   * A tensor to write.
   *
   * @param dtype F32, F16 or BF16
   * @param shape outermost dimension first, as in safetensors
   * @param parts the content, in order
   */
  record Tensor(String name, String dtype, long[] shape, List<MemorySegment> parts) {
    Tensor {
      if (!GGML_TYPES.containsKey(dtype)) {
        throw GgufConversion.unsupported("weights of type " + dtype);
      }
    }

    static Tensor vector(String name, float[] values) {
      ByteBuffer bytes =
          ByteBuffer.allocate(values.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      bytes.asFloatBuffer().put(values);
      return new Tensor(
          name, "F32", new long[] {values.length}, List.of(MemorySegment.ofBuffer(bytes)));
    }
  }

  private GgufWriter() {}

  static void write(Path file, GgufMetadata metadata, List<Tensor> tensors) throws IOException {
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      writeAligned(out, List.of(MemorySegment.ofArray(header(metadata, tensors))));
      for (Tensor tensor : tensors) {
        writeAligned(out, tensor.parts());
      }
    }
  }

  private static byte[] header(GgufMetadata metadata, List<Tensor> tensors) {
    GgufEncoder out =
        new GgufEncoder()
            .int32(GgufMetadata.MAGIC)
            .int32(GgufMetadata.VERSION)
            .int64(tensors.size());
    metadata.encode(out);
    long offset = 0;
    for (Tensor tensor : tensors) {
      out.string(tensor.name()).int32(tensor.shape().length);
      for (int i = tensor.shape().length - 1; i >= 0; i--) {
        out.int64(tensor.shape()[i]);
      }
      out.int32(Objects.requireNonNull(GGML_TYPES.get(tensor.dtype()))).int64(offset);
      offset += tensor.parts().stream().mapToLong(MemorySegment::byteSize).sum();
      offset += padding(offset);
    }
    return out.toArray();
  }

  private static void writeAligned(FileChannel out, List<MemorySegment> parts) throws IOException {
    for (MemorySegment part : parts) {
      write(out, part);
    }
    write(out, MemorySegment.ofArray(new byte[padding(out.position())]));
  }

  private static void write(FileChannel out, MemorySegment part) throws IOException {
    long done = 0;
    while (done < part.byteSize()) {
      done +=
          out.write(
              part.asSlice(done, Math.min(WRITE_BYTES_MAX, part.byteSize() - done)).asByteBuffer());
    }
  }

  private static int padding(long offset) {
    return Math.floorMod(-offset, ALIGNMENT);
  }
}
