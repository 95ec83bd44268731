package network.assay.testchain.bench.cheats.faults;

import static network.assay.testchain.bench.cheats.faults.DisputeSimulation.Ending.CHEAT_SLASHED;
import static network.assay.testchain.bench.cheats.faults.DisputeSimulation.Ending.HONEST_WORK_STAYS_PAID;
import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import network.assay.testchain.bench.cheats.faults.Simulation.Ending;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Honest providers, consumers and oracles under seeded schedules of faults, with their real rules.
 * Each seed gives one job and one dispute. SimulationTest in oracle/report checks that an honest
 * oracle never signs conflicting reports.
 */
class HonestPartiesTest {
  private static final int DEFAULT_SCHEDULES = 2_000;

  private final Map<List<Object>, HonestJob> jobs = new HashMap<>();

  private final Map<Integer, DisputeEvidence> evidence = new HashMap<>();

  private DisputeSimulation.Ending dispute(long seed, PlantedFault planted) {
    return new DisputeSimulation(
            seed, planted, seats -> evidence.computeIfAbsent(seats, DisputeEvidence::new))
        .run();
  }

  private void assertNoHonestPartyLosesADispute(int schedules) {
    Map<DisputeSimulation.Ending, Integer> endings = new EnumMap<>(DisputeSimulation.Ending.class);
    for (long seed = 0; seed < schedules; seed++) {
      DisputeSimulation.Ending ending = dispute(seed, PlantedFault.NONE);
      assertThat(ending).as("seed %d", seed).isIn(CHEAT_SLASHED, HONEST_WORK_STAYS_PAID);
      endings.merge(ending, 1, Integer::sum);
    }
    System.out.println(schedules + " disputes: " + endings);
    assertThat(endings).containsOnlyKeys(CHEAT_SLASHED, HONEST_WORK_STAYS_PAID);
  }

  private Ending run(long seed, PlantedFault planted) {
    return new Simulation(
            seed,
            planted,
            (grade, seats) ->
                jobs.computeIfAbsent(List.of(grade, seats), _ -> new HonestJob(grade, seats)))
        .run();
  }

  private void assertNobodyIsSlashed(int schedules) {
    Map<Ending, Integer> endings = new EnumMap<>(Ending.class);
    for (long seed = 0; seed < schedules; seed++) {
      Ending ending = run(seed, PlantedFault.NONE);
      assertThat(ending)
          .as("seed %d", seed)
          .isIn(Ending.PAID, Ending.REFUNDED, Ending.PENALISED_WHILE_AWAY);
      endings.merge(ending, 1, Integer::sum);
    }
    System.out.println(schedules + " schedules: " + endings);
    assertThat(endings).containsOnlyKeys(Ending.PAID, Ending.REFUNDED, Ending.PENALISED_WHILE_AWAY);
    assertThat(endings.get(Ending.PAID)).isGreaterThan(schedules / 2);
  }

  @Test
  void noHonestProviderIsSlashed() {
    assertNobodyIsSlashed(DEFAULT_SCHEDULES);
  }

  @Test
  @Tag("deep")
  void noHonestProviderIsSlashedInAHundredThousandSchedules() {
    assertNobodyIsSlashed(scaled(100_000, DEFAULT_SCHEDULES));
  }

  @ParameterizedTest
  @CsvSource({
    "SIXTY_SECOND_WINDOW, SLASHED",
    "REVEALS_NOT_RELAYED, SLASHED",
    "EVIDENCE_DROPPED_ON_REFUND, SLASHED",
    "MARGIN_IN_SECONDS, PENALISED_THOUGH_PRESENT"
  })
  void theSimulationFindsAPlantedFault(PlantedFault planted, Ending harm) {
    OptionalLong seed =
        LongStream.range(0, DEFAULT_SCHEDULES)
            .filter(each -> run(each, planted) == harm)
            .findFirst();
    System.out.println(planted + " is found with " + seed);
    assertThat(seed).isPresent();
  }

  @Test
  void noHonestPartyLosesADispute() {
    assertNoHonestPartyLosesADispute(DEFAULT_SCHEDULES / 2);
  }

  @Test
  @Tag("deep")
  void noHonestPartyLosesInAHundredThousandDisputes() {
    assertNoHonestPartyLosesADispute(scaled(100_000, DEFAULT_SCHEDULES / 2));
  }

  @ParameterizedTest
  @CsvSource({
    "COMPLAINANT_GIVES_UP, CHEAT_STAYS_PAID",
    "BOND_ON_AN_UNOPENED_SAMPLE, BOND_LOST",
    "NO_TIME_FOR_A_LATE_SAMPLE, PROVIDER_SLASHED",
    "VOTE_AT_THE_LAST_MOMENT, JUROR_PENALISED"
  })
  void theDisputesFindAPlantedFault(PlantedFault planted, DisputeSimulation.Ending harm) {
    OptionalLong seed =
        LongStream.range(0, 5 * DEFAULT_SCHEDULES)
            .filter(each -> dispute(each, planted) == harm)
            .findFirst();
    System.out.println(planted + " is found with " + seed);
    assertThat(seed).isPresent();
  }
}
