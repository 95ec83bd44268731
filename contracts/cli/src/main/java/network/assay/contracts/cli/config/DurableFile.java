package network.assay.contracts.cli.config;

import network.assay.contracts.service.NewFiles;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import network.assay.contracts.service.ConfigProblem;

/** Files that are there whole or not at all, whenever the power goes. */
public final class DurableFile {
  private DurableFile() {}

  /** Effects: the file has these bytes. */
  public static void write(Path file, byte[] bytes) {
    try {
NewFiles.replaceReadable(file, bytes);
} catch (IOException e) {
      throw new ConfigProblem("Cannot write " + file + ": " + e.getMessage(), e);
    }
  }
}
