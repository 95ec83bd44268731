package network.assay.coordinator.app.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import network.assay.coordinator.app.flow.TestDatabase;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * A coordinator runs beside its successor, so a migration only adds and never locks a table for
 * long. One that cannot keep these rules is named {@code V..__breaking_...}, and the changelog then
 * tells operators to stop all coordinators.
 */
@Tag("integration")
class MigrationRulesTest {
  private static final String EXAMPLES = TestDatabase.blank();
  private static final String EXAMPLE_SCHEMA =
      """
      DROP SCHEMA public CASCADE;
      CREATE SCHEMA public;
      CREATE TABLE t (id int PRIMARY KEY, a int, b int DEFAULT 1);
      CREATE INDEX t_by_b ON t (b);
      CREATE TABLE u (other int);
      CREATE VIEW v AS SELECT id FROM t;
      CREATE TYPE e AS ENUM ('A');
      CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
      """;

  /** An update that runs an earlier migration also runs the breaking one, and so runs alone. */
  @Test
  void migrationsAfterTheLastBreakingOneKeepTheRules() throws Exception {
    String url = TestDatabase.blank();
    MigrationInfo[] remaining;
    try (Connection connection = TestDatabase.connect(url)) {
      FluentConfiguration flyway =
          Flyway.configure()
              .configuration(Schema.SESSION_LOCK)
              .dataSource(new SingleConnectionDataSource(connection, true))
              .locations(Schema.MIGRATIONS);
      MigrationInfo[] all = flyway.load().info().all();
      // An older coordinator refuses a repeatable migration that it lacks.
      assertThat(all).filteredOn(MigrationInfo::isRepeatable).hasSize(1);
      MigrationInfo breaking = Arrays.stream(all).filter(Schema::isBreaking).toList().getLast();
      flyway.target(breaking.getVersion()).load().migrate();
      remaining = flyway.target("latest").load().info().pending();
    }
    for (MigrationInfo migration : remaining) {
      var file = new ClassPathResource("assay/coordinator/db/" + migration.getScript());
      assertThat(violations(url, file.getContentAsString(UTF_8)))
          .as(migration.getScript())
          .isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE n (id int PRIMARY KEY, a int NOT NULL); CREATE UNIQUE INDEX ON n (a)",
        "CREATE TABLE n (id int REFERENCES t ON DELETE CASCADE)",
        "CREATE TABLE n AS SELECT count(*) FROM t",
        "ALTER TABLE t ADD c text, ADD d boolean NOT NULL DEFAULT false",
        "DROP INDEX CONCURRENTLY IF EXISTS i; CREATE INDEX CONCURRENTLY i ON t (a);"
      })
  void additionsPass(String script) throws SQLException {
    assertThat(violationsOfExample(script)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          DROP TABLE u | removes or changes the storage u
          TRUNCATE u | removes or changes the storage u
          VACUUM FULL u | removes or changes the storage u
          ALTER TABLE t DROP a | removes or changes the nullable column a
          ALTER TABLE t RENAME a TO c | removes or changes the nullable column a
          ALTER TABLE t ALTER a TYPE bigint | removes or changes the nullable column a
          ALTER TABLE t ALTER b DROP DEFAULT | removes or changes the nullable column b
          ALTER TABLE t ALTER a SET NOT NULL | adds the required column a
          ALTER TABLE t ADD c int NOT NULL | adds the required column c
          ALTER TABLE t ADD c float DEFAULT random() | removes or changes the storage t
          ALTER TABLE t ADD other int | can make an older join ambiguous
          ALTER TABLE t ADD CHECK (a > 0) NOT VALID | adds the constraint
          CREATE TABLE n (id int REFERENCES t) | adds the reference that blocks deletes
          DROP INDEX t_by_b | removes or changes the index t_by_b
          CREATE INDEX ON t (a) | scans t while it blocks writes
          DO $$ BEGIN EXECUTE concat('CREATE IN', 'DEX ON t (a)'); END $$ | scans t while it blocks writes
          ALTER TABLE t ADD c int; CREATE TABLE n AS TABLE u | scans u while it blocks writes
          UPDATE t SET a = 1 | locks rows of t
          DELETE FROM u | locks rows of u
          CREATE INDEX CONCURRENTLY i ON t (a) | cannot be repeated after a crash
          CREATE INDEX CONCURRENTLY IF NOT EXISTS i ON t (a) | adds the invalid index i
          DROP INDEX CONCURRENTLY IF EXISTS i; CREATE UNIQUE INDEX CONCURRENTLY i ON t (a) | adds the unique index
          ALTER TABLE t ADD c int; CREATE INDEX CONCURRENTLY ON t (c) | mixes a concurrent build
          CREATE TRIGGER g AFTER UPDATE ON t EXECUTE FUNCTION f() | adds the trigger g
          CREATE OR REPLACE VIEW v AS SELECT id FROM t WHERE a > 0 | removes or changes the view
          DROP FUNCTION f | removes or changes the function f
          ALTER TYPE e ADD VALUE 'B' | adds the enum value B
          """)
  void harmfulMigrationsAreRejected(String script, String violation) throws SQLException {
    assertThat(violationsOfExample(script)).anyMatch(found -> found.startsWith(violation));
  }

  private static List<String> violationsOfExample(String script) throws SQLException {
    try (Connection connection = TestDatabase.connect(EXAMPLES);
        Statement statement = connection.createStatement()) {
      statement.execute(EXAMPLE_SCHEMA);
    }
    return violations(EXAMPLES, script);
  }

  private static List<String> violations(String url, String script) throws SQLException {
    try (Connection connection = TestDatabase.connect(url)) {
      return MigrationRules.violations(connection, script);
    }
  }
}
