package network.assay.testchain.bench.year;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * One connection to the coordinator's own PostgreSQL, for set-up that would take hours of real
 * traffic.
 */
final class CoordinatorDatabase implements AutoCloseable {
  private final SingleConnectionDataSource connection;
  private final JdbcClient jdbc;

  CoordinatorDatabase(Path home) {
    try {
      String port = Files.readAllLines(home.resolve("data/postmaster.pid")).get(3);
      String password = Files.readString(home.resolve("password")).strip();
      connection =
          new SingleConnectionDataSource(
              "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "assay", password, true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    jdbc = JdbcClient.create(connection);
    execute("SET synchronous_commit = off");
  }

  void execute(String sql, Object... params) {
    jdbc.sql(sql).params(params).update();
  }

  long number(String query, Object... params) {
    return jdbc.sql(query).params(params).query(Long.class).single();
  }

  byte[] bytes(String query) {
    return jdbc.sql(query).query((row, _) -> row.getBytes(1)).single();
  }

  /** The block that the slowest of the coordinator's followers has read. */
  long followedBlock() {
    return number(
        "SELECT min(tip) FROM (SELECT max(number) AS tip FROM follower_block GROUP BY follower) tips");
  }

  /** Keeps a real row as it is now, in the temporary table {@code original}. */
  void keepOriginal(String table, byte[] id) {
    execute("CREATE TEMPORARY TABLE original (LIKE " + table + ")");
    execute("INSERT INTO original SELECT * FROM " + table + " WHERE id = ?", (Object) id);
  }

  /**
   * Inserts copies of the kept row, with every column that the schema has.
   *
   * @param changed for each column that differs, its value in each copy
   */
  void copyOriginal(String table, Map<String, List<byte[]>> changed) {
    List<String> columns =
        jdbc.sql(
                "SELECT column_name FROM information_schema.columns WHERE table_name = ? AND is_generated = 'NEVER' AND is_identity = 'NO'")
            .param(table)
            .query((row, _) -> row.getString(1))
            .list();
    execute(
        "INSERT INTO %s (%s) SELECT %s FROM original, unnest(%s) AS changed (%s)"
            .formatted(
                table,
                String.join(", ", columns),
                columns.stream()
                    .map(name -> (changed.containsKey(name) ? "changed." : "original.") + name)
                    .collect(Collectors.joining(", ")),
                String.join(", ", Collections.nCopies(changed.size(), "?::bytea[]")),
                String.join(", ", changed.keySet())),
        changed.values().stream().map(values -> values.toArray(byte[][]::new)).toArray());
  }

  /** Finishes the maintenance that bulk changes cause, so that it falls into no measurement. */
  void settle() {
    execute("VACUUM ANALYZE");
    execute("CHECKPOINT");
  }

  @Override
  public void close() {
    connection.destroy();
  }
}
