package network.assay.contracts.service.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.FileRef;

/** One chunk of a file, with the proof that it belongs to the file's content root. */
public record ChunkOpening(Bytes32 treeRoot, byte[] data, List<Bytes32> path) {
  public static long chunksOf(FileRef file) {
    return Math.ceilDiv(file.bytes(), ContentRoot.CHUNK_BYTES);
  }

  public byte[] encode() {
    Bytes out =
        Bytes.start(TestMessage.MESSAGE_BYTES_MAX)
            .raw(treeRoot)
            .u32(data.length)
            .raw(data)
            .u8(path.size());
    path.forEach(out::raw);
    return out.toArray();
  }

  /** Reads the next opening. Empty unless it is that of this chunk. */
  public static Optional<ChunkOpening> readValid(ByteReader in, FileRef file, long chunk) {
    try {
      Bytes32 treeRoot = in.bytes32();
      byte[] data = in.raw(in.length32(ContentRoot.CHUNK_BYTES));
      List<Bytes32> path = new ArrayList<>();
      for (int left = in.u8(); left > 0; left--) {
        path.add(in.bytes32());
      }
      boolean isValid =
          ContentRoot.of(file.bytes(), treeRoot).equals(file.root())
              && Merkle.verify(Merkle.leaf(data), chunk, chunksOf(file), path, treeRoot);
      return isValid ? Optional.of(new ChunkOpening(treeRoot, data, path)) : Optional.empty();
    } catch (ProtocolException _) {
      return Optional.empty();
    }
  }
}
