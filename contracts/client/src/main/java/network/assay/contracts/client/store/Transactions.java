package network.assay.contracts.client.store;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Runs work in one database transaction. {@link SqliteStore} implements it for SQLite. For
 * PostgreSQL, a thin wrapper around a DataSource suffices.
 */
@FunctionalInterface
public interface Transactions {

  /**
   * What runs inside the transaction. It must neither commit, roll back nor close the connection.
   */
  @FunctionalInterface
  interface Work<T extends @org.jspecify.annotations.Nullable Object> {
    T run(Connection tx) throws SQLException;
  }

  /**
   * Runs the work and durably commits its writes, or rolls back if it throws.
   *
   * @throws StoreException on a database error. An unchecked exception from the work propagates
   *     after the rollback.
   */
  <T extends @org.jspecify.annotations.Nullable Object> T inTransaction(Work<T> work);
}
