package network.assay.contracts.service.stats;

import static network.assay.contracts.client.reports.NetworkFeeds.ACTIVE_DEVICE_HOURS;
import static network.assay.contracts.client.reports.NetworkFeeds.GPU_HOURS_SOLD;
import static network.assay.contracts.client.reports.NetworkFeeds.MEDIAN_PRICE;
import static network.assay.contracts.client.reports.NetworkFeeds.UTILISATION;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import org.junit.jupiter.api.Test;

class GpuFeedsTest {
  private static final List<DeviceClass> CLASSES =
      Stream.of("gpu", "weather").map(name -> DeviceClasses.builtIn(name).orElseThrow()).toList();

  private final List<DeviceScore> scores = new ArrayList<>();
  private final Map<Address, DeviceSales> sales = new HashMap<>();

  private static Address address(int number) {
    return Address.fromHex("0x%040x".formatted(number));
  }

  /** Adds a device that sold half of the hour for this amount. */
  private void add(int provider, String className, HourGrade grade, int quality, long paid) {
    Address device = address(1_000 + scores.size());
    scores.add(
        new DeviceScore(
            device,
            address(provider),
            className,
            Bytes32.ZERO,
            grade,
            quality,
            true,
            12,
            0,
            -1,
            new TreeMap<>(),
            List.of(),
            List.of()));
    sales.put(device, new DeviceSales(1_800, BigInteger.valueOf(paid), 1_800));
  }

  private Map<String, Long> feeds() {
    return GpuFeeds.of(scores, CLASSES, sales, 3_600);
  }

  @Test
  void signedInactiveAndOtherDevicesAreNoGpuHours() {
    add(1, "gpu", HourGrade.SIGNED, 1_000, 100);
    add(2, "gpu", HourGrade.ATTESTED, 669, 100);
    add(3, "weather", HourGrade.ATTESTED, 1_000, 100);
    assertThat(feeds()).isEqualTo(Map.of(GPU_HOURS_SOLD, 0L, ACTIVE_DEVICE_HOURS, 0L));
  }

  @Test
  void utilisationIsSoldHoursOverActiveHours() {
    add(1, "gpu", HourGrade.CONFIRMED, 670, 100);
    sales.clear();
    add(2, "gpu", HourGrade.ATTESTED, 1_000, 100);
    assertThat(feeds())
        .isEqualTo(
            Map.of(GPU_HOURS_SOLD, 500_000L, ACTIVE_DEVICE_HOURS, 2L, UTILISATION, 250_000L));
  }

  @Test
  void aProviderHasOneVoteOnThePriceHoweverManyDevicesItHas() {
    for (int device = 0; device < 20; device++) {
      add(1, "gpu", HourGrade.CONFIRMED, 1_000, 9_000_000);
    }
    for (int provider = 2; provider <= 4; provider++) {
      add(provider, "gpu", HourGrade.CONFIRMED, 1_000, provider * 100L);
    }
    assertThat(feeds()).doesNotContainKey(MEDIAN_PRICE);
    add(5, "gpu", HourGrade.CONFIRMED, 1_000, 500);
    assertThat(feeds()).containsEntry(MEDIAN_PRICE, 800L);
  }
}
