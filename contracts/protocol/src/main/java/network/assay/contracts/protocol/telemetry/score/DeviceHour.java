package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.SignedBatch;

/**
 * One device's counted batches of an hour, parsed and joined.
 *
 * @param deviceClass that of its last batch; batches of another class are ignored
 * @param batches those that were read, by slot
 * @param voided the slots with conflicting or unreadable batches
 */
record DeviceHour(
    DeviceClass deviceClass,
    List<SignedBatch> batches,
    SortedMap<String, Series> parts,
    List<Deduction> voided) {
  private static final Comparator<SignedBatch> ORDER =
      Comparator.comparingLong(SignedBatch::slot)
          .thenComparing(batch -> batch.readings().classFileHash());

  /** Empty if no batch of the hour is of a class in force. */
  static Optional<DeviceHour> read(
      Schedule schedule, long hour, Collection<DeviceClass> classes, Collection<SignedBatch> all) {
    List<SignedBatch> batches =
        all.stream().filter(batch -> schedule.hourOf(batch.slot()) == hour).sorted(ORDER).toList();
    return batches.reversed().stream()
        .flatMap(batch -> classes.stream().filter(deviceClass -> isOf(batch, deviceClass)))
        .findFirst()
        .map(deviceClass -> read(schedule, deviceClass, batches));
  }

  private static boolean isOf(SignedBatch batch, DeviceClass deviceClass) {
    return batch.readings().classFileHash().equals(deviceClass.fileHash());
  }

  private static DeviceHour read(Schedule schedule, DeviceClass type, List<SignedBatch> batches) {
    SortedMap<Long, List<SignedBatch>> bySlot = new TreeMap<>();
    batches.forEach(b -> bySlot.computeIfAbsent(b.slot(), _ -> new ArrayList<>()).add(b));
    DeviceHour hour = new DeviceHour(type, new ArrayList<>(), new TreeMap<>(), new ArrayList<>());
    Map<String, List<Series>> pieces = new LinkedHashMap<>();
    for (List<SignedBatch> slot : bySlot.values()) {
      SignedBatch batch = slot.getFirst();
      long different = slot.stream().map(SignedBatch::readings).distinct().count();
      if (different > 1) {
        hour.voidSlot(schedule, batch.slot(), "conflict", different, 1);
      } else if (isOf(batch, type)) {
        hour.parse(schedule, batch)
            .forEach((part, s) -> pieces.computeIfAbsent(part, _ -> new ArrayList<>()).add(s));
      }
    }
    pieces.entrySet().stream()
        .limit(type.partsMax())
        .forEach(part -> hour.parts.put(part.getKey(), Series.concat(part.getValue())));
    return hour;
  }

  private Map<String, Series> parse(Schedule schedule, SignedBatch batch) {
    try {
      Map<String, Series> parsed =
          Senml.parse(batch.payload(), deviceClass, schedule, batch.slot());
      batches.add(batch);
      return parsed;
    } catch (ProtocolException e) {
      voidSlot(schedule, batch.slot(), "malformed", 1, 0);
      return Map.of();
    }
  }

  private void voidSlot(Schedule schedule, long slot, String rule, long value, long limit) {
    voided.add(
        new Deduction(
            rule,
            "",
            "batch",
            schedule.slotStartS(slot) * 1000,
            schedule.slotEndS(slot) * 1000 - 1,
            (int) Math.max(1, schedule.slotS() * 1000 / schedule.periodMs(deviceClass)),
            BigDecimal.valueOf(value),
            BigDecimal.valueOf(limit)));
  }
}
