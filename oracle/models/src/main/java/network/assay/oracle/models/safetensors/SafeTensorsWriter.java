package network.assay.oracle.models.safetensors;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes one safetensors file, without holding its tensors on the heap. */
public final class SafeTensorsWriter {
  private static final int CHUNK_BYTES = 1 << 20;

  private record Tensor(String name, String dtype, List<Long> shape, List<MemorySegment> pieces) {
    long bytes() {
      return pieces.stream().mapToLong(MemorySegment::byteSize).sum();
    }
  }

  private final List<Tensor> tensors = new ArrayList<>();

  /** The pieces are the tensor's bytes in order. They must stay valid until {@link #write}. */
  public void add(String name, String dtype, long[] shape, List<MemorySegment> pieces) {
    tensors.add(new Tensor(name, dtype, Arrays.stream(shape).boxed().toList(), pieces));
  }

  public void write(Path file) throws IOException {
    // The format allows no gaps. In this order, each tensor is aligned all the same.
    tensors.sort(Comparator.comparingInt(tensor -> -Long.numberOfTrailingZeros(tensor.bytes())));
    byte[] header = header().toString().getBytes(UTF_8);
    int padding = Math.floorMod(-header.length, Long.BYTES);
    try (var out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.writeLong(Long.reverseBytes((long) header.length + padding));
      out.write(header);
      out.writeBytes(" ".repeat(padding));
      for (Tensor tensor : tensors) {
        for (MemorySegment piece : tensor.pieces()) {
          copy(piece, out);
        }
      }
    }
  }

  private ObjectNode header() {
    ObjectNode header = JsonNodeFactory.instance.objectNode();
    long offset = 0;
    for (Tensor tensor : tensors) {
      ObjectNode entry = header.putObject(tensor.name()).put("dtype", tensor.dtype());
      tensor.shape().forEach(entry.putArray("shape")::add);
      entry.putArray("data_offsets").add(offset).add(offset + tensor.bytes());
      offset += tensor.bytes();
    }
    return header;
  }

  private static void copy(MemorySegment piece, DataOutputStream out) throws IOException {
    for (long at = 0; at < piece.byteSize(); at += CHUNK_BYTES) {
      long bytes = Math.min(CHUNK_BYTES, piece.byteSize() - at);
      out.write(piece.asSlice(at, bytes).toArray(ValueLayout.JAVA_BYTE));
    }
  }
}
