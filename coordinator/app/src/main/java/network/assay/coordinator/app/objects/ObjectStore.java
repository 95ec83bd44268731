package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import network.assay.contracts.protocol.Bytes32;

/**
 * Where large files lie, each under its content root (docs/PROTOCOL.md §3). Keeps what it is given
 * and counts nothing: {@link Objects} does.
 */
public interface ObjectStore extends AutoCloseable {

  /**
   * Keeps a whole file whose root was checked. Effects: all of it is durable when this returns, or
   * nothing is seen; the file is taken over and gone. Again is the same.
   */
  void put(Bytes32 root, Path file) throws IOException;

  /**
   * So many bytes from an offset on; the caller closes it.
   *
   * @throws java.nio.file.NoSuchFileException where this store has no such object
   */
  InputStream open(Bytes32 root, long from, long length) throws IOException;

  /** Effects: the object is gone; it may have been before. */
  void delete(Bytes32 root) throws IOException;

  /** How many more bytes its medium can take. A bucket has no such limit. */
  default long freeBytes() {
    return Long.MAX_VALUE;
  }

  /** One line for people. */
  String describe();

  @Override
  void close();
}
