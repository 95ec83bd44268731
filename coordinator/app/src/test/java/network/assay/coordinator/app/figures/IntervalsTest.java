package network.assay.coordinator.app.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class IntervalsTest {
  @Test
  void agreesWithSetsOfSingleSeconds() {
    Random random = new Random(1);
    for (int trial = 0; trial < 1_000; trial++) {
      BitSet one = new BitSet();
      BitSet other = new BitSet();
      Intervals common = fill(one, random).intersect(fill(other, random));
      one.and(other);
      assertThat(common.seconds()).isEqualTo(one.cardinality());
    }
  }

  private static Intervals fill(BitSet seconds, Random random) {
    List<Intervals.Interval> all =
        random
            .ints(random.nextInt(8), 0, 60)
            .mapToObj(from -> new Intervals.Interval(from, (long) from + random.nextInt(20)))
            .toList();
    all.forEach(each -> seconds.set((int) each.fromS(), (int) each.toS()));
    return Intervals.union(all);
  }
}
