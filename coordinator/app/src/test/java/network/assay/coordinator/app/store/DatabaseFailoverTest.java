package network.assay.coordinator.app.store;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.coordinator.app.postgres.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The primary freezes. Like a lost machine, it then neither answers nor closes a connection. */
@Tag("integration")
class DatabaseFailoverTest {
  private final Set<String> heard = ConcurrentHashMap.newKeySet();

  @TempDir Path folder;

  @Test
  @Timeout(300)
  void commitsQueriesAndNotificationsMoveToThePromotedStandby() throws Exception {
    PostgresServer.start(folder.resolve("primary")).close();
    run("cp -a primary standby");
    try (PostgresServer primary = PostgresServer.start(folder.resolve("primary"));
        PostgresServer standby = startStandby(primary);
        Database database = open(primary, standby);
        ChangeNotifier notifier = listen(database)) {
      execute(primary, "ALTER SYSTEM SET synchronous_standby_names = '*'");
      execute(primary, "SELECT pg_reload_conf()");
      String synchronous = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'";
      await().atMost(1, MINUTES).until(() -> number(database, synchronous) == 1);
      database.run(tx -> assertThat(Leases.take(tx, "a", "b", Duration.ofHours(1))).isPresent());
      awaitNotification(notifier, "before");

      String processes = processes(primary);
      run("kill -STOP " + processes);
      try {
        execute(standby, "SELECT pg_promote()");
        awaitNotification(notifier, "after");
        await()
            .atMost(1, MINUTES)
            .ignoreExceptions()
            .until(() -> number(database, "SELECT count(*) FROM leases") == 1);
      } finally {
        run("kill -CONT " + processes);
      }
    }
  }

  private PostgresServer startStandby(PostgresServer primary) throws Exception {
    Path data = folder.resolve("standby/data");
    Files.createFile(data.resolve("standby.signal"));
    Files.writeString(
        data.resolve("postgresql.auto.conf"),
        "primary_conninfo = 'host=127.0.0.1 port=%d user=%s password=%s'\n"
            .formatted(port(primary), primary.user(), primary.password()));
    return PostgresServer.start(folder.resolve("standby"));
  }

  private static Database open(PostgresServer primary, PostgresServer standby) {
    String url =
        "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/postgres?targetServerType=primary"
            .formatted(port(primary), port(standby));
    return Database.external(url, primary.user(), primary.password());
  }

  private ChangeNotifier listen(Database database) {
    ChangeNotifier notifier = new ChangeNotifier(database);
    notifier.add(
        new ChangeNotifier.Listener() {
          @Override
          public void onChange(String topic, String id) {
            heard.add(id);
          }

          @Override
          public void onGap() {}
        });
    notifier.start();
    return notifier;
  }

  private void awaitNotification(ChangeNotifier notifier, String id) {
    await("the notification " + id)
        .atMost(2, MINUTES)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          notifier.publish("job", List.of(id));
          return heard.contains(id);
        });
  }

  private static long number(Database database, String query) {
    return database.jdbc().sql(query).query(Long.class).single();
  }

  private static void execute(PostgresServer server, String sql) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static int port(PostgresServer server) {
    return URI.create(server.jdbcUrl().substring("jdbc:".length())).getPort();
  }

  private static String processes(PostgresServer server) {
    ProcessHandle main = ProcessHandle.of(server.pid()).orElseThrow();
    return Stream.concat(Stream.of(main), main.descendants())
        .map(process -> Long.toString(process.pid()))
        .collect(Collectors.joining(" "));
  }

  private void run(String command) throws Exception {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).directory(folder.toFile());
    assertThat(shell.start().waitFor()).as(command).isZero();
  }
}
