package network.assay.contracts.service;

import java.sql.SQLTransientConnectionException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Batches concurrent writes into one database transaction. Writes that arrive during a commit form
 * the next batch. If a batch fails, its writes are retried one by one, so that one bad write does
 * not fail the others.
 *
 * @param <T> the item to write
 * @param <R> the result of writing one item
 */
public final class GroupCommit<T, R> {
  private record Waiting<T, R>(T what, CompletableFuture<R> done) {}

  private final int togetherMax;
  private final Function<List<T>, List<R>> write;
  private final Queue<Waiting<T, R>> waiting = new ArrayDeque<>();

  /**
   * Whether a thread is committing, and so will handle queued items. Guarded by {@link #waiting}.
   */
  private boolean writing;

  /** Creates a batcher. {@code write} commits a batch and returns one result per item, in order. */
  public GroupCommit(int togetherMax, Function<List<T>, List<R>> write) {
    this.togetherMax = togetherMax;
    this.write = write;
  }

  /** Blocks until the item is durably written. Rethrows the write's exception. */
  public R run(T what) {
    Waiting<T, R> mine = new Waiting<>(what, new CompletableFuture<>());
    boolean first;
    synchronized (waiting) {
      waiting.add(mine);
      first = !writing;
      writing = true;
    }
    if (first) {
      commit();
    }
    try {
      return mine.done.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw e;
    }
  }

  /**
   * Commits one batch. If more items are queued, a new thread commits them, so that the caller can
   * return.
   */
  private void commit() {
    together(next());
    synchronized (waiting) {
      writing = !waiting.isEmpty();
      if (writing) {
        var _ = Thread.startVirtualThread(this::commit);
      }
    }
  }

  private List<Waiting<T, R>> next() {
    List<Waiting<T, R>> batch = new ArrayList<>();
    synchronized (waiting) {
      while (batch.size() < togetherMax && !waiting.isEmpty()) {
        batch.add(waiting.remove());
      }
    }
    return batch;
  }

  private void together(List<Waiting<T, R>> batch) {
    try {
      List<R> results = write.apply(batch.stream().map(Waiting::what).toList());
      for (int i = 0; i < batch.size(); i++) {
        batch.get(i).done.complete(results.get(i));
      }
    } catch (RuntimeException | Error e) { // Catch errors too, or the callers would wait forever.
      if (batch.size() == 1 || isOutage(e)) {
        batch.forEach(each -> each.done.completeExceptionally(e));
      } else {
        batch.forEach(each -> together(List.of(each)));
      }
    }
  }

  /**
   * Whether no database connection was available. Retrying the items one by one would then only
   * wait for the pool's timeout each time.
   */
  private static boolean isOutage(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(10)
        .anyMatch(SQLTransientConnectionException.class::isInstance);
  }
}
