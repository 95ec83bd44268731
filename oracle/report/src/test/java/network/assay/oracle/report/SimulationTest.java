package network.assay.oracle.report;

import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * SAFETY: honest nodes never decide two outcomes at one seq, never sign two reports at one seq,
 * never contradict themselves over restarts, and decide only what 2f+1 found; the chain settles no
 * job twice. LIVENESS: every job is decided and on chain soon after the network is stable.
 *
 * <p>A failure prints the command that runs its schedule again and no other.
 */
class SimulationTest {
  private static final long START = 20_261_121L;

  @Test
  void schedules_of_the_routine_run() {
    Long seed = Long.getLong("simulation.seed");
    if (seed == null) {
      schedules(START, 400, 1);
    } else {
      Integer n = Integer.getInteger("simulation.n");
      boolean real = "real".equals(System.getProperty("simulation.signatures"));
      System.out.println(
          "simulation: "
              + Schedules.one(
                  n == null ? Plan.of(seed) : Plan.of(seed, n),
                  real ? Scheme.SECP256K1 : Scheme.FAKE));
    }
  }

  /** What once failed, under the code of that day. */
  @Test
  void seeds_that_found_a_fault() {
    for (long seed :
        new long[] {
          8216333560276887572L, -6359353770253426356L, -8952256863802850266L, 5800131227573641281L
        }) {
      assertThat(Schedules.one(Plan.of(seed), Scheme.FAKE).schedules()).isEqualTo(1);
    }
  }

  /** Some 7 minutes on two cores. */
  @Test
  @Tag("deep")
  void a_hundred_thousand_schedules() {
    schedules(
        System.nanoTime(), Integer.getInteger("simulation.schedules", scaled(100_000, 400)), 2);
  }

  @Test
  void a_seed_brings_its_schedule_back() {
    Random seeds = new Random(START);
    for (int i = 0; i < 20; i++) {
      Plan plan = Plan.of(seeds.nextLong());
      assertThat(trace(plan)).as("%s", plan).isEqualTo(trace(plan));
    }
  }

  private static long trace(Plan plan) {
    Simulation simulation = new Simulation(plan, Scheme.FAKE);
    var _ = simulation.run();
    return simulation.trace();
  }

  @Test
  void real_signatures_change_nothing() {
    Random seeds = new Random(START);
    Plan plan = Plan.of(seeds.nextLong(), 4);
    assertThat(Schedules.one(plan, Scheme.SECP256K1)).isEqualTo(Schedules.one(plan, Scheme.FAKE));
  }

  /** Some minute. */
  @Test
  @Tag("deep")
  void schedules_with_real_signatures() {
    Random seeds = new Random(System.nanoTime());
    for (int i = 0; i < scaled(300, 10); i++) {
      var _ = Schedules.one(Plan.of(seeds.nextLong(), i % 10 == 0 ? 7 : 4), Scheme.SECP256K1);
    }
  }

  private static void schedules(long start, int count, int threads) {
    System.out.println("simulation: " + count + " schedules from seed " + start);
    Schedules.Tally tally = Schedules.run(start, count, threads);
    System.out.println("simulation: " + tally);
    assertThat(tally.schedules()).isEqualTo(count);
    Map<Integer, Long> sizes =
        new Random(start)
            .longs(count)
            .mapToObj(Plan::of)
            .collect(Collectors.groupingBy(Plan::n, TreeMap::new, Collectors.counting()));
    System.out.println("simulation: schedules by members " + sizes);
    assertThat(sizes)
        .containsKeys(count < 10_000 ? new Integer[] {4, 7, 13} : new Integer[] {4, 7, 13, 31});
    assertThat(tally.reports()).isGreaterThanOrEqualTo(count);
    assertThat(tally.olderCopies()).as("older copies were put back").isPositive();
    assertThat(tally.refusedForRemoved()).as("removed keys were in quorums").isPositive();
    assertThat(tally.accused()).as("the liars did lie").isPositive();
  }
}
