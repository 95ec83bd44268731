package network.assay.contracts.protocol.telemetry.score;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Feed;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Readings;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.internal.Medians;

/**
 * Scores an hour one device at a time, so that its batches need not be in memory together. The
 * order of the devices does not matter.
 */
public final class HourScorer {
  private final Schedule schedule;
  private final long hour;
  private final List<DeviceClass> classes;
  private final List<HourMemory> newestFirst;
  private final ProofJudge judge;
  private final HourMemory memory;
  private final MeasuredHour measured;
  private final SortedMap<Address, PendingScore> pending = new TreeMap<>();
  private final Set<Address> confirmed = new HashSet<>();

  /** A platform vouches for one device: the one with the lowest address. */
  private final Map<Bytes32, Address> attestedByPlatform = new HashMap<>();

  public HourScorer(
      Schedule schedule,
      long hour,
      Collection<DeviceClass> classes,
      List<HourMemory> lookBack,
      ProofJudge judge) {
    this.schedule = schedule;
    this.hour = hour;
    this.classes =
        classes.stream()
            .distinct()
            .sorted(Comparator.comparing(DeviceClass::name).thenComparing(DeviceClass::fileHash))
            .toList();
    this.newestFirst =
        lookBack.stream()
            .filter(earlier -> earlier.hour() < hour && earlier.hour() >= hour - HourMemory.HOURS)
            .sorted(Comparator.comparingLong(HourMemory::hour).reversed())
            .toList();
    this.judge = judge;
    this.memory = new HourMemory(hour);
    this.measured = new MeasuredHour(schedule, hour, this.classes);
  }

  /**
   * Adds a device with all of its counted batches. Two different ones for a slot void that slot.
   */
  public void add(Device device, Collection<SignedBatch> batches) {
    DeviceHour read = DeviceHour.read(schedule, hour, classes, batches).orElse(null);
    if (read == null) {
      return;
    }
    memory.add(device.address(), read);
    if (read.deviceClass().admits(device.registeredClass())) {
      pending.put(device.address(), new PendingScore(schedule, device, read, newestFirst));
      if (read.batches().reversed().stream().anyMatch(batch -> confirms(device, batch))) {
        confirmed.add(device.address());
      }
      platform(device, read.batches())
          .ifPresent(id -> attestedByPlatform.merge(id, device.address(), HourScorer::lower));
    }
  }

  /**
   * Adds the measurements of each list in the hour's manifest. Call it at most once.
   *
   * @param registry finds a device that is registered and active
   */
  public void addMeasurements(
      List<List<Measurement>> lists, Function<Address, Optional<Device>> registry) {
    measured.add(new Medians(lists), registry);
  }

  /** Equals {@link HourMemory#of} over the batches that were added. */
  public HourMemory memory() {
    return memory;
  }

  public HourScores finish() {
    Copies copies =
        new Copies(schedule, pending.values().stream().flatMap(p -> p.parts().stream()).toList());
    newestFirst.forEach(earlier -> earlier.offerTo(copies, this::providerOf));
    copies.flag(HourMemory.FINGERPRINTS);
    Peers peers = new Peers(pending.values());
    Set<Address> attested = new HashSet<>(attestedByPlatform.values());
    List<DeviceScore> ofReadings = new ArrayList<>();
    pending.forEach((address, device) -> {
      HourGrade unattested = confirmed.contains(address) ? HourGrade.CONFIRMED : HourGrade.SIGNED;
      HourGrade grade = attested.contains(address) ? HourGrade.ATTESTED : unattested;
      ofReadings.add(device.score(schedule, hour, grade, peers.anomalyMilli(device)));
    });
    List<DeviceScore> scores = measured.applyTo(ofReadings);
    List<ClassAggregate> aggregates = new ArrayList<>();
    for (DeviceClass deviceClass : classes) {
      deviceClass
          .feeds()
          .forEach(f -> aggregate(deviceClass, f, scores).ifPresent(aggregates::add));
    }
    return new HourScores(hour, scores, aggregates, measured.scores());
  }

  private Address providerOf(Address device) {
    PendingScore known = pending.get(device);
    return known == null ? Address.ZERO : known.device().provider();
  }

  private boolean confirms(Device device, SignedBatch batch) {
    byte[] confirmation = batch.proofs().confirmation();
    return confirmation.length > 0 && judge.confirms(device, batch.readings(), confirmation);
  }

  /** The last batch's quote must cover every counted payload. It may also list lost ones. */
  private Optional<Bytes32> platform(Device device, List<SignedBatch> batches) {
    if (batches.isEmpty()) {
      return Optional.empty();
    }
    Readings last = batches.getLast().readings();
    Proofs proofs = batches.getLast().proofs();
    List<Bytes32> hashes = proofs.payloadHashes();
    if (proofs.attestation().length == 0
        || !batches.stream().allMatch(batch -> hashes.contains(batch.readings().payloadHash()))) {
      return Optional.empty();
    }
    Bytes32 reportData = Proofs.reportData(device.address(), last.beacon(), hashes);
    return judge.attests(device, last, reportData, proofs.attestation());
  }

  private static Address lower(Address one, Address other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  private static Optional<ClassAggregate> aggregate(
      DeviceClass deviceClass, Feed feed, List<DeviceScore> scores) {
    Field field = deviceClass.fieldOf(feed);
    long[] values =
        scores.stream()
            .filter(
                score -> score.eligible() && score.classFileHash().equals(deviceClass.fileHash()))
            .flatMap(score -> Stream.ofNullable(score.values().get(field.name())))
            .mapToLong(field::scale)
            .toArray();
    if (values.length == 0) {
      return Optional.empty();
    }
    long value =
        feed.aggregate() == Feed.Aggregate.SUM ? HourValues.sum(values) : HourValues.median(values);
    return Optional.of(
        new ClassAggregate(
            deviceClass.name(), feed.name(), value, field.decimals(), values.length));
  }
}
