package network.assay.coordinator.app.store;

import network.assay.contracts.client.store.Transactions;
import org.jspecify.annotations.Nullable;

/**
 * Wraps transactions so that a callback runs after each commit.
 *
 * @param committed runs once the transaction's writes are durable
 */
public record NotifyingTransactions(Transactions transactions, Runnable committed)
    implements Transactions {

  /** Creates an adapter from the database to {@code Transactions}, without a callback. */
  public NotifyingTransactions(Database database) {
    this(
        new Transactions() {
          @Override
          public <T extends @Nullable Object> T inTransaction(Work<T> work) {
            return database.transaction(_ -> database.onConnection(work));
          }
        },
        () -> {});
  }

  @Override
  public <T extends @Nullable Object> T inTransaction(Work<T> work) {
    T result = transactions.inTransaction(work);
    committed.run();
    return result;
  }
}
