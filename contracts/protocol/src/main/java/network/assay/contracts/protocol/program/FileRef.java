package network.assay.contracts.protocol.program;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StoredFile;

/** A file, named by its content root. */
public record FileRef(long bytes, Bytes32 root) {
  public FileRef {
    if (bytes < 0 || bytes > StoredFile.BYTES_MAX) {
      throw new ProtocolException("OUT_OF_RANGE", "the size of a file", bytes);
    }
  }

  public static FileRef of(StoredFile file) {
    return new FileRef(file.bytes(), file.root());
  }

  public static FileRef of(byte[] content) {
    return new FileRef(content.length, ContentRoot.of(content));
  }
}
