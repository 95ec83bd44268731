package network.assay.contracts.client.store;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.UnaryOperator;

/** Implements {@link Store#migrate} for any database, inside the caller's transaction. */
public final class Migration {
  private Migration() {}

  /**
   * Applies the steps that have not been applied yet.
   *
   * @param store the store's name, for error messages
   * @param words translates a SQLite DDL statement into the database's dialect
   */
  public static void apply(
      Connection tx,
      String store,
      String component,
      List<String> steps,
      UnaryOperator<String> words)
      throws SQLException {
    execute(
        tx,
        words.apply(
            "CREATE TABLE IF NOT EXISTS schema_step(component TEXT PRIMARY KEY, applied INTEGER NOT NULL) STRICT"));
    int applied = applied(tx, component);
    if (applied > steps.size()) {
      throw new StoreException(
          "the store "
              + store
              + " was written by a newer version: "
              + component
              + " has step "
              + applied
              + ", this program knows "
              + steps.size());
    }
    for (String step : steps.subList(applied, steps.size())) {
      execute(tx, words.apply(step));
    }
    try (PreparedStatement mark =
        tx.prepareStatement(
            "INSERT INTO schema_step VALUES(?,?) ON CONFLICT(component) DO UPDATE SET applied=excluded.applied")) {
      mark.setString(1, component);
      mark.setInt(2, steps.size());
      mark.executeUpdate();
    }
  }

  private static void execute(Connection tx, String statement) throws SQLException {
    try (Statement make = tx.createStatement()) {
      make.execute(statement);
    }
  }

  private static int applied(Connection tx, String component) throws SQLException {
    try (PreparedStatement ask =
        tx.prepareStatement("SELECT applied FROM schema_step WHERE component=?")) {
      ask.setString(1, component);
      try (ResultSet row = ask.executeQuery()) {
        return row.next() ? row.getInt(1) : 0;
      }
    }
  }
}
