package network.assay.coordinator.app.store;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.match.HardwareAsk;

/**
 * Tracks orders that consumers fund directly on chain. Each block is read only once, so an order's
 * events are stored even before the order is submitted to this coordinator. Spamming this store is
 * not free, because each such order costs its sender a transaction.
 */
public final class FundedOrders {
  /** The advisory lock shared by event storage and order submission: "assayfun" in ASCII. */
  private static final long LOCK = 0x61737361_7966756eL;

  private FundedOrders() {}

  /**
   * Takes the lock until the transaction ends. This serialises order submission and event storage,
   * so that the later one always sees what the earlier one wrote.
   */
  public static void lock(Transaction tx) {
    tx.sql("SELECT pg_advisory_xact_lock(?)", LOCK).query((_, _) -> true).list();
  }

  /**
   * Stores the events of jobs that are funded on chain but whose orders this coordinator has not
   * received. If another coordinator assigns such a job to a device, the job's events are deleted.
   */
  public static void keep(Transaction tx, List<JobEvent> unknownOrders, long atS) {
    if (unknownOrders.isEmpty()) {
      return;
    }
    Set<Long> named = unknownOrders.stream().map(JobEvent::jobId).collect(Collectors.toSet());
    Set<Long> joined =
        unknownOrders.stream()
            .filter(event -> event.name().equals("JobAssigned"))
            .map(JobEvent::jobId)
            .collect(Collectors.toSet());
    Set<Long> kept = new HashSet<>(of(tx, named));
    unknownOrders.stream()
        .filter(event -> event.name().equals("JobFunded"))
        .forEach(event -> kept.add(event.jobId()));
    kept.removeAll(joined);
    ChainEvents.insert(
        tx, unknownOrders.stream().filter(event -> kept.contains(event.jobId())).toList(), atS);
    if (!joined.isEmpty()) {
      tx.sql("DELETE FROM chain_events WHERE job_id=ANY(?)")
          .param(joined.toArray(Long[]::new))
          .update();
    }
  }

  private static List<Long> of(Transaction tx, Set<Long> jobs) {
    return tx.sql("SELECT DISTINCT job_id FROM chain_events WHERE job_id=ANY(?)")
        .param(jobs.toArray(Long[]::new))
        .query((row, _) -> row.getLong(1))
        .list();
  }

  /**
   * Stores an order with its input, and applies the job's already stored chain events.
   *
   * @return false if the order is already stored
   */
  public static boolean take(Transaction tx, Job job, byte[] input, HardwareAsk hardware) {
    lock(tx);
    if (!Jobs.insert(tx, job, input, hardware)) {
      return false;
    }
    ChainEvents.refold(tx, Set.of(job.jobId()));
    return true;
  }
}
