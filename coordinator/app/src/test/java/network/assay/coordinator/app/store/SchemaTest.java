package network.assay.coordinator.app.store;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import network.assay.coordinator.app.flow.TestDatabase;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** This release runs, and a successor with one more migration starts on its database. */
@Tag("integration")
@Timeout(180)
class SchemaTest {
  private static final String ADD_COLUMN = "ALTER TABLE leases ADD later text";
  private static final String ADD_INDEX =
      "DROP INDEX CONCURRENTLY IF EXISTS later; CREATE INDEX CONCURRENTLY later ON leases (fence);";
  private static final String WAITING_BUILD =
      "pg_stat_activity WHERE datname = current_database() AND query LIKE 'CREATE INDEX%'"
          + " AND wait_event_type = 'Lock'";

  @TempDir Path migrations;
  private String url;
  private Database running;

  @BeforeEach
  void start() {
    url = TestDatabase.urlFor(migrations);
    running = TestDatabase.open(url);
  }

  @AfterEach
  void stop() {
    running.close();
  }

  @Test
  void aCoordinatorRestartsOnItsSuccessorsSchema() throws Exception {
    startSuccessor("later", ADD_COLUMN).get();
    running.close();
    running = TestDatabase.open(url);

    assertThat(count("leases WHERE later IS NULL")).isZero();
  }

  @Test
  void aPreparedQueryOfAllColumnsSurvivesANewColumn() throws Exception {
    Runnable query =
        () -> running.run(tx -> tx.sql("SELECT l.* FROM leases l").query().listOfRows());
    for (int i = 0; i < 10; i++) {
      query.run();
    }
    startSuccessor("later", ADD_COLUMN).get();

    query.run();
  }

  @Test
  void queriesGoOnWhileAMigrationWaitsForABackup() throws Exception {
    Future<?> successor;
    try (Connection backup = openTransaction()) {
      successor = startSuccessor("later", ADD_COLUMN);
      await()
          .atMost(1, MINUTES)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> count("pg_locks WHERE relation = 'leases'::regclass AND NOT granted") > 0);

      assertThat(count("leases")).isZero();
      assertThat(successor).isNotDone();
      backup.commit();
    }
    successor.get();
    assertThat(count("leases WHERE later IS NULL")).isZero();
  }

  @Test
  void anIndexBuildBlocksNobodyAndASecondSuccessorFinishesItAfterACrash() throws Exception {
    Future<?> second;
    try (Connection backup = openTransaction()) {
      Future<?> first = startSuccessor("later", ADD_INDEX);
      await().atMost(1, MINUTES).until(() -> count(WAITING_BUILD) > 0);
      second = startSuccessor("later", ADD_INDEX);
      running.run(tx -> Leases.release(tx, "any", "holder"));
      TestDatabase.open(url).close();

      running
          .jdbc()
          .sql("SELECT pg_terminate_backend(pid) FROM " + WAITING_BUILD)
          .query()
          .listOfRows();
      assertThatThrownBy(first::get).isNotNull();
      assertThat(count("pg_index WHERE NOT indisvalid")).isOne();
      backup.commit();
    }
    second.get();
    assertThat(count("pg_index WHERE indexrelid = 'later'::regclass AND indisvalid")).isOne();
  }

  @Test
  void aFailedIndexBuildStopsNobodyAndIsRepeated() throws Exception {
    try (Connection backup = openTransaction()) {
      Future<?> first = startSuccessor("later", ADD_INDEX);
      await().atMost(1, MINUTES).until(() -> count(WAITING_BUILD) > 0);
      running
          .jdbc()
          .sql("SELECT pg_cancel_backend(pid) FROM " + WAITING_BUILD)
          .query()
          .listOfRows();
      assertThatThrownBy(first::get).hasMessageContaining("canceling statement");
      backup.commit();
    }
    TestDatabase.open(url).close();

    startSuccessor("later", ADD_INDEX).get();
    assertThat(count("pg_index WHERE indexrelid = 'later'::regclass AND indisvalid")).isOne();
  }

  @Test
  void aBreakingMigrationRunsAloneAndThenKeepsOlderCoordinatorsOut() throws Exception {
    assertThatThrownBy(startSuccessor("breaking_change", ADD_COLUMN)::get)
        .hasMessageContaining("Stop all coordinators");
    assertThat(count("pg_attribute WHERE attname = 'later'")).isZero();

    running.close();
    Future<?> first = startSuccessor("breaking_change", ADD_COLUMN);
    startSuccessor("breaking_change", ADD_COLUMN).get();
    first.get();

    assertThatThrownBy(() -> TestDatabase.open(url))
        .hasMessageContaining("A newer release has migrated this database (V9000__breaking_change");
  }

  @Test
  void release060AndThisOneRefuseEachOther() throws Exception {
    String old = TestDatabase.blank();
    try (Connection connection = TestDatabase.connect(old)) {
      Flyway released = release060(connection);
      released.migrate();
      Transaction tx = Transaction.on(connection);
      assertThat(Leases.take(tx, "follower", "released", Duration.ofHours(1))).isPresent();
      assertThatThrownBy(() -> TestDatabase.open(old))
          .hasMessageContaining("Stop all coordinators");

      Leases.release(tx, "follower", "released");
      TestDatabase.open(old).close();
      assertThatThrownBy(released::migrate).hasMessageContaining("needs Assay 0.7.0 or newer");
    }
  }

  /** Flyway as that release configures it, with the migrations that it has. */
  private Flyway release060(Connection connection) throws Exception {
    var resolver = new PathMatchingResourcePatternResolver();
    for (Resource file : resolver.getResources(Schema.MIGRATIONS + "/V*.sql")) {
      String name = String.valueOf(file.getFilename());
      if (Integer.parseInt(name.substring(1, name.indexOf('_'))) <= 42) {
        Files.write(migrations.resolve(name), file.getContentAsByteArray());
      }
    }
    return Flyway.configure()
        .dataSource(new SingleConnectionDataSource(connection, true))
        .locations("filesystem:" + migrations)
        .table("coordinator_schema")
        .load();
  }

  private Future<?> startSuccessor(String name, String script) throws Exception {
    Path file = migrations.resolve("V9000__" + name + ".sql");
    if (!Files.exists(file)) {
      Files.writeString(file, script);
    }
    FutureTask<Boolean> successor =
        new FutureTask<>(() -> {
          try (Connection connection = TestDatabase.connect(url)) {
            new Schema(connection, Schema.MIGRATIONS, "filesystem:" + migrations).prepare();
            return true;
          }
        });
    Thread.ofPlatform().daemon().start(successor);
    return successor;
  }

  /** Holds a snapshot and a table's weakest lock, as pg_dump does. */
  private Connection openTransaction() throws SQLException {
    Connection connection = TestDatabase.connect(url);
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    connection.setAutoCommit(false);
    Transaction.on(connection).sql("SELECT FROM leases").query().listOfRows();
    return connection;
  }

  private long count(String rows) {
    return running.jdbc().sql("SELECT count(*) FROM " + rows).query(Long.class).single();
  }
}
