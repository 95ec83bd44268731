package network.assay.contracts.service.stats;

import java.util.Optional;
import network.assay.contracts.protocol.Grade;

/** What a paid job's result was checked by. Statistics never add these up as "verified". */
public enum WorkKind {
  /** A TEE's evidence passed the oracles' policy. */
  ATTESTED,
  /** Oracles re-ran a sample, or several providers ran the whole job. */
  RERUN,
  /** Only the consumer approved the result. */
  ACCEPTED,
  /** The order could not be read from the transaction that funded the job. */
  UNKNOWN;

  /**
   * The kind of a paid job.
   *
   * @param verdict 0 if the job was paid by the consumer's vouchers, with no quorum
   */
  public static WorkKind of(Optional<Grade> grade, int verdict) {
    return verdict == 0 ? ACCEPTED : grade.map(WorkKind::of).orElse(UNKNOWN);
  }

  private static WorkKind of(Grade grade) {
    return switch (grade) {
      case ATTESTED -> ATTESTED;
      case PROVED, SAMPLED, REPLICATED -> RERUN;
      case ACCEPTED -> ACCEPTED;
    };
  }
}
