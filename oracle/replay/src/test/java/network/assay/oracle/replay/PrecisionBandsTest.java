package network.assay.oracle.replay;

import static network.assay.testchain.fixtures.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every honest run is accepted whatever rows are drawn, and by no draw anything that ran otherwise
 * than declared; so no two oracles come to opposite verdicts. The numbers are printed;
 * docs/reference/built-in-workloads.md has those of the deep run.
 */
@Tag("integration")
class PrecisionBandsTest {
  private static final long SEED = 20_261_218;

  @Test
  void aSampleOfTextsIsJudgedRightly() throws Exception {
    judge(40, ModelRegistry.MINI_LM_FP32, Optional.of(ModelRegistry.MINI_LM_INT8));
  }

  @Test
  @Tag("deep")
  void twoThousandTextsAreJudgedRightly() throws Exception {
    int texts = Integer.getInteger("assay.texts", scaled(2_000, 40));
    judge(texts, ModelRegistry.MINI_LM_FP32, Optional.of(ModelRegistry.MINI_LM_INT8));
  }

  /** Its files are on the class path in the deep run only: 79 MB. */
  @Test
  @Tag("deep")
  void theBandsHoldForANetworkTwiceAsDeep() throws Exception {
    judge(scaled(100, 40), ModelRegistry.E5_SMALL_FP32, Optional.empty());
  }

  private static void judge(int texts, ModelId model, Optional<ModelId> quantised)
      throws Exception {
    try (BandMeasurement measurement = new BandMeasurement(SEED, model, quantised)) {
      for (int i = 0; i < texts; i++) {
        measurement.next();
      }
      System.out.println(model.name() + ", " + texts + " texts, seed " + SEED + ", " + measurement);
      measurement
          .honest()
          .forEach((how, tally) -> {
            assertThat(tally.texts()).isEqualTo(texts);
            assertThat(tally.rejectable()).as("rejected, " + how).isZero();
            assertThat(tally.unclear()).as("not accepted, " + how).isZero();
          });
      measurement
          .dishonest()
          .forEach((how, tally) -> assertThat(tally.acceptable()).as("accepted, " + how).isZero());
    }
  }
}
