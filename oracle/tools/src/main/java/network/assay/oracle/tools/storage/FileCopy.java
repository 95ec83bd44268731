package network.assay.oracle.tools.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.FileRead;
import network.assay.contracts.service.measure.OpenableFile;
import network.assay.contracts.service.measure.TestMessage;

/**
 * A copy of a sponsored file, stored as the openings of its chunks in records of one size. That
 * takes 6 % more disk, but a start hashes nothing, and an interrupted download continues.
 */
record FileCopy(Path path, FileRef content) implements OpenableFile {
  private static final int RECORD_BYTES = TestMessage.MESSAGE_BYTES_MAX;

  long bytesWhenComplete() {
    return ChunkOpening.chunksOf(content) * RECORD_BYTES;
  }

  long bytesOnDisk() {
    return path.toFile().length();
  }

  /** The first chunk to download. A crash can damage only the last write, so that is checked. */
  long firstMissing() {
    long stored = bytesOnDisk() / RECORD_BYTES;
    return LongStream.range(Math.max(0, stored - FileRead.CHUNKS_MAX), stored)
        .filter(chunk -> open(chunk).isEmpty())
        .findFirst()
        .orElse(stored);
  }

  void write(long from, List<ChunkOpening> openings) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(from * RECORD_BYTES);
      for (ChunkOpening opening : openings) {
        file.write(Arrays.copyOf(opening.encode(), RECORD_BYTES));
      }
      file.getFD().sync();
    }
  }

  @Override
  public Optional<ChunkOpening> open(long chunk) {
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(chunk * RECORD_BYTES);
      return ChunkOpening.readValid(new ByteReader(in.readNBytes(RECORD_BYTES)), content, chunk);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Writes the original bytes. A damaged copy is deleted, so that it can be fetched again. */
  void extract(OutputStream out, LongConsumer progress) throws IOException {
    for (long chunk = 0; chunk < ChunkOpening.chunksOf(content); chunk++) {
      Optional<ChunkOpening> opening = open(chunk);
      if (opening.isEmpty()) {
        Files.delete(path);
        throw new IOException(path + " was damaged. Run the command again.");
      }
      out.write(opening.get().data());
      progress.accept(chunk);
    }
  }
}
