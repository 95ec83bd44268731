package network.assay.contracts.protocol.telemetry.score;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.Anomaly;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * Computes anomaly scores. Peers have the same class file and registered class, and lie in the same
 * or an adjacent band. Each provider has one vote, however many devices it runs.
 */
final class Peers {
  private static final int PROVIDERS_MIN = 3;

  /** A crowded neighbourhood is thinned to about this many votes, evenly by rank. */
  private static final int VOTES_MAX = 64;

  private final Map<Cell, List<Vote>> cells = new HashMap<>();
  private final Map<Cell, List<Vote>> neighbourhoods = new HashMap<>();

  private record Cell(Bytes32 classFileHash, Bytes32 registeredClass, long x, long y) {
    Cell moved(int dx, int dy) {
      return new Cell(classFileHash, registeredClass, x + dx, y + dy);
    }
  }

  private record Vote(Address provider, long value) {}

  Peers(Collection<PendingScore> devices) {
    for (PendingScore device : devices) {
      cell(device)
          .ifPresent(cell -> cells.computeIfAbsent(cell, _ -> new ArrayList<>()).add(vote(device)));
    }
  }

  int anomalyMilli(PendingScore device) {
    return cell(device).map(cell -> anomalyMilli(device, cell)).orElse(DeviceScore.NO_PEERS);
  }

  private int anomalyMilli(PendingScore device, Cell cell) {
    Vote own = vote(device);
    long[] votes =
        neighbourhoods.computeIfAbsent(cell, this::votesAround).stream()
            .filter(vote -> !vote.provider().equals(own.provider()))
            .mapToLong(Vote::value)
            .toArray();
    if (votes.length < PROVIDERS_MIN) {
      return DeviceScore.NO_PEERS;
    }
    long median = HourValues.median(votes);
    long deviation =
        HourValues.median(LongStream.of(votes).map(v -> Math.abs(v - median)).toArray());
    long unit = Math.max(deviation, device.deviceClass().anomaly().orElseThrow().floor());
    return (int) Math.min(Integer.MAX_VALUE, Math.abs(own.value() - median) * 1000 / unit);
  }

  private List<Vote> votesAround(Cell cell) {
    Map<Address, LongStream.Builder> byProvider = new TreeMap<>();
    for (int dx = -1; dx <= 1; dx++) {
      for (int dy = -1; dy <= 1; dy++) {
        for (Vote vote : cells.getOrDefault(cell.moved(dx, dy), List.of())) {
          byProvider.computeIfAbsent(vote.provider(), _ -> LongStream.builder()).add(vote.value());
        }
      }
    }
    List<Vote> votes =
        byProvider.entrySet().stream()
            .map(own -> new Vote(own.getKey(), HourValues.median(own.getValue().build().toArray())))
            .sorted(Comparator.comparingLong(Vote::value))
            .toList();
    int stride = Math.ceilDiv(votes.size(), VOTES_MAX);
    return IntStream.iterate(stride / 2, i -> i < votes.size(), i -> i + stride)
        .mapToObj(votes::get)
        .toList();
  }

  private static Vote vote(PendingScore device) {
    int field = device.deviceClass().anomaly().orElseThrow().field();
    return new Vote(device.device().provider(), device.median(field));
  }

  private static Optional<Cell> cell(PendingScore device) {
    Anomaly anomaly = device.deviceClass().anomaly().orElse(null);
    if (anomaly == null || device.median(anomaly.field()) == Series.ABSENT) {
      return Optional.empty();
    }
    long[] place = new long[2];
    for (int axis = 0; axis < anomaly.bands().size(); axis++) {
      long median = device.median(anomaly.bands().get(axis).field());
      if (median == Series.ABSENT) {
        return Optional.empty();
      }
      place[axis] = Math.floorDiv(median, anomaly.bands().get(axis).width());
    }
    Bytes32 file = device.deviceClass().fileHash();
    return Optional.of(new Cell(file, device.device().registeredClass(), place[0], place[1]));
  }
}
