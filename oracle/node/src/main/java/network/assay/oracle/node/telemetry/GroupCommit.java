package network.assay.oracle.node.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import network.assay.oracle.node.read.ReadProblem;
import network.assay.oracle.node.telemetry.TelemetryStore.Checked;
import network.assay.oracle.node.telemetry.TelemetryStore.Outcome;

/**
 * Lets concurrent requests share one sync to disk. The writer takes all batches that queued up
 * during its last commit, so a lone batch never waits for others.
 */
final class GroupCommit implements AutoCloseable {
  private static final int QUEUE_MAX = 1_024;

  private record Pending(Checked batch, CompletableFuture<Outcome> outcome) {}

  private final TelemetryStore store;
  private final BlockingQueue<Pending> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("assay-telemetry-writer").factory());

  GroupCommit(TelemetryStore store) {
    this.store = store;
  }

  /** Returns once the batch is on disk or refused. */
  Outcome write(Checked batch) {
    Pending pending = new Pending(batch, new CompletableFuture<>());
    if (writer.isShutdown() || !queue.offer(pending)) {
      throw new ReadProblem(503, "BUSY", "This oracle cannot store a batch now. Retry.");
    }
    writer.execute(this::commit);
    try {
      return pending.outcome().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private void commit() {
    List<Pending> group = new ArrayList<>();
    if (queue.drainTo(group) == 0) {
      return;
    }
    try {
      List<Outcome> outcomes = store.accept(group.stream().map(Pending::batch).toList());
      for (int i = 0; i < group.size(); i++) {
        group.get(i).outcome().complete(outcomes.get(i));
      }
    } catch (RuntimeException | Error e) {
      group.forEach(pending -> pending.outcome().completeExceptionally(e));
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
