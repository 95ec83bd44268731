package network.assay.contracts.protocol.telemetry.score;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.SignedBatch;

/** The scores of one hour. They depend only on what an {@link HourScorer} is given. */
public record HourScores(
    long hour,
    List<DeviceScore> devices,
    List<ClassAggregate> aggregates,
    List<MeasuredScore> measured) {
  public HourScores {
    devices = devices.stream().sorted(Comparator.comparing(DeviceScore::device)).toList();
    aggregates = List.copyOf(aggregates);
    measured =
        measured.stream().sorted(Comparator.comparing(score -> score.median().device())).toList();
  }

  /** An hour without measurements. */
  public HourScores(long hour, List<DeviceScore> devices, List<ClassAggregate> aggregates) {
    this(hour, devices, aggregates, List.of());
  }

  /**
   * Scores every device that has a counted batch of a class in force.
   *
   * @param lookBack the memory of each reported hour among the {@link HourMemory#HOURS} before
   */
  public static HourScores compute(
      Schedule schedule,
      long hour,
      Collection<DeviceClass> classes,
      Collection<Device> devices,
      Collection<SignedBatch> counted,
      List<HourMemory> lookBack,
      ProofJudge judge) {
    Map<Address, List<SignedBatch>> batches =
        counted.stream().collect(Collectors.groupingBy(SignedBatch::device));
    HourScorer scorer = new HourScorer(schedule, hour, classes, lookBack, judge);
    for (Device device : devices) {
      scorer.add(device, batches.getOrDefault(device.address(), List.of()));
    }
    return scorer.finish();
  }

  public Optional<DeviceScore> device(Address address) {
    int low = 0;
    int high = devices.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (devices.get(middle).device().compareTo(address) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return devices.subList(low, devices.size()).stream()
        .findFirst()
        .filter(score -> score.device().equals(address));
  }

  /**
   * The Merkle root of the devices' scores followed by one leaf of the hour, its aggregates and its
   * measurements, so that it covers every byte of {@link #encode}. An hour without devices has the
   * root zero.
   */
  public Bytes32 root() {
    if (devices.isEmpty() && measured.isEmpty()) {
      return Bytes32.ZERO;
    }
    List<Bytes32> leaves = new ArrayList<>();
    devices.forEach(score -> leaves.add(Merkle.leaf(score.encode())));
    leaves.add(Merkle.leaf(ScoreCodec.summary(this)));
    return Merkle.root(leaves);
  }

  public byte[] encode() {
    return ScoreCodec.encode(this);
  }

  public static HourScores decode(byte[] bytes) {
    return ScoreCodec.decode(bytes);
  }
}
