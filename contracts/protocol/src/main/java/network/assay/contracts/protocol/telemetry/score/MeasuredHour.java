package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.internal.Medians;

/** Adds the oracles' measurements to the scores of an hour's readings. */
final class MeasuredHour {
  private record Member(Device device, DeviceClass deviceClass, Measurement median) {}

  private record Subnet(DeviceClass deviceClass, long id) {}

  private final Schedule schedule;
  private final long hour;
  private final List<DeviceClass> classes;
  private final Map<Address, Member> members = new HashMap<>();
  private final List<MeasuredScore> scores = new ArrayList<>();

  MeasuredHour(Schedule schedule, long hour, List<DeviceClass> classes) {
    this.schedule = schedule;
    this.hour = hour;
    this.classes = classes.stream().filter(DeviceClass::isMeasured).toList();
  }

  void add(Medians medians, Function<Address, Optional<Device>> registry) {
    for (Measurement median : medians.all()) {
      registry.apply(median.device()).ifPresent(device -> add(device, median));
    }
    Map<Subnet, List<Measurement>> subnets = new HashMap<>();
    for (Member member : members.values()) {
      Subnet subnet = new Subnet(member.deviceClass(), member.median().subnet());
      subnets.computeIfAbsent(subnet, _ -> new ArrayList<>()).add(member.median());
    }
    subnets.forEach((subnet, devices) -> {
      SubnetWeights weights = new SubnetWeights(subnet.deviceClass(), devices, medians);
      devices.forEach(device -> scores.add(weights.score(device)));
    });
  }

  private void add(Device device, Measurement median) {
    classes.stream()
        .filter(each -> each.admits(device.registeredClass()))
        .findFirst()
        .ifPresentOrElse(
            own -> members.put(device.address(), new Member(device, own, median)),
            () -> scores.add(SubnetWeights.unrewarded(median, "")));
  }

  List<MeasuredScore> scores() {
    return scores;
  }

  /**
   * Multiplies each quality in a measured class by the uptime, and adds devices without readings.
   */
  List<DeviceScore> applyTo(List<DeviceScore> ofReadings) {
    Map<Address, DeviceScore> all = new HashMap<>();
    members.forEach((address, member) -> all.put(address, withoutReadings(member)));
    ofReadings.forEach(score -> all.put(score.device(), score));
    for (DeviceClass deviceClass : classes) {
      all.replaceAll((_, score) ->
          score.classFileHash().equals(deviceClass.fileHash())
              ? measured(score, deviceClass)
              : score);
    }
    return List.copyOf(all.values());
  }

  private static DeviceScore withoutReadings(Member member) {
    DeviceClass type = member.deviceClass();
    return new DeviceScore(
        member.device().address(),
        member.device().provider(),
        type.name(),
        type.fileHash(),
        HourGrade.SIGNED,
        0,
        false,
        0,
        0,
        DeviceScore.NO_PEERS,
        new TreeMap<>(),
        List.of(),
        List.of());
  }

  private DeviceScore measured(DeviceScore score, DeviceClass type) {
    Member member = members.get(score.device());
    Measurement median = member == null ? Measurement.absent(score.device()) : member.median();
    SortedMap<String, BigDecimal> values = new TreeMap<>(score.values());
    for (MeasuredField field : type.measuredFields()) {
      values.put(field.name(), field.field().decimal(median.value(field.quantity())));
    }
    int ofReadings = type.fields().isEmpty() ? DeviceScore.QUALITY_MAX : score.quality();
    int quality = ofReadings * median.uptime() / Measurement.UPTIME_MAX;
    boolean eligible =
        quality >= DeviceScore.ACTIVE_FROM && score.grade().atLeast(type.minimumGrade());
    List<Deduction> deductions =
        Stream.concat(offline(median).stream(), score.deductions().stream())
            .limit(DeviceScore.DEDUCTIONS_MAX)
            .toList();
    return new DeviceScore(
        score.device(),
        score.provider(),
        score.className(),
        score.classFileHash(),
        score.grade(),
        quality,
        eligible,
        score.batches(),
        score.energyJ(),
        score.anomalyMilli(),
        values,
        deductions,
        score.warnings());
  }

  private Optional<Deduction> offline(Measurement median) {
    if (median.uptime() == Measurement.UPTIME_MAX) {
      return Optional.empty();
    }
    long fromMs = schedule.hourStartS(hour) * 1_000;
    long untilMs = schedule.hourEndS(hour) * 1_000 - 1;
    BigDecimal percent = BigDecimal.valueOf(median.uptime(), 1);
    return Optional.of(
        new Deduction(
            "offline", "", "uptime", fromMs, untilMs, 1, percent, BigDecimal.valueOf(100)));
  }
}
