package network.assay.agent.execute;

import network.assay.contracts.protocol.BlockPace;

/**
 * The operator's margins and timeouts. The margins are minimums, which grow on a slow chain.
 *
 * @param acceptMarginS an Accept is not sent later than this before acceptUntil: it must still be
 *     mined
 * @param runMarginS before runUntil, from when on unfinished work is given up and finished work is
 *     posted on chain
 * @param bucketS grain of the settlement's buckets, from the contract
 * @param patienceMs how long to wait for the oracles that are late, once a quorum has answered
 * @param patienceMaxMs how long to wait for a quorum of nonces before working without valid
 *     telemetry
 */
public record Policy(
    long acceptMarginS, long runMarginS, long bucketS, long patienceMs, long patienceMaxMs) {
  private static final int ACCEPT_MARGIN_BLOCKS = 2;

  /** Leaves room for missed slots and for replacing a transaction whose fee was too low. */
  private static final int RUN_MARGIN_BLOCKS = 8;

  private static final int RUN_WINDOW_MIN_BLOCKS = RUN_MARGIN_BLOCKS + 2;
  private static final int REPORT_WINDOW_MIN_BLOCKS = 4;

  public Policy {
    if (acceptMarginS < 0
        || runMarginS < 1
        || bucketS < 1
        || patienceMs < 0
        || patienceMaxMs < patienceMs) {
      throw new IllegalArgumentException(
          "expected acceptMarginS ≥ 0, runMarginS ≥ 1, bucketS ≥ 1 and 0 ≤ patienceMs ≤ patienceMaxMs, got "
              + acceptMarginS
              + ", "
              + runMarginS
              + ", "
              + bucketS
              + ", "
              + patienceMs
              + ", "
              + patienceMaxMs);
    }
  }

  /** How long before acceptUntil the last Accept is sent. */
  public long acceptMarginS(Moment now) {
    return now.pace().marginS(ACCEPT_MARGIN_BLOCKS, acceptMarginS);
  }

  /** How long before runUntil work is given up or its commitment is posted. */
  public long runMarginS(Moment now) {
    return Math.max(runMarginS, now.pace().marginS(RUN_MARGIN_BLOCKS, 0) + now.rpcDelayS());
  }

  /** The shortest run window that is safe on a chain of this pace. */
  public static long runWindowMinS(BlockPace pace) {
    return pace.marginS(RUN_WINDOW_MIN_BLOCKS, 0);
  }

  /** The shortest report window in which a verdict can land on a chain of this pace. */
  public static long reportWindowMinS(BlockPace pace) {
    return pace.marginS(REPORT_WINDOW_MIN_BLOCKS, 0);
  }
}
