package network.assay.oracle.node.operate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.node.error.OracleProblem;

/**
 * The file {@code starting} in the data folder, which names a node's process until it answers. An
 * operator who took a slow start for a dead node could start a second one with the same key.
 */
public final class StartMarker implements AutoCloseable {
  private static final String NAME = "starting";

  private final Optional<Path> file;

  private StartMarker(Optional<Path> file) {
    this.file = file;
  }

  /**
   * Names this process, unless another is starting. A folder that cannot be written fails later.
   */
  public static StartMarker write(Path dataFolder) {
    if (startingProcess(dataFolder).isPresent()) {
      return new StartMarker(Optional.empty());
    }
    try {
      Path file = Files.createDirectories(dataFolder).resolve(NAME);
      AtomicWriter.PRIVATE.write(file, identity(ProcessHandle.current()).getBytes(UTF_8));
      return new StartMarker(Optional.of(file));
    } catch (IOException _) {
      return new StartMarker(Optional.empty());
    }
  }

  /** Throws {@link OracleProblem} while a node is starting. */
  public static void requireNoStart(Path dataFolder) {
    Optional<ProcessHandle> process = startingProcess(dataFolder);
    if (process.isPresent()) {
      throw new OracleProblem(
          "The node is starting, as process %d. Try again in a moment, and do not start a second one."
              .formatted(process.get().pid()));
    }
  }

  /** After a kill the file stays, and another process may get the same id. */
  private static Optional<ProcessHandle> startingProcess(Path dataFolder) {
    try {
      String text = Files.readString(dataFolder.resolve(NAME));
      return ProcessHandle.of(Long.parseLong(text.split(" ", 2)[0]))
          .filter(process -> identity(process).equals(text));
    } catch (IOException | NumberFormatException _) {
      return Optional.empty();
    }
  }

  private static String identity(ProcessHandle process) {
    return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH);
  }

  @Override
  public void close() {
    file.ifPresent(path -> path.toFile().delete());
  }
}
