package network.assay.oracle.models.listing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditCostTest {
  /** The oracles re-run 3 % of the answers for 5 % of the price, on machines that are 80 % busy. */
  @ParameterizedTest
  @CsvSource({"1, 0", "1.3, 0", "2, 3", "14, 48", "30.1, 108"})
  void theSurchargeCoversWhatTheUsualFeeDoesNot(double rerunFactor, int percent) {
    assertThat(AuditCost.ofReruns(rerunFactor).surchargePercent()).isEqualTo(percent);
  }

  @Test
  void anEvaluationOfSeveralEnginesAnswersCountsOnce() {
    CalibrationRuns.Run served = run(Optional.of(1_000L));

    assertThat(run(Optional.of(9_000L)).rerunFactor(List.of(served, served))).contains(4.5);
    assertThat(run(Optional.empty()).rerunFactor(List.of(served))).isEmpty();
  }

  private static CalibrationRuns.Run run(Optional<Long> workMs) {
    return new CalibrationRuns.Run("", "", List.of(), Optional.empty(), workMs);
  }
}
