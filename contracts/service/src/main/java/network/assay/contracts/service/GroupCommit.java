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
 * Commits together what comes at the same time: while one transaction is flushed, the next ones
 * gather. Who runs something returns when it is durable. Where one of several fails, each is tried
 * alone, so that nobody suffers for another's.
 *
 * @param <T> what is written
 * @param <R> what came of it
 */
public final class GroupCommit<T, R> {
  private record Waiting<T, R>(T what, CompletableFuture<R> done) {}

  private final int togetherMax;
  private final Function<List<T>, List<R>> write;
  private final Queue<Waiting<T, R>> waiting = new ArrayDeque<>();

  /** Whether somebody writes, and will see what waits by then; guarded by {@link #waiting}. */
  private boolean writing;

  /**
   * @param write one transaction: durable when it returns one answer for each, in their order
   */
  public GroupCommit(int togetherMax, Function<List<T>, List<R>> write) {
    this.togetherMax = togetherMax;
    this.write = write;
  }

  /** Durable when this returns; throws what the writing threw. */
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

  /** Who came first writes; what gathered meanwhile is another thread's: he has his answer. */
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
    } catch (RuntimeException | Error e) { // else those who wait would do so for ever
      if (batch.size() == 1 || isOutage(e)) {
        batch.forEach(each -> each.done.completeExceptionally(e));
      } else {
        batch.forEach(each -> together(List.of(each)));
      }
    }
  }

  /** Without a connection, each single retry would only wait for the pool's timeout again. */
  private static boolean isOutage(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(10)
        .anyMatch(SQLTransientConnectionException.class::isInstance);
  }
}
