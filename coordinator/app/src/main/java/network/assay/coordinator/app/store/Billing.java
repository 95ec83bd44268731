package network.assay.coordinator.app.store;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/** Whether an order that is paid by the second still costs money. */
public final class Billing {
  private Billing() {}

  public static void endByWallet(Transaction tx, Jobs.Job job) {
    tx.sql("UPDATE jobs SET ended_by_wallet=true WHERE order_hash=?", job.orderHash()).update();
    if (job.isMeteredWith(ContainerFeature.RENTAL)) {
      group(job.order().consumer(), JobSpec.parse(job.spec()))
          .ifPresent(group ->
              tx.sql("UPDATE jobs SET ended_group=? WHERE order_hash=?", group, job.orderHash())
                  .update());
    }
  }

  /** Identifies the cluster, or the start of a service, that a machine belongs to. */
  public static Optional<Bytes32> group(Address consumer, JobSpec spec) {
    return spec.container()
        .filter(job -> job.has(ContainerFeature.HTTP_SERVICE) || job.has(ContainerFeature.CLUSTER))
        .map(job -> Keccak.hashUtf8(consumer.hex() + "/" + groupName(job)));
  }

  private static String groupName(ContainerJob job) {
    return job.has(ContainerFeature.CLUSTER)
        ? ClusterTerms.of(job.env()).authority()
        : ServiceTerms.of(job.env()).name()
            + " "
            + job.env().getOrDefault(ServiceTerms.START_VARIABLE, "");
  }

  public static boolean isGroupEnded(Transaction tx, Bytes32 group) {
    return tx.sql("SELECT 1 FROM jobs WHERE ended_group=? LIMIT 1", group)
        .query((_, _) -> true)
        .optional()
        .isPresent();
  }

  /** Whether it is paid only by signatures that are no longer relayed. */
  public static boolean isCapped(Transaction tx, Jobs.Job job) {
    return job.isMetered()
        && job.spec().length > 0
        && isEndedByWallet(tx, job.orderHash())
        && (job.isMeteredWith(ContainerFeature.VOUCHERS)
            || JobSpec.parse(job.spec()).needsAcceptance())
        && Acceptances.find(tx, job.jobId()).isEmpty();
  }

  /** Whether it can no longer be accepted, and so costs nothing. */
  public static boolean isAbandoned(Transaction tx, Jobs.Job job) {
    return isCapped(tx, job) && !job.isMeteredWith(ContainerFeature.VOUCHERS);
  }

  /** Bounds a job's run time by its device's last report, or else by the delivery of its result. */
  public static long runMaxS(Transaction tx, Jobs.Job job, long jobId) {
    if (job.isMeteredWith(ContainerFeature.VOUCHERS)) {
      return JobVouchers.runS(tx, jobId) + 1; // The device reports once a second.
    }
    return tx.sql("SELECT received_at_ms FROM results WHERE job_id=?", jobId)
        .query((row, _) -> Math.ceilDiv(row.getLong(1) - job.createdAtMs(), 1_000))
        .optional()
        .orElse(Long.MAX_VALUE);
  }

  public static boolean isEndedByWallet(Transaction tx, Bytes32 orderHash) {
    return tx.sql("SELECT ended_by_wallet FROM jobs WHERE order_hash=?", orderHash)
        .query((row, _) -> row.getBoolean(1))
        .optional()
        .orElse(false);
  }

  /** Whether its cost can still grow with time. That includes an attempt that is about to open. */
  public static boolean continues(Transaction tx, Jobs.Job job, Jobs.Attempt attempt) {
    boolean isOpen =
        switch (attempt.state()) {
          case NONE, RUNNING, CHECKPOINTED -> !attempt.settled();
          default -> false;
        };
    if (!job.isMetered() || !isOpen || isCapped(tx, job)) {
      return false;
    }
    return Rentals.find(tx, attempt.jobId())
        .map(rental -> !rental.stopped() && !rental.isGone() && !rental.superseded())
        .orElseGet(() -> !Results.has(tx, attempt.jobId()));
  }
}
