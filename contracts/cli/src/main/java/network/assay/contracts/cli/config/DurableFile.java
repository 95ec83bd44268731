package network.assay.contracts.cli.config;

import java.io.IOException;
import java.nio.file.Path;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.support.AtomicWriter;

/** Writes files atomically, so that a power failure never leaves a partial file. */
public final class DurableFile {
  private DurableFile() {}

  public static void write(Path file, byte[] bytes) {
    try {
      AtomicWriter.DURABLE.write(file, bytes);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot write " + file + ": " + e.getMessage(), e);
    }
  }
}
