package network.assay.contracts.protocol.telemetry.score;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.SignedBatch;

/**
 * What later hours need from one hour: each series' last readings and a sample of its fingerprints.
 * It depends on that hour's batches alone, so it can be cached and rebuilt.
 */
public final class HourMemory {
  /** How far rules look back. */
  public static final int HOURS = 24;

  /** About how many fingerprints of a series are kept for each copy rule. */
  static final int FINGERPRINTS = 48;

  private static final int TAIL_ROWS = 24;

  private final long hour;
  private final Map<Address, Map<String, Part>> devices = new HashMap<>();

  private static final class Part {
    private final Bytes32 classFileHash;
    private final Series tail;
    private final boolean truncated;

    /** Pairs of a stretch's hash and the time of its end. */
    private final long[] fingerprints;

    Part(DeviceClass deviceClass, Series series) {
      classFileHash = deviceClass.fileHash();
      truncated = series.size() > TAIL_ROWS;
      tail = series.rows(Math.max(0, series.size() - TAIL_ROWS), series.size());
      LongStream.Builder pairs = LongStream.builder();
      int stride = Math.ceilDiv(series.size(), FINGERPRINTS);
      for (Stretches stretches : Stretches.of(deviceClass, series)) {
        for (int i = 0; i < stretches.size(); i += stride) {
          pairs.add(stretches.hash(i)).add(series.timeMs(stretches.to(i)));
        }
      }
      fingerprints = pairs.build().toArray();
    }
  }

  /** An empty memory, for {@link #remember}. */
  public HourMemory(long hour) {
    this.hour = hour;
  }

  public static HourMemory of(
      Schedule schedule,
      long hour,
      Collection<DeviceClass> classes,
      Collection<SignedBatch> counted) {
    HourMemory memory = new HourMemory(hour);
    counted.stream()
        .collect(Collectors.groupingBy(SignedBatch::device))
        .forEach((device, batches) -> memory.remember(schedule, classes, device, batches));
    return memory;
  }

  /** Adds a device with all of its counted batches. */
  public void remember(
      Schedule schedule,
      Collection<DeviceClass> classes,
      Address device,
      List<SignedBatch> batches) {
    DeviceHour.read(schedule, hour, classes, batches).ifPresent(read -> add(device, read));
  }

  public long hour() {
    return hour;
  }

  void add(Address device, DeviceHour read) {
    Map<String, Part> parts = new HashMap<>();
    read.parts().forEach((name, series) -> parts.put(name, new Part(read.deviceClass(), series)));
    devices.put(device, Map.copyOf(parts));
  }

  /** Puts the remembered readings before a series, as far back as none were dropped. */
  static Series withContext(
      List<HourMemory> newestFirst, Address device, DeviceHour read, String partName) {
    List<Series> pieces = new ArrayList<>();
    pieces.add(read.parts().get(partName));
    for (HourMemory memory : newestFirst) {
      Part part = memory.devices.getOrDefault(device, Map.of()).get(partName);
      if (part != null && part.classFileHash.equals(read.deviceClass().fileHash())) {
        pieces.add(part.tail);
        if (part.truncated) {
          break;
        }
      }
    }
    return Series.concat(pieces.reversed());
  }

  void offerTo(Copies copies, Function<Address, Address> providerOf) {
    for (Map.Entry<Address, Map<String, Part>> device : devices.entrySet()) {
      Address provider = providerOf.apply(device.getKey());
      for (Map.Entry<String, Part> part : device.getValue().entrySet()) {
        Copies.Owner owner = new Copies.Owner(device.getKey().hex(), part.getKey(), provider);
        long[] pairs = part.getValue().fingerprints;
        for (int i = 0; i < pairs.length; i += 2) {
          copies.remember(owner, pairs[i], pairs[i + 1]);
        }
      }
    }
  }
}
