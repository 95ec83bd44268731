package network.assay.oracle.verify.opening;

import network.assay.contracts.protocol.BlockPace;
import network.assay.oracle.verify.work.RevealedDraw.Due;

/**
 * How long a provider has to open a sample before its silence is FRAUD. Each sample has its own
 * window, so an oracle that reveals late cannot shorten it. {@link OpeningClock} counts the time.
 *
 * @param windowS the configured window
 * @param minimumS the shortest wait, which also applies when the job's deadline is near
 * @param liabilityWindowS how long the market accepts FRAUD after a job has ended, or 0
 */
public record OpeningWindow(long windowS, long minimumS, long liabilityWindowS) {
  /** Long enough for a provider to restart or to get through a network outage. */
  public static final long DEFAULT_S = 1_800;

  /** One block each to see the chain head, reach consensus, include the report and resend it. */
  private static final int REPORT_BLOCKS = 4;

  private static final long REPORT_MINIMUM_S = 10;

  /** The seconds left for an oracle to submit its verdict in time for the job's deadline. */
  public static long secondsLeft(long deadlineS, long nowS, BlockPace pace) {
    return deadlineS - pace.marginS(REPORT_BLOCKS, REPORT_MINIMUM_S) - nowS;
  }

  /**
   * Whether a consumer's Acceptance is overdue. The opening window does not apply, so a consumer
   * may accept a result until {@code secondsLeft} reaches 0.
   */
  public static Due acceptanceDue(long secondsLeft) {
    return secondsLeft <= 0 ? Due.OVERDUE : Due.PENDING;
  }

  /**
   * The effective opening window. It is capped at half of the liability window, if there is one, to
   * leave time for consensus and the report.
   */
  public long lengthS() {
    long configuredS = Math.max(windowS, minimumS);
    return liabilityWindowS == 0 ? configuredS : Math.min(configuredS, liabilityWindowS / 2);
  }

  /**
   * Whether an unopened sample counts as withheld. A market without a liability window accepts no
   * verdict after the job's deadline. In such a market, the opening window ends before that
   * deadline, provided that {@code minimumS} has passed.
   *
   * @param waitedS the time since the oracle learned this sample's seed, counted only while it knew
   *     2f+1 seeds
   * @param secondsLeft from {@link #secondsLeft}
   */
  public Due due(long waitedS, long secondsLeft) {
    boolean lastChance = liabilityWindowS == 0 && secondsLeft <= 0 && waitedS >= minimumS;
    return waitedS >= lengthS() || lastChance ? Due.OVERDUE : Due.PENDING;
  }

  /**
   * Like {@link #due}, for another oracle's sample. Without a liability window, such a sample is
   * never overdue, because a faulty oracle can hide its sample from an agent of the first release.
   * The provider then only goes unpaid. A cheating provider gains nothing, because in such a market
   * it can call {@code fail} instead.
   */
  public Due peerDue(long waitedS, long secondsLeft) {
    return liabilityWindowS == 0 ? Due.PENDING : due(waitedS, secondsLeft);
  }
}
