package network.assay.contracts.client.store;

import java.util.List;

/**
 * A process's database, in which each component creates its own tables. Statements use SQLite's
 * dialect. Implementations for other databases translate the DDL statements.
 */
public interface Store extends Transactions, AutoCloseable {
  /** The store's name in error messages. */
  String name();

  /**
   * Applies a component's new migration steps in order, in one transaction. Steps that have been
   * applied must never change, so only append to the list.
   *
   * @throws StoreException if a newer version has applied more steps than the list contains
   */
  void migrate(String component, List<String> steps);

  @Override
  void close();
}
