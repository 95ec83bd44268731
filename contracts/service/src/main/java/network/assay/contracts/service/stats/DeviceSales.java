package network.assay.contracts.service.stats;

import java.math.BigInteger;

/**
 * What one device sold in a span of time.
 *
 * @param soldS the seconds of the span under a job that was paid, or that is still running on
 *     escrowed funds. Concurrent jobs count once, so this never exceeds the span.
 * @param paid the price of {@code paidS}, in token base units
 * @param paidS the seconds whose price is known: the span's part of each metered job, and the whole
 *     of each fixed-price job that was paid in the span
 */
public record DeviceSales(long soldS, BigInteger paid, long paidS) {
  public static final DeviceSales NONE = new DeviceSales(0, BigInteger.ZERO, 0);

  DeviceSales plus(DeviceSales other) {
    return new DeviceSales(soldS + other.soldS, paid.add(other.paid), paidS + other.paidS);
  }
}
