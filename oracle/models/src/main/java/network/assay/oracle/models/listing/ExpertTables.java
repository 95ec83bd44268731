package network.assay.oracle.models.listing;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.safetensors.SafeTensors;
import network.assay.oracle.models.safetensors.SafeTensorsWriter;

/**
 * Some layers of DeepSeek V4 look up each token's experts in a stored table. An engine sizes that
 * table from the configuration, so a copy with fewer experts needs fewer columns.
 */
final class ExpertTables {
  private ExpertTables() {}

  static boolean areIn(Path file) {
    try (SafeTensors tensors = SafeTensors.open(List.of(file))) {
      return tensors.names().stream().anyMatch(name -> isTable(tensors, name));
    }
  }

  /** Copies a safetensors file with only the first columns of each table. */
  static void copy(Path source, Path target, int experts) throws IOException {
    try (SafeTensors tensors = SafeTensors.open(List.of(source))) {
      SafeTensorsWriter writer = new SafeTensorsWriter();
      for (String name : tensors.names()) {
        long[] shape = tensors.shape(name);
        List<MemorySegment> data = List.of(tensors.raw(name));
        if (isTable(tensors, name) && shape[1] > experts) {
          data = firstColumns(tensors.raw(name), shape, experts);
          shape[1] = experts;
        }
        writer.add(name, tensors.dtype(name), shape, data);
      }
      writer.write(target);
    }
  }

  private static boolean isTable(SafeTensors tensors, String name) {
    long[] shape = tensors.shape(name);
    return name.endsWith(".tid2eid")
        && shape.length == 2
        && shape[0] > 0
        && shape[0] <= CheckpointSettings.VOCABULARY_MAX;
  }

  private static List<MemorySegment> firstColumns(MemorySegment table, long[] shape, int columns) {
    long rowBytes = table.byteSize() / shape[0];
    return LongStream.range(0, shape[0])
        .mapToObj(row -> table.asSlice(row * rowBytes, rowBytes / shape[1] * columns))
        .toList();
  }
}
