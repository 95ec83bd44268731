package network.assay.coordinator.app.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.postgresql.PGConnection;

/**
 * Copies all rows out of a database or into one, in one transaction. Every statement comes from the
 * catalog, so a backup supplies only data.
 */
public final class TableCopy {
  private static final String TABLES =
      "SELECT quote_ident(tablename) FROM pg_tables WHERE schemaname = current_schema()"
          + " AND tablename <> 'coordinator_schema' ORDER BY 1";
  private static final String SEQUENCES =
      "SELECT quote_ident(sequencename) FROM pg_sequences WHERE schemaname = current_schema()";
  private static final String FOREIGN_KEYS =
      "SELECT format(?, conrelid::regclass, conname, pg_get_constraintdef(oid)) FROM pg_constraint"
          + " WHERE contype = 'f' AND connamespace = to_regnamespace(quote_ident(current_schema()))";

  private final Connection connection;
  private final Transaction tx;

  public TableCopy(Connection connection) {
    this.connection = connection;
    this.tx = Transaction.on(connection);
    tx.sql("SET statement_timeout=0; SET idle_in_transaction_session_timeout=0").update();
  }

  /** Starts a snapshot that no migration can change, and returns the version of its schema. */
  public int beginBackup() throws SQLException {
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    lockTables("ACCESS SHARE");
    return Schema.version(tx);
  }

  /** Creates this version of the schema in a database that no coordinator has used. */
  public void beginRestore(int version) throws SQLException {
    new Schema(connection, Schema.MIGRATIONS).create(version);
    lockTables("ACCESS EXCLUSIVE");
  }

  private void lockTables(String mode) throws SQLException {
    String all = String.join(", ", tables());
    connection.setAutoCommit(false);
    tx.sql("LOCK TABLE " + all + " IN " + mode + " MODE").update();
  }

  public List<String> tables() {
    return strings(TABLES);
  }

  public void copyOut(String table, OutputStream rows) throws SQLException, IOException {
    connection
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyOut("COPY " + table + " TO STDOUT", rows);
  }

  public void copyIn(String table, InputStream rows) throws SQLException, IOException {
    connection
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("COPY " + table + " FROM STDIN", rows);
  }

  /** Lets tables be filled in any order, and returns the statements for {@link #commitRestore}. */
  public List<String> dropForeignKeys() {
    List<String> additions = strings(FOREIGN_KEYS, "ALTER TABLE %s ADD CONSTRAINT %I %s");
    strings(FOREIGN_KEYS, "ALTER TABLE %s DROP CONSTRAINT %I").forEach(sql -> tx.sql(sql).update());
    return additions;
  }

  /** The last value of each sequence. */
  public Map<String, Long> sequences() {
    Map<String, Long> values = new TreeMap<>();
    for (String name : strings(SEQUENCES)) {
      values.put(name, tx.sql("SELECT last_value FROM " + name).query(Long.class).single());
    }
    return values;
  }

  public void commitRestore(List<String> foreignKeys, Map<String, Long> sequences)
      throws SQLException {
    foreignKeys.forEach(sql -> tx.sql(sql).update());
    sequences.forEach(
        (name, last) -> tx.sql("SELECT setval(?::regclass, ?)", name, last).query().listOfRows());
    tx.sql("ANALYZE " + String.join(", ", tables())).update();
    connection.commit();
  }

  private List<String> strings(String query, Object... values) {
    return tx.sql(query, values).query((row, _) -> row.getString(1)).list();
  }
}
