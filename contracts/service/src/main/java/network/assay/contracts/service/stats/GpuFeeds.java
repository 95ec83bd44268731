package network.assay.contracts.service.stats;

import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.reports.NetworkFeeds;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;

/** The four feeds about GPUs, from one hour's scores and sales. Every division rounds down. */
final class GpuFeeds {
  private static final long MILLION = 1_000_000;
  private static final int PRICE_PROVIDERS_MIN = 5;

  private GpuFeeds() {}

  /** Whether this is a GPU-hour. Signed readings alone do not show that a GPU exists. */
  static boolean counts(DeviceScore score, Collection<DeviceClass> classes) {
    return classes.stream()
            .anyMatch(each -> each.compute() && each.name().equals(score.className()))
        && score.active()
        && score.grade() != HourGrade.SIGNED;
  }

  /** Feed values by name. A ratio without a denominator is left out. */
  static Map<String, Long> of(
      Collection<DeviceScore> scores,
      Collection<DeviceClass> classes,
      Map<Address, DeviceSales> sales,
      long hourS) {
    List<DeviceScore> gpus = scores.stream().filter(score -> counts(score, classes)).toList();
    Map<Address, DeviceSales> byProvider = new HashMap<>();
    for (DeviceScore gpu : gpus) {
      DeviceSales sold = sales.getOrDefault(gpu.device(), DeviceSales.NONE);
      byProvider.merge(gpu.provider(), sold, DeviceSales::plus);
    }
    long soldS = byProvider.values().stream().mapToLong(DeviceSales::soldS).sum();
    long soldMicros = soldS * MILLION / hourS;
    Map<String, Long> feeds = new HashMap<>();
    feeds.put(NetworkFeeds.GPU_HOURS_SOLD, soldMicros);
    feeds.put(NetworkFeeds.ACTIVE_DEVICE_HOURS, (long) gpus.size());
    if (!gpus.isEmpty()) {
      feeds.put(NetworkFeeds.UTILISATION, soldMicros / gpus.size());
    }
    medianPrice(byProvider.values(), hourS)
        .ifPresent(price -> feeds.put(NetworkFeeds.MEDIAN_PRICE, price));
    return feeds;
  }

  /** Each provider has one vote, its mean price. Of two middle votes the lower counts. */
  private static Optional<Long> medianPrice(Collection<DeviceSales> providers, long hourS) {
    List<BigInteger> prices =
        providers.stream()
            .filter(sold -> sold.paidS() > 0)
            .map(sold ->
                sold.paid()
                    .multiply(BigInteger.valueOf(hourS))
                    .divide(BigInteger.valueOf(sold.paidS())))
            .sorted()
            .toList();
    return prices.size() < PRICE_PROVIDERS_MIN
        ? Optional.empty()
        : Optional.of(prices.get((prices.size() - 1) / 2))
            .filter(price -> price.bitLength() < Long.SIZE)
            .map(BigInteger::longValueExact);
  }
}
