package network.assay.oracle.node.inference.engines;

import static network.assay.oracle.node.inference.AuditCommittee.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class WorkerPoolTest {
  private volatile Instant now = Instant.EPOCH;
  private final WorkerPool pool = new WorkerPool(1, () -> now);

  private static void startAndAwait(Runnable task, Thread.State state) {
    Thread thread = Thread.ofPlatform().daemon().start(task);
    await("the thread's wait").until(() -> thread.getState() == state || !thread.isAlive());
  }

  @Test
  void auditsThatWaitedForAQuestionGetAsMuchTimeBeforeTheNext() throws Exception {
    WorkerPool.Lease question = pool.reserve(_ -> true);
    FutureTask<WorkerPool.Lease> audit = new FutureTask<>(() -> pool.take(_ -> true));
    startAndAwait(audit, Thread.State.WAITING);
    now = Instant.ofEpochSecond(20);
    pool.endReservation(question);
    pool.release(audit.get());

    FutureTask<WorkerPool.Lease> next = new FutureTask<>(() -> pool.reserve(_ -> true));
    startAndAwait(next, Thread.State.TIMED_WAITING);
    assertThat(next.isDone()).isFalse();
    WorkerPool.Lease secondAudit = pool.take(_ -> true);
    now = Instant.ofEpochSecond(40);
    pool.release(secondAudit);
    assertThat(next.get().since()).isEqualTo(Instant.ofEpochSecond(40));
  }
}
