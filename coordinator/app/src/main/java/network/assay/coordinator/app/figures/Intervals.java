package network.assay.coordinator.app.figures;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A set of seconds, as intervals that are ordered and do not overlap. */
record Intervals(List<Interval> parts) {
  /** From one second up to, and not including, another. */
  record Interval(long fromS, long toS) {}

  static Intervals union(List<Interval> any) {
    List<Interval> sorted = new ArrayList<>(any);
    sorted.sort(Comparator.comparingLong(Interval::fromS));
    List<Interval> parts = new ArrayList<>();
    long coveredS = Long.MIN_VALUE;
    for (Interval next : sorted) {
      long fromS = Math.max(next.fromS(), coveredS);
      if (fromS < next.toS()) {
        parts.add(new Interval(fromS, next.toS()));
        coveredS = next.toS();
      }
    }
    return new Intervals(parts);
  }

  Intervals intersect(Intervals other) {
    List<Interval> common = new ArrayList<>();
    int own = 0;
    int others = 0;
    while (own < parts.size() && others < other.parts.size()) {
      Interval one = parts.get(own);
      Interval two = other.parts.get(others);
      Interval both =
          new Interval(Math.max(one.fromS(), two.fromS()), Math.min(one.toS(), two.toS()));
      if (both.fromS() < both.toS()) {
        common.add(both);
      }
      if (one.toS() < two.toS()) {
        own++;
      } else {
        others++;
      }
    }
    return new Intervals(common);
  }

  long seconds() {
    return parts.stream().mapToLong(part -> part.toS() - part.fromS()).sum();
  }
}
