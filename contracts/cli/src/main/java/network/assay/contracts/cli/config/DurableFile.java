package network.assay.contracts.cli.config;

import java.io.IOException;
import java.nio.file.Path;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.support.AtomicWriter;

/** Files that are there whole or not at all, whenever the power goes. */
public final class DurableFile {
  private DurableFile() {}

  /** Effects: the file has these bytes. */
  public static void write(Path file, byte[] bytes) {
    try {
      AtomicWriter.DURABLE.write(file, bytes);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot write " + file + ": " + e.getMessage(), e);
    }
  }
}
