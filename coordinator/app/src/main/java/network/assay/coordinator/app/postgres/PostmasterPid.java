package network.assay.coordinator.app.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The content of a running PostgreSQL's {@code postmaster.pid}. Source: PostgreSQL, "Database File
 * Layout" and src/include/utils/pidfile.h: line 1 process id, 2 data directory, 4 port, 8 status.
 *
 * @param port TCP port
 * @param ready whether the server accepts connections
 */
record PostmasterPid(long pid, int port, boolean ready) {
  static final String FILE = "postmaster.pid";

  /** Reads the file, or returns empty if it is missing or incomplete. */
  static Optional<PostmasterPid> read(Path dataFolder) {
    try {
      List<String> lines = Files.readAllLines(dataFolder.resolve(FILE));
      if (lines.size() < 8) {
        return Optional.empty();
      }
      return Optional.of(
          new PostmasterPid(
              Long.parseLong(lines.get(0).strip()),
              Integer.parseInt(lines.get(3).strip()),
              lines.get(7).strip().equals("ready")));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the server process that the file names, if it is running. Process ids are reused, so
   * the process must also be a postgres that was started on this data folder.
   */
  Optional<ProcessHandle> process(Path dataFolder) {
    return ProcessHandle.of(pid).filter(process -> isServerOf(dataFolder, process.info()));
  }

  /**
   * Whether the process serves this folder. Linux adds " (deleted)" to a replaced binary's name.
   */
  private static boolean isServerOf(Path dataFolder, ProcessHandle.Info info) {
    return info.command().filter(name -> name.matches(".*/postgres( \\(deleted\\))?")).isPresent()
        && info.arguments().filter(all -> List.of(all).contains(dataFolder.toString())).isPresent();
  }
}
