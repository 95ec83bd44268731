package network.assay.coordinator.client.text;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.NpyWriter;

/** The file formats of embeddings. Vectors are streamed, so their number is not limited. */
public enum VectorFormat {
  /** One array of vectors. */
  JSON,
  /** One line of {@code index}, {@code text} and {@code embedding} for each passage. */
  JSONL,
  /** A float32 matrix for NumPy, beside a text file with one passage on each line. */
  NPY;

  /** The file that {@link #NPY} writes the passages to. */
  public static Path passagesFile(Path folder, String name) {
    return folder.resolve(name + ".txt");
  }

  /**
   * Writes the file, which is complete or absent.
   *
   * @param name without an extension
   * @param vectors one for each passage
   */
  public Path write(Path folder, String name, List<String> passages, Iterator<float[]> vectors)
      throws IOException {
    Path file = folder.resolve(name + "." + name().toLowerCase(Locale.ROOT));
    return write(file, passagesFile(folder, name), passages, vectors);
  }

  /** The same with both files named. Only {@link #NPY} writes the second. */
  public Path write(Path file, Path passagesFile, List<String> passages, Iterator<float[]> vectors)
      throws IOException {
    Path partial = file.resolveSibling("." + file.getFileName() + ".part");
    AtomicWriter.UNFLUSHED.writeThrough(
        partial,
        file,
        draft -> {
          writeAll(draft, passages, vectors);
          if (this == NPY) {
            Files.writeString(passagesFile, String.join("\n", passages) + "\n");
          }
        });
    return file;
  }

  private void writeAll(Path file, List<String> passages, Iterator<float[]> vectors)
      throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      int index = 0;
      for (; index < passages.size() && vectors.hasNext(); index++) {
        writeOne(out, passages, index, vectors.next());
      }
      if (index < passages.size() || vectors.hasNext()) {
        throw new ConsumerException(
            "BAD_RESULT",
            "The result does not have one vector for each of the %d passages."
                .formatted(passages.size()));
      }
    }
  }

  private void writeOne(OutputStream out, List<String> passages, int index, float[] vector)
      throws IOException {
    switch (this) {
      case JSON -> {
        out.write(index == 0 ? '[' : ',');
        out.write(CoordinatorApi.JSON.writeValueAsBytes(vector));
        if (index == passages.size() - 1) {
          out.write(']');
        }
      }
      case JSONL -> {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("index", index);
        line.put("text", passages.get(index));
        line.put("embedding", vector);
        out.write(CoordinatorApi.JSON.writeValueAsBytes(line));
        out.write('\n');
      }
      case NPY -> {
        if (index == 0) {
          out.write(NpyWriter.floatHeader(passages.size(), vector.length));
        }
        ByteBuffer row = ByteBuffer.allocate(Float.BYTES * vector.length);
        row.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(vector);
        out.write(row.array());
      }
    }
  }
}
