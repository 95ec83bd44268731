package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.content.ContentHasher;
import network.assay.contracts.support.AtomicWriter;

/**
 * Files that are still coming, a part behind the other. Beside each lies how much of it counts,
 * with its hash so far: a part that broke off is taken up at the byte where it broke, and the end
 * costs no second reading. Memory is constant.
 */
final class Staging {
  private final Path folder;

  Staging(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
  }

  private Path data(Bytes32 name) {
    return folder.resolve(name.hex().substring(2));
  }

  private Path state(Bytes32 name) {
    return folder.resolve(name.hex().substring(2) + ".state");
  }

  /** How many bytes are here for good. */
  long received(Bytes32 name) throws IOException {
    return hasher(name).length();
  }

  private ContentHasher hasher(Bytes32 name) throws IOException {
    Path state = state(name);
    if (!Files.exists(state) || !Files.exists(data(name))) {
      return new ContentHasher();
    }
    try {
      ContentHasher hasher = ContentHasher.resume(Files.readAllBytes(state));
      return Files.size(data(name)) >= hasher.length() ? hasher : new ContentHasher();
    } catch (ProtocolException damaged) {
      return new ContentHasher();
    }
  }

  /** Goes on behind what is here; one writer a name at a time. */
  Part open(Bytes32 name) throws IOException {
    return new Part(name, hasher(name));
  }

  /** A part that is being written. What came counts once it is closed, whole or broken off. */
  final class Part implements AutoCloseable {
    private final Bytes32 name;
    private final ContentHasher hasher;
    private final FileChannel channel;

    private Part(Bytes32 name, ContentHasher hasher) throws IOException {
      this.name = name;
      this.hasher = hasher;
      this.channel =
          FileChannel.open(data(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileChannel _ = channel.truncate(hasher.length()).position(hasher.length());
    }

    void write(byte[] bytes, int offset, int count) throws IOException {
      ByteBuffer left = ByteBuffer.wrap(bytes, offset, count);
      while (left.hasRemaining()) {
        int _ = channel.write(left);
      }
      hasher.write(bytes, offset, count);
    }

    long received() {
      return hasher.length();
    }

    Bytes32 root() {
      return hasher.root();
    }

    /** Effects: what was written is durable, and counts. */
    @Override
    public void close() throws IOException {
      try (channel) {
        channel.force(true);
      }
      AtomicWriter.PRIVATE.write(state(name), hasher.state());
    }
  }

  /** A new file with the bytes from this offset on. */
  Path copyFrom(Bytes32 name, long offset) throws IOException {
    Path copy = folder.resolve(name.hex().substring(2) + ".part");
    try (InputStream in = Files.newInputStream(data(name))) {
      in.skipNBytes(offset);
      Files.copy(in, copy, StandardCopyOption.REPLACE_EXISTING);
    }
    return copy;
  }

  Path whole(Bytes32 name) {
    return data(name);
  }

  /** Effects: nothing is left of it. */
  void drop(Bytes32 name) throws IOException {
    Files.deleteIfExists(state(name));
    Files.deleteIfExists(data(name));
  }

  /** Drops what nobody went on with for so long. */
  void sweep(Duration age) throws IOException {
    Instant before = Instant.now().minus(age);
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        if (Files.exists(file) && Files.getLastModifiedTime(file).toInstant().isBefore(before)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
