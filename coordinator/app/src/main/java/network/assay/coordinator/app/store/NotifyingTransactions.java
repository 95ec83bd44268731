package network.assay.coordinator.app.store;

import network.assay.contracts.client.store.Transactions;
import org.jspecify.annotations.Nullable;

/** Wraps transactions so that the callback {@code committed} runs after each commit. */
public record NotifyingTransactions(Transactions transactions, Runnable committed)
    implements Transactions {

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
