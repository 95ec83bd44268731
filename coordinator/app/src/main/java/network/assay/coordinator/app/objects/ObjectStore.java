package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import network.assay.contracts.protocol.Bytes32;

/**
 * Stores large files under their content root (docs/PROTOCOL.md §3). It enforces no quotas, and
 * leaves all accounting to its caller.
 */
public interface ObjectStore extends AutoCloseable {

  /**
   * Moves a complete file into the store, atomically and durably. The caller must have verified its
   * root. Storing the same object again is harmless.
   */
  void put(Bytes32 root, Path file) throws IOException;

  /**
   * Opens a stream of {@code length} bytes starting at {@code from}. The caller must close it.
   *
   * @throws java.nio.file.NoSuchFileException if the store has no such object
   */
  InputStream open(Bytes32 root, long from, long length) throws IOException;

  void delete(Bytes32 root) throws IOException;

  /** Returns how many more bytes the store can take, or Long.MAX_VALUE if it has no limit. */
  default long freeBytes() {
    return Long.MAX_VALUE;
  }

  String describe();

  @Override
  void close();
}
