package network.assay.oracle.models.embeddings.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import network.assay.oracle.inference.manifest.Manifest;
import org.jspecify.annotations.Nullable;

/** Makes the cheaper model of a calibration: the same graph with less precise weights. */
public final class WeightRounding {
  private static final ValueLayout.OfInt FLOAT_BITS =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final int MODEL_GRAPH = 7;
  private static final int GRAPH_INITIALIZER = 5;
  private static final int FLOAT_MANTISSA_BITS = 23;

  private final MemorySegment graph;
  private final MemorySegment external;
  private final int droppedBits;

  private WeightRounding(MemorySegment graph, MemorySegment external, int mantissaBits) {
    this.graph = graph;
    this.external = external;
    this.droppedBits = FLOAT_MANTISSA_BITS - mantissaBits;
  }

  /** Rounds every float matrix to so many mantissa bits, in a folder of copies. */
  public static void round(OnnxFolder copies, int mantissaBits) throws IOException {
    Map<String, Path> paths = copies.model().paths();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment graph = map(paths.get(Manifest.WEIGHTS), arena);
      new WeightRounding(graph, map(paths.get(Settings.TENSORS), arena), mantissaBits).roundAll();
    }
  }

  private static MemorySegment map(@Nullable Path path, Arena arena) throws IOException {
    if (path == null) {
      return MemorySegment.NULL;
    }
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return file.map(FileChannel.MapMode.READ_WRITE, 0, file.size(), arena);
    }
  }

  private void roundAll() throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(graph.asByteBuffer());
    while (skipTo(in, MODEL_GRAPH)) {
      int afterGraph = in.pushLimit(in.readRawVarint32());
      while (skipTo(in, GRAPH_INITIALIZER)) {
        int afterTensor = in.pushLimit(in.readRawVarint32());
        roundElements(floatMatrix(in));
        in.popLimit(afterTensor);
      }
      in.popLimit(afterGraph);
    }
  }

  private static boolean skipTo(CodedInputStream in, int field) throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == field) {
        return true;
      }
      in.skipField(tag);
    }
    return false;
  }

  /** Reads a TensorProto, and returns its elements, or none unless it is a float matrix. */
  private MemorySegment floatMatrix(CodedInputStream in) throws IOException {
    int dimensions = 0;
    int type = 0;
    MemorySegment data = MemorySegment.NULL;
    Map<String, String> location = new HashMap<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      dimensions += WireFormat.getTagFieldNumber(tag) == 1 ? 1 : 0;
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 2 -> type = in.readInt32();
        case 9 -> {
          int bytes = in.readRawVarint32();
          data = graph.asSlice(in.getTotalBytesRead(), bytes);
          in.skipRawBytes(bytes);
        }
        case 13 -> {
          UnknownFieldSet entry = UnknownFieldSet.parseFrom(in.readBytes());
          location.put(text(entry, 1), text(entry, 2));
        }
        default -> in.skipField(tag);
      }
    }
    if (location.containsKey("length")) {
      data =
          external.asSlice(
              Long.parseLong(location.getOrDefault("offset", "0")),
              Long.parseLong(location.get("length")));
    }
    return type == OnnxWriter.FLOAT && dimensions > 1 ? data : MemorySegment.NULL;
  }

  private static String text(UnknownFieldSet message, int field) {
    return ByteString.copyFrom(message.getField(field).getLengthDelimitedList()).toStringUtf8();
  }

  private void roundElements(MemorySegment floats) {
    int[] chunk = new int[1 << 16];
    long total = floats.byteSize() / Float.BYTES;
    for (long first = 0; first < total; first += chunk.length) {
      int count = (int) Math.min(chunk.length, total - first);
      MemorySegment.copy(floats, FLOAT_BITS, first * Float.BYTES, chunk, 0, count);
      for (int i = 0; i < count; i++) {
        chunk[i] = (chunk[i] + (1 << (droppedBits - 1))) & (-1 << droppedBits);
      }
      MemorySegment.copy(chunk, 0, floats, FLOAT_BITS, first * Float.BYTES, count);
    }
  }
}
