package network.assay.oracle.models.embeddings.convert;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;

/**
 * A temporary folder with a model's network under the file names that its graph refers to. The
 * model store names files by their hashes instead.
 */
public final class OnnxFolder implements AutoCloseable {
  private static final Map<String, String> NAMES =
      Map.of(Manifest.WEIGHTS, OnnxWriter.GRAPH_FILE, Settings.TENSORS, OnnxWriter.TENSORS_FILE);

  private final Path folder;
  private final Map<String, Path> paths;
  private final Manifest manifest;

  private interface Placement {
    void place(Path from, Path to) throws IOException;
  }

  private OnnxFolder(LocalModel model, Placement placement) throws IOException {
    this.folder = Files.createTempDirectory("assay-onnx");
    this.paths = new HashMap<>(model.paths());
    this.manifest = model.manifest();
    try {
      for (Map.Entry<String, String> file : NAMES.entrySet()) {
        Path placed = folder.resolve(file.getValue());
        Path original = paths.replace(file.getKey(), placed);
        if (original != null) {
          placement.place(original.toRealPath(), placed);
        }
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  public static OnnxFolder linked(LocalModel model) throws IOException {
    return new OnnxFolder(model, (from, to) -> Files.createSymbolicLink(to, from));
  }

  /** With writable copies. */
  public static OnnxFolder copied(LocalModel model) throws IOException {
    return new OnnxFolder(
        model,
        (from, to) -> {
          try (InputStream content = Files.newInputStream(from)) {
            Files.copy(content, to);
          }
        });
  }

  /** The model, with the network of this folder. */
  public LocalModel model() {
    return new LocalModel(manifest, paths);
  }

  @Override
  public void close() throws IOException {
    CacheFiles.deleteTree(folder);
  }
}
