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
 * Stores incomplete uploads, which arrive in consecutive parts. A state file beside each holds the
 * durable length and the hash state. An interrupted upload can therefore resume at that byte, and
 * the finished file need not be read again. Memory use is constant.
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

  /** Returns how many bytes of the upload are durably stored. */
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

  /** Opens the upload for appending. Each name may have only one writer at a time. */
  Part open(Bytes32 name) throws IOException {
    return new Part(name, hasher(name));
  }

  /** A part being written. Its bytes count as received once it is closed, even if incomplete. */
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

    /** Flushes the written bytes to disk, and records them as received. */
    @Override
    public void close() throws IOException {
      try (channel) {
        channel.force(true);
      }
      AtomicWriter.PRIVATE.write(state(name), hasher.state());
    }
  }

  /** Copies the upload's bytes from this offset to a new file, and returns its path. */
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

  void drop(Bytes32 name) throws IOException {
    Files.deleteIfExists(state(name));
    Files.deleteIfExists(data(name));
  }

  /** Deletes the files that have not been modified for the given time. */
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
