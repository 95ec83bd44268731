package network.assay.contracts.client.send;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;

/**
 * How one key's transactions are sent.
 *
 * @param priorityFeePerGas wei to the block's producer on the first attempt, or the cap on that
 * @param maxFeePerGasCap wei; never offered more, base fee included
 * @param gasMarginPercent added to the estimate
 * @param confirmations blocks, the transaction's own included, before an outcome is told; at least
 *     1
 * @param finalityBlocks blocks after which a transaction is no longer watched for reorganisations;
 *     at least confirmations
 * @param bumpAfter time without inclusion before the fee is raised
 * @param pollInterval pause between two looks at a chain without regular blocks
 * @param inFlightMax transactions sent and not yet mined, at most; the rest waits in the journal
 * @param tipFollowsChain whether to offer less than priorityFeePerGas if the chain asks for less
 */
public record SenderConfig(
    BigInteger priorityFeePerGas,
    BigInteger maxFeePerGasCap,
    int gasMarginPercent,
    int confirmations,
    int finalityBlocks,
    Duration bumpAfter,
    Duration pollInterval,
    int inFlightMax,
    boolean tipFollowsChain) {
  private static final String TIP_CAP_VARIABLE = "ASSAY_TIP_MAX_GWEI";

  /** As many as Besu's pool keeps of one sender. The sender stops earlier if a pool is full. */
  private static final int IN_FLIGHT_MAX = 200;

  private static final int PRICE_MAX_GWEI = 500;
  private static final BigInteger GWEI = BigInteger.TEN.pow(9);

  public SenderConfig {
    want(priorityFeePerGas.signum() >= 0, "priorityFeePerGas of at least 0", priorityFeePerGas);
    want(
        maxFeePerGasCap.compareTo(priorityFeePerGas) >= 0,
        "maxFeePerGasCap of at least the priority fee",
        maxFeePerGasCap);
    want(
        gasMarginPercent >= 0 && gasMarginPercent <= 100,
        "gasMarginPercent from 0 to 100",
        gasMarginPercent);
    want(confirmations >= 1, "confirmations of at least 1", confirmations);
    want(
        finalityBlocks >= confirmations,
        "finalityBlocks of at least confirmations",
        finalityBlocks);
    want(bumpAfter.toMillis() > 0, "bumpAfter above 0", bumpAfter);
    want(pollInterval.toMillis() > 0, "pollInterval above 0", pollInterval);
    want(
        inFlightMax >= 1 && inFlightMax <= IN_FLIGHT_MAX,
        "inFlightMax from 1 to " + IN_FLIGHT_MAX,
        inFlightMax);
  }

  /** A configuration with a fixed tip. */
  public SenderConfig(
      BigInteger priorityFeePerGas,
      BigInteger maxFeePerGasCap,
      int gasMarginPercent,
      int confirmations,
      int finalityBlocks,
      Duration bumpAfter,
      Duration pollInterval,
      int inFlightMax) {
    this(
        priorityFeePerGas,
        maxFeePerGasCap,
        gasMarginPercent,
        confirmations,
        finalityBlocks,
        bumpAfter,
        pollInterval,
        inFlightMax,
        false);
  }

  /**
   * The chain's tip up to {@code ASSAY_TIP_MAX_GWEI} (default 1), 500 gwei cap, 20 % gas margin, 1
   * confirmation, final after 12 blocks, a raise every 30 s, a look every 200 ms.
   */
  public static SenderConfig standard() {
    return new SenderConfig(
        tipCap(System.getenv().getOrDefault(TIP_CAP_VARIABLE, "")),
        GWEI.multiply(BigInteger.valueOf(PRICE_MAX_GWEI)),
        20,
        1,
        12,
        Duration.ofSeconds(30),
        Duration.ofMillis(200),
        IN_FLIGHT_MAX,
        true);
  }

  static BigInteger tipCap(String gwei) {
    String text = gwei.isBlank() ? "1" : gwei.strip();
    if (!text.matches("\\d{1,3}(\\.\\d{1,9})?") || Double.parseDouble(text) > PRICE_MAX_GWEI) {
      throw new IllegalArgumentException(
          "%s must be a number of gwei from 0 to %d, such as 0.05, but is \"%s\"."
              .formatted(TIP_CAP_VARIABLE, PRICE_MAX_GWEI, text));
    }
    return new BigDecimal(text).multiply(new BigDecimal(GWEI)).toBigIntegerExact();
  }

  private static void want(boolean holds, String wanted, Object got) {
    if (!holds) {
      throw new IllegalArgumentException("expected " + wanted + ", got " + got);
    }
  }
}
