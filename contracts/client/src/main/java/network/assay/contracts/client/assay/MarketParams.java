package network.assay.contracts.client.assay;

import java.math.BigInteger;
import network.assay.contracts.bindings.abi.Structs;

/**
 * The JobMarket's parameters, fixed at deployment (see IJobMarket.Params). Names ending in Bps are
 * basis points (1/10,000), and names ending in S are seconds.
 *
 * @param compensationCap token base units
 * @param liabilityWindowS how long FRAUD is still accepted after a failure or a missed deadline; 0
 *     on a deployment that has no liability window
 */
public record MarketParams(
    long lockBps,
    long slashBps,
    long penaltyBps,
    int feeBps,
    long challengeWindowS,
    long challengeWindowMaxS,
    BigInteger challengeValue,
    long bucketS,
    long reportExtensionS,
    long retryGraceS,
    long windowMinS,
    long windowMaxS,
    long orderWindowMaxS,
    int attemptsMaxMax,
    BigInteger compensationCap,
    long liabilityWindowS) {
  /** The shortest safe deadline: 25 blocks of 12 s, for confirmations, work, report and retry. */
  private static final long SAFE_WINDOW_S = 300;

  private static final long DEVELOPMENT_CHAIN_ID = 31_337;
  private static final long LIABILITY_WINDOW_MIN_S = 120;

  public MarketParams(
      long lockBps,
      long slashBps,
      long penaltyBps,
      int feeBps,
      long challengeWindowS,
      long challengeWindowMaxS,
      BigInteger challengeValue,
      long bucketS,
      long reportExtensionS,
      long retryGraceS,
      long windowMinS,
      long windowMaxS,
      long orderWindowMaxS,
      int attemptsMaxMax,
      BigInteger compensationCap) {
    this(
        lockBps,
        slashBps,
        penaltyBps,
        feeBps,
        challengeWindowS,
        challengeWindowMaxS,
        challengeValue,
        bucketS,
        reportExtensionS,
        retryGraceS,
        windowMinS,
        windowMaxS,
        orderWindowMaxS,
        attemptsMaxMax,
        compensationCap,
        defaultLiabilityWindowS(reportExtensionS));
  }

  /** Returns the shortest safe duration of a job phase in seconds, or 0 on a development chain. */
  public static long safeWindowS(long chainId) {
    return chainId == DEVELOPMENT_CHAIN_ID ? 0 : SAFE_WINDOW_S;
  }

  /**
   * Returns the default time in which a refunded job can still get the verdict FRAUD: twice {@code
   * reportExtensionS}, and at least two minutes.
   */
  public static long defaultLiabilityWindowS(long reportExtensionS) {
    return Math.max(LIABILITY_WINDOW_MIN_S, 2 * reportExtensionS);
  }

  /** Returns parameters for development chains, with windows as short as a few seconds. */
  public static MarketParams development() {
    return new MarketParams(
        20_000,
        30_000,
        1_000,
        0,
        4,
        4,
        new BigInteger("100000000"),
        4,
        30,
        10,
        1,
        3_600,
        3_600,
        5,
        new BigInteger("100000000"));
  }

  /** Returns a copy whose challenge window has the given length at any price. */
  public MarketParams challengedFor(long seconds) {
    return new MarketParams(
        lockBps,
        slashBps,
        penaltyBps,
        feeBps,
        seconds,
        seconds,
        challengeValue,
        Math.max(bucketS, seconds),
        reportExtensionS,
        retryGraceS,
        windowMinS,
        windowMaxS,
        orderWindowMaxS,
        attemptsMaxMax,
        compensationCap,
        liabilityWindowS);
  }

  public MarketParams liableFor(long seconds) {
    return with(windowMinS, windowMaxS, seconds);
  }

  public MarketParams withWindows(long minS, long maxS) {
    return with(minS, maxS, liabilityWindowS);
  }

  private MarketParams with(long minS, long maxS, long liabilityS) {
    return new MarketParams(
        lockBps,
        slashBps,
        penaltyBps,
        feeBps,
        challengeWindowS,
        challengeWindowMaxS,
        challengeValue,
        bucketS,
        reportExtensionS,
        retryGraceS,
        minS,
        maxS,
        orderWindowMaxS,
        attemptsMaxMax,
        compensationCap,
        liabilityS);
  }

  public static MarketParams testnet() {
    return new MarketParams(
        20_000,
        30_000,
        1_000,
        100,
        3_600,
        14_400,
        new BigInteger("100000000"),
        14_400,
        3_600,
        600,
        300,
        604_800,
        604_800,
        5,
        new BigInteger("100000000"));
  }

  /**
   * Returns how long a committee must stay available after it is replaced, in seconds. This is the
   * time from the last Accept of its epoch until that job can no longer be reported.
   */
  public long overlapS() {
    return 2 * windowMaxS + reportExtensionS + liabilityWindowS + 1;
  }

  /** The longest time from a job's assignment to its finality, not counting a dispute. */
  public long longestJobS() {
    return 3 * windowMaxS + reportExtensionS + liabilityWindowS + 2 * bucketS;
  }

  static MarketParams of(Structs.JobBookParams p, long liabilityWindowS) {
    return new MarketParams(
        p.lockBps(),
        p.slashBps(),
        p.penaltyBps(),
        p.feeBps(),
        p.challengeWindowS(),
        p.challengeWindowMaxS(),
        p.challengeValue(),
        p.bucketS(),
        p.reportExtensionS(),
        p.retryGraceS(),
        p.windowMinS(),
        p.windowMaxS(),
        p.orderWindowMaxS(),
        p.attemptsMaxMax(),
        p.compensationCap(),
        liabilityWindowS);
  }
}
