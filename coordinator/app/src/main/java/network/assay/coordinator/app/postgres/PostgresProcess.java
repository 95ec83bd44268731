package network.assay.coordinator.app.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Helpers that start and stop PostgreSQL's processes. */
final class PostgresProcess {
  private static final Duration STOP_MAX = Duration.ofSeconds(30);

  private PostgresProcess() {}

  static ProcessBuilder redirected(List<String> command, Path log) {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")));
  }

  /**
   * Requests a fast shutdown (SIGINT). If that times out, it sends SIGQUIT and finally kills the
   * server. PostgreSQL then recovers all committed data at its next start.
   */
  static void stop(ProcessHandle process) {
    signal(process, "INT");
    if (!exited(process, STOP_MAX)) {
      signal(process, "QUIT");
      if (!exited(process, STOP_MAX)) {
        process.destroyForcibly();
      }
    }
  }

  private static void signal(ProcessHandle process, String name) {
    if (!process.isAlive()) {
      return;
    }
    try {
      // Use the shell's built-in kill, because minimal systems have no kill program.
      new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + process.pid())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor(5, TimeUnit.SECONDS);
    } catch (IOException e) {
      process.destroy(); // SIGTERM also stops the server, after its clients disconnect
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean exited(ProcessHandle process, Duration max) {
    long until = System.nanoTime() + max.toNanos();
    while (process.isAlive()
        && System.nanoTime() < until
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    return !process.isAlive();
  }
}
