package network.assay.contracts.client.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transactions of virtual threads on a dedicated platform thread.
 *
 * <p>The store's lock is granted in order of arrival. A virtual thread whose turn has come may
 * still wait for a CPU behind thousands of others, and would delay all later callers. A virtual
 * thread would also pin its carrier thread during an fsync.
 */
public final class StoreThread implements AutoCloseable {
  private final String store;
  private final ExecutorService thread;

  public StoreThread(String store) {
    this.store = store;
    this.thread =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon(true).name("assay-store-" + store).factory());
  }

  /**
   * Runs the transaction on the store's thread if the caller is a virtual thread, and otherwise on
   * the caller's thread. Exceptions propagate to the caller.
   *
   * @throws StoreException if a virtual thread calls this after {@link #close}
   */
  public <T extends @Nullable Object> T run(Supplier<T> transaction) {
    if (!Thread.currentThread().isVirtual()) {
      return transaction.get();
    }
    try {
      return CompletableFuture.supplyAsync(transaction, thread).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    } catch (RejectedExecutionException e) {
      throw new StoreException("the store " + store + " is closed", e);
    }
  }

  /** Stops accepting work, without waiting for pending transactions. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
