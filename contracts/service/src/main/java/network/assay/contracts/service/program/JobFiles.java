package network.assay.contracts.service.program;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.content.ContentHasher;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.support.AtomicWriter;

/**
 * One job's large files, by content root. A file gets its name only once it is verified and
 * durable.
 */
public record JobFiles(Path folder) implements UnitTask.Source {
  private static final int BUFFER_BYTES = 1 << 16;

  public static JobFiles of(Path root, long jobId) {
    return new JobFiles(root.resolve(JobIds.text(jobId)));
  }

  public Path path(FileRef file) {
    return folder.resolve(file.root().hex() + "-" + file.bytes());
  }

  public boolean has(FileRef file) {
    return Files.exists(path(file));
  }

  @Override
  public InputStream open(FileRef file) throws IOException {
    return Files.newInputStream(path(file));
  }

  /** Stores the file from a stream, and reads no further than its end. */
  public void put(FileRef file, InputStream in) throws IOException {
    write(
        file,
        out -> {
          for (long left = file.bytes(); left > 0; left -= BUFFER_BYTES) {
            out.write(in.readNBytes((int) Math.min(left, BUFFER_BYTES)));
          }
        });
  }

  interface Content<E extends Exception> {
    void writeTo(OutputStream out) throws IOException, E;
  }

  <E extends Exception> void write(FileRef file, Content<E> content) throws IOException, E {
    AtomicWriter.PRIVATE.<E>write(
        path(file),
        part -> {
          try (OutputStream out = Files.newOutputStream(part)) {
            content.writeTo(out);
          }
          check(file, part);
        });
  }

  /**
   * Adds a part if it continues an upload, and returns how many bytes are stored. One caller at a
   * time.
   */
  public long append(FileRef file, long offset, byte[] data) throws IOException {
    if (has(file)) {
      return file.bytes();
    }
    Path part = Files.createDirectories(folder).resolve(path(file).getFileName() + ".part");
    if (offset == part.toFile().length()) {
      Files.write(part, data, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
    long stored = part.toFile().length();
    if (stored >= file.bytes() && Files.exists(part)) {
      check(file, part);
      AtomicWriter.DURABLE.publish(part, path(file));
    }
    return stored;
  }

  private static void check(FileRef file, Path part) throws IOException {
    FileRef got = describe(part);
    if (!got.equals(file)) {
      Files.delete(part);
      throw new ProtocolException("WRONG_FILE", file, got);
    }
  }

  public static FileRef describe(Path file) throws IOException {
    ContentHasher hasher = new ContentHasher();
    return new FileRef(Files.copy(file, hasher), hasher.root());
  }

  /** The sizes of all files, finished or not. */
  public LongSummaryStatistics sizes() {
    return list().mapToLong(File::length).summaryStatistics();
  }

  public void delete() throws IOException {
    for (File file : list().toList()) {
      new JobFiles(file.toPath()).delete();
    }
    Files.deleteIfExists(folder);
  }

  private Stream<File> list() {
    return Stream.ofNullable(folder.toFile().listFiles()).flatMap(Stream::of);
  }
}
