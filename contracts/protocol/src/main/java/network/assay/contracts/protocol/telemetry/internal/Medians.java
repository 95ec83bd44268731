package network.assay.contracts.protocol.telemetry.internal;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.protocol.telemetry.Measurement;

/**
 * The values that a majority of an hour's lists support. A manifest has at least 2f+1 lists, so
 * each value lies within the range of the honest ones.
 */
public final class Medians {
  private final List<Map<Address, Measurement>> lists;
  private final int majority;

  public Medians(List<List<Measurement>> lists) {
    this.lists =
        lists.stream()
            .map(list -> list.stream().collect(Collectors.toMap(Measurement::device, each -> each)))
            .toList();
    this.majority = lists.size() / 2 + 1;
  }

  /** One for each device that a majority reached, ordered by device. */
  public List<Measurement> all() {
    Stream<Address> reached =
        lists.stream()
            .flatMap(list -> list.values().stream())
            .filter(each -> each.uptime() > 0)
            .map(Measurement::device);
    return namedByMajority(reached).stream().map(this::of).toList();
  }

  private Measurement of(Address device) {
    List<Measurement> votes = lists.stream().map(list -> in(list, device)).toList();
    List<Long> subnets = namedByMajority(votes.stream().map(Measurement::subnet));
    Stream<Long> passed = votes.stream().flatMap(vote -> vote.files().stream());
    List<Long> files = namedByMajority(passed);
    // A lower latency is better, so it is negated.
    long latencyMs = -reachedByMajority(votes.stream().mapToLong(vote -> -vote.latencyMs()));
    return new Measurement(
        device,
        subnets.isEmpty() ? 0 : subnets.getFirst(),
        (int) reachedByMajority(votes.stream().mapToLong(Measurement::uptime)),
        (int) latencyMs,
        reachedByMajority(votes.stream().mapToLong(Measurement::downloadKbit)),
        reachedByMajority(votes.stream().mapToLong(Measurement::uploadKbit)),
        files.stream().limit(Measurement.FILES_MAX).toList());
  }

  /** The median of what each oracle measured of these devices together. */
  public long ofSum(List<Address> devices, MeasuredField.Quantity quantity) {
    return reachedByMajority(
        lists.stream()
            .mapToLong(list ->
                devices.stream().mapToLong(device -> in(list, device).value(quantity)).sum()));
  }

  private static Measurement in(Map<Address, Measurement> list, Address device) {
    return Objects.requireNonNullElseGet(list.get(device), () -> Measurement.absent(device));
  }

  private long reachedByMajority(LongStream values) {
    return values.sorted().toArray()[lists.size() - majority];
  }

  private <T extends Comparable<? super T>> List<T> namedByMajority(Stream<T> votes) {
    SortedMap<T, Integer> counts = new TreeMap<>();
    votes.forEach(vote -> counts.merge(vote, 1, Integer::sum));
    counts.values().removeIf(count -> count < majority);
    return List.copyOf(counts.keySet());
  }
}
