package network.assay.coordinator.app.follower;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.FundedOrders;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Results;
import network.assay.coordinator.app.store.Transaction;

/**
 * Updates the stored job attempts from chain events. The updates share a database transaction with
 * the chain follower's record of the last processed block.
 */
public final class JobProjection {

  /** Receives the jobs and devices that a block or a rollback has changed. */
  @FunctionalInterface
  public interface Changed {
    void changed(Set<Long> jobs, Set<Address> devices);
  }

  private static final Set<String> BEGINNINGS = Set.of("JobFunded", "JobOpened", "RateJobOpened");

  private final Changed changed;
  private final Optional<OrderRecovery> rebuilder;

  public JobProjection(Changed changed) {
    this(changed, Optional.empty());
  }

  public JobProjection(Changed changed, Optional<OrderRecovery> rebuilder) {
    this.changed = changed;
    this.rebuilder = rebuilder;
  }

  /**
   * Applies one block's job events in order. Events of unknown jobs are stored only if their order
   * may still be submitted to this coordinator.
   */
  public void onBlock(List<JobEvent> events, long atS, Transaction tx) {
    if (events.isEmpty()) {
      return;
    }
    Set<Long> named = events.stream().map(JobEvent::jobId).collect(Collectors.toSet());
    FundedOrders.lock(tx);
    Set<Long> ours = new HashSet<>(Jobs.known(tx, named));
    for (JobEvent event : events) {
      boolean begins = BEGINNINGS.contains(event.name());
      if (begins && !ours.contains(event.jobId()) && adopt(event, events, atS, tx)) {
        ours.add(event.jobId());
      }
    }
    ChainEvents.append(
        tx, events.stream().filter(event -> ours.contains(event.jobId())).toList(), atS);
    FundedOrders.keep(
        tx, events.stream().filter(event -> !ours.contains(event.jobId())).toList(), atS);
    notifyChanges(ours, tx);
  }

  /**
   * Stores an unknown job if it is a retry of a known order, or if {@code OrderRecovery} can
   * restore its order. Returns whether the job was stored.
   */
  private boolean adopt(JobEvent event, List<JobEvent> all, long atS, Transaction tx) {
    Bytes32 orderHash = Bytes32.fromHex(event.value("orderHash"));
    if (Jobs.find(tx, orderHash).isPresent()) {
      if (event.name().equals("JobFunded")) {
        Jobs.insertAttempt(tx, orderHash, Integer.parseInt(event.value("attempt")));
      }
      return event.name().equals("JobFunded");
    }
    return rebuilder.isPresent() && rebuilder.get().adopt(event, all, atS, tx);
  }

  /** Undoes the events above {@code toBlock} after a chain reorganisation. */
  public void onRollback(long toBlock, Transaction tx) {
    Set<Long> jobs = new HashSet<>(ChainEvents.dropAbove(tx, toBlock));
    for (long job : jobs) {
      Results.dropReceipt(tx, job);
    }
    notifyChanges(jobs, tx);
  }

  private void notifyChanges(Set<Long> jobs, Transaction tx) {
    if (jobs.isEmpty()) {
      return;
    }
    changed.changed(Set.copyOf(jobs), Jobs.devices(tx, jobs));
  }
}
