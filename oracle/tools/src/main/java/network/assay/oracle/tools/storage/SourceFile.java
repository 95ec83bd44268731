package network.assay.oracle.tools.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.OpenableFile;

/** A sponsor's own file, with its Merkle tree in memory. */
final class SourceFile implements OpenableFile {
  private final Path path;
  private final Merkle.Tree tree;
  private final FileRef content;

  private SourceFile(Path path, long bytes, Merkle.Tree tree) {
    this.path = path;
    this.tree = tree;
    this.content = new FileRef(bytes, ContentRoot.of(bytes, tree.root()));
  }

  static SourceFile hash(Path path, Consumer<String> progress) throws IOException {
    if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
      throw new ConfigProblem(path + " is not a readable file. Pack a folder with tar first.");
    }
    long bytes = Files.size(path);
    if (bytes == 0 || bytes > Sponsorship.FILE_BYTES_MAX) {
      throw new ConfigProblem(
          "A stored file must have from 1 byte to %d GiB, but %s has %,d bytes."
              .formatted(Sponsorship.FILE_BYTES_MAX >> 30, path, bytes));
    }
    long chunks = Math.ceilDiv(bytes, ContentRoot.CHUNK_BYTES);
    var percent = new PercentProgress("Hashing " + path, chunks, progress);
    List<Bytes32> leaves = new ArrayList<>();
    try (InputStream in = Files.newInputStream(path)) {
      while (leaves.size() < chunks) {
        leaves.add(Merkle.leaf(in.readNBytes(ContentRoot.CHUNK_BYTES)));
        percent.reached(leaves.size());
      }
    }
    if (Files.size(path) != bytes) {
      throw new ConfigProblem(path + " changed while it was read.");
    }
    return new SourceFile(path, bytes, Merkle.tree(leaves));
  }

  @Override
  public FileRef content() {
    return content;
  }

  @Override
  public Optional<ChunkOpening> open(long chunk) {
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(chunk * ContentRoot.CHUNK_BYTES);
      return Optional.of(
          new ChunkOpening(
              tree.root(), in.readNBytes(ContentRoot.CHUNK_BYTES), tree.path((int) chunk)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
