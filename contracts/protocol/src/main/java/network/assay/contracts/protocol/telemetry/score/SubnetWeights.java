package network.assay.contracts.protocol.telemetry.score;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.internal.Medians;

/**
 * Weighs the devices of one class and subnet, so that more keys on a link earn no more than one.
 */
final class SubnetWeights {
  private final DeviceClass deviceClass;
  private final Map<Long, Integer> holders = new HashMap<>();
  private final long claimed;
  private final long available;

  SubnetWeights(DeviceClass deviceClass, List<Measurement> members, Medians medians) {
    this.deviceClass = deviceClass;
    members.forEach(member -> member.files().forEach(file -> holders.merge(file, 1, Integer::sum)));
    this.claimed = members.stream().mapToLong(this::claim).sum();
    // Keys that each serve only some of the oracles have medians that add up to more than the link.
    List<Address> devices = members.stream().map(Measurement::device).toList();
    this.available =
        deviceClass
            .rewardField()
            .map(field ->
                Math.min(Measurement.RATE_MAX_KBIT, medians.ofSum(devices, field.quantity())))
            .orElse(MeasuredScore.SUBNET_WEIGHT);
  }

  /**
   * A device that shows the oracles different subnets could escape the sharing, and gets nothing.
   */
  MeasuredScore score(Measurement member) {
    if (member.subnet() == 0) {
      return unrewarded(member, deviceClass.name());
    }
    long weight = claimed <= available ? claim(member) : claim(member) * available / claimed;
    List<Long> fileWeights =
        member.files().stream()
            .map(file -> MeasuredScore.SUBNET_WEIGHT / holders.getOrDefault(file, 1))
            .toList();
    return new MeasuredScore(member, deviceClass.name(), weight, fileWeights);
  }

  static MeasuredScore unrewarded(Measurement median, String className) {
    return new MeasuredScore(median, className, 0, Collections.nCopies(median.files().size(), 0L));
  }

  /** Anyone can invent a file, so storage earns only from each file's own sponsor. */
  private long claim(Measurement member) {
    long flat =
        deviceClass.measures(MeasuredField.Quantity.FILES) ? 0 : MeasuredScore.SUBNET_WEIGHT;
    return deviceClass.rewardField().map(field -> member.value(field.quantity())).orElse(flat);
  }
}
