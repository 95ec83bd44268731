package network.assay.oracle.node.inference.engines;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Shares numbered workers between audits and questions, in order of arrival. Thread-safe. */
final class WorkerPool {
  /** A question has only minutes, so it leaves a worker to audits for no longer than this. */
  private static final Duration AUDITS_TURN_MAX = Duration.ofSeconds(60);

  /** Audits that follow each other this closely count as a backlog. */
  private static final Duration AUDITS_GAP = Duration.ofMillis(500);

  private static final Duration POLL = Duration.ofMillis(50);

  private final int count;
  private final InstantSource clock;
  private final Semaphore turns;

  /** The worker that finished last is taken first, because its model is still loaded. */
  private final Deque<Integer> idle = new ArrayDeque<>();

  private volatile Instant auditsTurnEnds = Instant.MIN;
  private volatile Instant nextAuditExpectedBy = Instant.MIN;

  /** A worker that is in use. */
  record Lease(int worker, Instant since) {}

  WorkerPool(int count, InstantSource clock) {
    this.count = count;
    this.clock = clock;
    this.turns = new Semaphore(count, true);
    IntStream.range(0, count).forEach(idle::add);
  }

  Lease take(Predicate<Integer> preferred) throws InterruptedException {
    turns.acquire();
    synchronized (idle) {
      Integer worker = idle.stream().filter(preferred).findFirst().orElseGet(idle::getFirst);
      idle.remove(worker);
      return new Lease(worker, clock.instant());
    }
  }

  void release(Lease lease) {
    nextAuditExpectedBy = clock.instant().plus(AUDITS_GAP);
    synchronized (idle) {
      idle.addFirst(lease.worker());
    }
    turns.release();
  }

  /** Takes a worker for a question, once audits have made up for their wait behind the last one. */
  Lease reserve(Predicate<Integer> preferred) throws InterruptedException {
    while (clock.instant().isBefore(auditsTurnEnds) && isAuditing()) {
      Thread.sleep(POLL);
    }
    return take(preferred);
  }

  private boolean isAuditing() {
    return turns.availablePermits() == 0 || clock.instant().isBefore(nextAuditExpectedBy);
  }

  /** Otherwise a stream of questions would let only one audit pass between two of them. */
  void endReservation(Lease lease) {
    if (turns.hasQueuedThreads()) {
      Instant now = clock.instant();
      long lostMs = Duration.between(lease.since(), now).toMillis() / count;
      auditsTurnEnds = now.plusMillis(Math.min(lostMs, AUDITS_TURN_MAX.toMillis()));
    }
    release(lease);
  }
}
