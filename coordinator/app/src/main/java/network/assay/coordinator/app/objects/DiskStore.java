package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.FirstBytes;
import network.assay.contracts.support.AtomicWriter;

/** Stores objects in a folder. Coordinators that share a database must share the folder too. */
public final class DiskStore implements ObjectStore {
  private final Path folder;

  public DiskStore(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
  }

  private Path file(Bytes32 root) {
    String name = root.hex().substring(2);
    return folder.resolve(name.substring(0, 2)).resolve(name);
  }

  @Override
  public void put(Bytes32 root, Path file) throws IOException {
    Path to = file(root);
    try {
      AtomicWriter.DURABLE.publish(file, to);
    } catch (AtomicMoveNotSupportedException otherDisk) {
      Path copy = to.resolveSibling(to.getFileName() + ".new");
      AtomicWriter.DURABLE.writeThrough(copy, to, draft -> Files.copy(file, draft));
      Files.delete(file);
    }
  }

  @Override
  public InputStream open(Bytes32 root, long from, long length) throws IOException {
    FileChannel channel = FileChannel.open(file(root), StandardOpenOption.READ);
    try {
      return new FirstBytes(Channels.newInputStream(channel.position(from)), length);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public void delete(Bytes32 root) throws IOException {
    Files.deleteIfExists(file(root));
  }

  /** Returns 90 % of the usable space, because the database may share the disk. */
  @Override
  public long freeBytes() {
    return folder.toFile().getUsableSpace() / 10 * 9;
  }

  @Override
  public String describe() {
    return "folder " + folder;
  }

  @Override
  public void close() {}
}
