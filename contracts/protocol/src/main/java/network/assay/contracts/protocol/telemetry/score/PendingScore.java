package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/** A device's hour after its own rules, waiting for the comparisons with other devices. */
final class PendingScore {
  private final Device device;
  private final DeviceClass deviceClass;
  private final int batches;
  private final List<Deduction> voided;
  private final List<CheckedSeries> parts = new ArrayList<>();
  private final List<HourValues> values = new ArrayList<>();

  PendingScore(Schedule schedule, Device device, DeviceHour read, List<HourMemory> newestFirst) {
    this.device = device;
    this.deviceClass = read.deviceClass();
    this.batches = read.batches().size();
    this.voided = read.voided();
    for (Map.Entry<String, Series> part : read.parts().entrySet()) {
      Series series = HourMemory.withContext(newestFirst, device.address(), read, part.getKey());
      int first = series.size() - part.getValue().size();
      var owner = new Copies.Owner(device.address().hex(), part.getKey(), device.provider());
      parts.add(
          new CheckedSeries(
              deviceClass, schedule, owner, series, first, DeviceScore.DEDUCTIONS_MAX));
      values.add(new HourValues(series, parts.getLast()));
    }
  }

  Device device() {
    return device;
  }

  DeviceClass deviceClass() {
    return deviceClass;
  }

  List<CheckedSeries> parts() {
    return parts;
  }

  long median(int field) {
    return HourValues.median(known(values.stream().mapToLong(part -> part.median(field))));
  }

  /** Over the parts: the sum of a counter's increases, or else the mean. */
  long value(int field) {
    long[] known = known(values.stream().mapToLong(part -> part.value(field)));
    boolean adds = known.length > 0 && HourValues.isCounter(deviceClass, field);
    return adds ? HourValues.sum(known) : HourValues.mean(known);
  }

  private static long[] known(LongStream values) {
    return values.filter(value -> value != Series.ABSENT).toArray();
  }

  DeviceScore score(Schedule schedule, long hour, HourGrade grade, int anomalyMilli) {
    List<Deduction> deductions = new ArrayList<>(voided);
    List<Deduction> warnings = new ArrayList<>();
    int total = 0;
    long energyJ = 0;
    for (int i = 0; i < parts.size(); i++) {
      CheckedSeries.Coverage coverage =
          parts.get(i).coverage(schedule.hourStartS(hour) * 1000, schedule.hourEndS(hour) * 1000);
      total += coverage.quality();
      energyJ += energyJ(values.get(i), schedule.hourS() * coverage.present());
      deductions.addAll(parts.get(i).findings().deductions());
      deductions.addAll(coverage.missing());
      warnings.addAll(parts.get(i).warnings().deductions());
    }
    int quality = total / Math.max(1, parts.size());
    return new DeviceScore(
        device.address(),
        device.provider(),
        deviceClass.name(),
        deviceClass.fileHash(),
        grade,
        quality,
        quality >= DeviceScore.ACTIVE_FROM && grade.atLeast(deviceClass.minimumGrade()),
        batches,
        energyJ,
        anomalyMilli,
        namedValues(),
        earliest(deductions),
        earliest(warnings));
  }

  private long energyJ(HourValues part, long coveredMs) {
    int field = deviceClass.powerField().map(deviceClass::indexOf).orElse(-1);
    if (field < 0 || part.value(field) <= 0) {
      return 0;
    }
    BigDecimal watts = deviceClass.fields().get(field).decimal(part.value(field));
    BigDecimal joules = watts.multiply(BigDecimal.valueOf(coveredMs, 3));
    return joules.min(BigDecimal.valueOf(Field.VALUE_MAX)).longValue();
  }

  private SortedMap<String, BigDecimal> namedValues() {
    SortedMap<String, BigDecimal> named = new TreeMap<>();
    for (int index = 0; index < deviceClass.fields().size(); index++) {
      Field field = deviceClass.fields().get(index);
      long value = value(index);
      if (value != Series.ABSENT) {
        named.put(field.name(), field.decimal(value));
      }
    }
    return named;
  }

  private static List<Deduction> earliest(List<Deduction> deductions) {
    return deductions.stream()
        .sorted(Comparator.comparingLong(Deduction::timeMs))
        .limit(DeviceScore.DEDUCTIONS_MAX)
        .toList();
  }
}
