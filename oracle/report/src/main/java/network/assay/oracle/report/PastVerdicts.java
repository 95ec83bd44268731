package network.assay.oracle.report;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.VerdictCode;

/**
 * Looks up an epoch's decided jobs in this node's store. The state machine caches only recent ones.
 * Called synchronously; decisions made by the current input need not be stored yet.
 */
@FunctionalInterface
public interface PastVerdicts {
  /**
   * A job's last decided verdict.
   *
   * @param seq the height of the decision
   * @param checkpointPaid the cumulative payment of a CHECKPOINT; empty if the verdict is final
   */
  record Last(long seq, Optional<BigInteger> checkpointPaid) {
    public static Last of(long seq, PackedVerdict verdict) {
      return new Last(seq, paidSoFar(verdict));
    }

    static Optional<BigInteger> paidSoFar(PackedVerdict verdict) {
      return verdict.code() == VerdictCode.CHECKPOINT
          ? Optional.of(verdict.cumulativePaid())
          : Optional.empty();
    }
  }

  /** Returns the job's last verdict, or empty if none was decided in this epoch. */
  Optional<Last> of(long jobId);
}
