package network.assay.coordinator.app.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.service.InstalledPostgres;

/** Starts a durable PostgreSQL server on a loopback port, and waits until it takes connections. */
final class PostgresLaunch {
  static final String USER = "assay";
  private static final Duration START_MAX = Duration.ofSeconds(90);
  private static final Duration LEFTOVERS_MAX = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofMillis(200);
  private static final List<String> SETTINGS =
      List.of(
          "listen_addresses=127.0.0.1",
          "unix_socket_directories=",
          "fsync=on",
          "synchronous_commit=on",
          "full_page_writes=on",
          "max_connections=64",
          "shared_buffers=64MB",
          "timezone=UTC",
          "log_min_messages=warning");

  private PostgresLaunch() {}

  /**
   * Starts the server and waits until it is ready. It retries briefly, because PostgreSQL refuses
   * to start until the remaining processes of a killed server have exited.
   */
  static ProcessHandle run(Path root, Path data, int port, String password) throws IOException {
    InstalledPostgres installed =
        InstalledPostgres.reading(
            Integer.parseInt(Files.readString(data.resolve("PG_VERSION")).strip()));
    long until = System.nanoTime() + LEFTOVERS_MAX.toNanos();
    while (true) {
      ProcessHandle process = launch(root, installed, data, port).toHandle();
      try {
        awaitReady(process, port, password, root);
        return process;
      } catch (PostgresException e) {
        if (System.nanoTime() - until > 0 || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  private static Process launch(Path root, InstalledPostgres installed, Path data, int port)
      throws IOException {
    // A crash on a full disk can leave an empty lock file, which stops PostgreSQL from starting.
    Path lock = data.resolve(PostmasterPid.FILE);
    if (Files.exists(lock) && Files.size(lock) == 0) {
      Files.delete(lock);
    }
    List<String> command = installed.command("postgres");
    command.addAll(List.of("-D", data.toString(), "-p", String.valueOf(port)));
    SETTINGS.forEach(setting -> command.addAll(List.of("-c", setting)));
    return PostgresProcess.redirected(command, root.resolve("postgres.log")).start();
  }

  private static void awaitReady(ProcessHandle process, int port, String password, Path root) {
    long until = System.nanoTime() + START_MAX.toNanos();
    while (!answers(port, password)) {
      if (!process.isAlive() || System.nanoTime() > until) {
        PostgresProcess.stop(process);
        throw new PostgresException(
            "PostgreSQL did not start; see " + root.getFileName() + "/postgres.log");
      }
      try {
        Thread.sleep(50);
      } catch (InterruptedException e) {
        PostgresProcess.stop(process);
        Thread.currentThread().interrupt();
        throw new PostgresException("interrupted while PostgreSQL started");
      }
    }
  }

  static boolean answers(int port, String password) {
    Properties properties = new Properties();
    properties.setProperty("user", USER);
    properties.setProperty("password", password);
    properties.setProperty("connectTimeout", "2");
    properties.setProperty("socketTimeout", "5");
    try (Connection connection = DriverManager.getConnection(url(port), properties)) {
      return connection.isValid(2);
    } catch (SQLException e) {
      return false;
    }
  }

  static String url(int port) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
  }
}
