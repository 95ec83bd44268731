package network.assay.oracle.verify;

import java.math.BigInteger;

/**
 * The on-chain state of a job that is paid by the second (decision 0013).
 *
 * @param runUntil the chain time in seconds at which funding runs out or a stop takes effect
 * @param paid the base units that vouchers have paid so far, which no verdict can take back
 */
public record Metering(long runUntil, BigInteger paid) {
  private static final long MS = 1_000;

  /**
   * Returns the provider's total pay. It covers the whole seconds that the device reported, up to
   * {@code runUntil}, and is never less than what vouchers have already paid.
   *
   * @param price the price per second
   * @param wallMs the untrusted run time that the device signed
   */
  public BigInteger cumulativePaid(BigInteger price, long acceptedAt, long wallMs) {
    long seconds = Math.clamp(wallMs / MS, 0, Math.max(0, runUntil - acceptedAt));
    return price.multiply(BigInteger.valueOf(seconds)).max(paid);
  }

  /**
   * Whether the chain time since the Accept is at least the reported run time. Oracles check this
   * before they acknowledge a bundle, so a device cannot claim time in advance.
   */
  static boolean hasPassed(long wallMs, long acceptedAt, long nowS) {
    return wallMs >= 0 && wallMs / MS <= nowS - acceptedAt;
  }
}
