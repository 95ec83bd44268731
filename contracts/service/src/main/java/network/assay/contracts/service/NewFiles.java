package network.assay.contracts.service;

import static network.assay.contracts.support.AtomicWriter.Option.CREATE_FOLDERS;
import static network.assay.contracts.support.AtomicWriter.Option.FLUSH_FILE;
import static network.assay.contracts.support.AtomicWriter.Option.NEVER_REPLACE;
import static network.assay.contracts.support.AtomicWriter.Option.OWNER_ONLY;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SequencedMap;
import network.assay.contracts.support.AtomicWriter;

/** Creates private files, such as keys and configurations, without overwriting any. */
public final class NewFiles {
  private static final AtomicWriter WRITER =
      AtomicWriter.with(OWNER_ONLY, CREATE_FOLDERS, FLUSH_FILE, NEVER_REPLACE);

  private NewFiles() {}

  /**
   * Creates a file that only its owner can read.
   *
   * @throws ConfigProblem if it exists or cannot be written
   */
  public static void create(Path file, byte[] content) {
    try {
      WRITER.write(file, content);
    } catch (FileAlreadyExistsException e) {
      throw new ConfigProblem(
          "The file " + e.getFile() + " exists and is not overwritten. Move it first.", e);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Creates the missing files in order, so a repeated call completes an interrupted one.
   *
   * @throws ConfigProblem before anything is written, if a file exists with other content
   */
  public static void createAll(SequencedMap<Path, byte[]> files) {
    List<String> conflicts =
        files.entrySet().stream()
            .filter(file -> differs(file.getKey(), file.getValue()))
            .map(file -> file.getKey().toString())
            .toList();
    if (!conflicts.isEmpty()) {
      throw new ConfigProblem(
          "These files exist with other content and are not overwritten: %s. Move them away and run the command again."
              .formatted(String.join(", ", conflicts)));
    }
    files.forEach((file, content) -> {
      if (!Files.exists(file)) {
        create(file, content);
      }
    });
  }

  private static boolean differs(Path file, byte[] content) {
    try {
      return Files.exists(file)
          && (Files.size(file) != content.length
              || !Arrays.equals(Files.readAllBytes(file), content));
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
