package network.assay.contracts.service.stats;

import java.math.BigInteger;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;

/**
 * What cleared inference windows sold.
 *
 * @param busyS device time, derived from the requests' times and tokens
 * @param paid by consumers after refunds, without audit fees, in token base units
 */
public record InferenceSales(
    long windows, long inputTokens, long outputTokens, long busyS, BigInteger paid) {
  public static final InferenceSales NONE = new InferenceSales(0, 0, 0, 0, BigInteger.ZERO);

  /** A window that was refunded in full, or was free, sold nothing. */
  public static InferenceSales of(InferenceMarketAbi.WindowCleared window) {
    return window.pay().signum() == 0
        ? NONE
        : new InferenceSales(
            1, window.inputTokens(), window.outputTokens(), window.busyS(), window.pay());
  }

  public InferenceSales plus(InferenceSales other) {
    return new InferenceSales(
        windows + other.windows,
        inputTokens + other.inputTokens,
        outputTokens + other.outputTokens,
        busyS + other.busyS,
        paid.add(other.paid));
  }
}
