package network.assay.testchain.bench.telemetry.agreement;

import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AgreementSimulationTest {
  @ParameterizedTest(name = "{0} oracles, {1} hours, seed {2}")
  @CsvSource({"4, 60, 1", "13, 10, 2"})
  void oraclesAgreeDespiteFaultsAndLoss(int oracles, int hours, long seed) {
    Simulation.Outcome run = new Simulation(oracles, 0.05, seed).run(hours);

    assertThat(run.identicalRoots()).isEqualTo(hours);
    assertThat(run.timelyCounted() * 1_000).isGreaterThanOrEqualTo(run.timely() * 999);
    assertThat(run.falseCounted()).isZero();
    assertThat(run.faultyManifests()).as("reports on the adversary's manifests").isPositive();
    assertThat(run.delayMaxS()).isLessThanOrEqualTo(900);
  }

  @Tag("deep")
  @ParameterizedTest
  @ValueSource(ints = {4, 13})
  void oraclesAgreeForAThousandHours(int oracles) {
    oraclesAgreeDespiteFaultsAndLoss(oracles, scaled(1_000, 40), 1);
  }

  @Test
  void everyHourIsReportedWhenHalfOfAllRequestsFail() {
    Simulation.Outcome run = new Simulation(4, 0.5, 4).run(30);

    assertThat(run.identicalRoots()).isEqualTo(30);
    assertThat(run.falseCounted()).isZero();
  }

  @Test
  void anHourThatMayBeEmptyNeverHoldsUpTheNext() {
    Simulation.Outcome run = new Simulation(4, 0.2, 6).run(120, hour -> hour % 3 != 0);

    assertThat(run.identicalRoots()).isEqualTo(40);
    assertThat(run.delayMaxS()).isLessThanOrEqualTo(900);
  }

  @Test
  void aSeedFixesTheRun() {
    assertThat(new Simulation(4, 0.2, 5).run(5)).isEqualTo(new Simulation(4, 0.2, 5).run(5));
  }
}
