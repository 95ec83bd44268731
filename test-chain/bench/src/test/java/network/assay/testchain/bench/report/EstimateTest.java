package network.assay.testchain.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EstimateTest {
  @Test
  void aGoalIsMetOnlyByMoreThanTheNoiseAndNeverByANegativeCost() {
    assertThat(BenchReport.Goal.atMost("", new Estimate(8, 2), 10, "").met()).isTrue();
    assertThat(BenchReport.Goal.atMost("", new Estimate(8, 3), 10, "").met()).isFalse();
    assertThat(BenchReport.Goal.atMost("", new Estimate(-47, 5), 10, "").met()).isFalse();
    assertThat(BenchReport.Goal.atLeast("", Estimate.timed(760), 750, "").met()).isFalse();
    assertThat(
            BenchReport.Goal.atMost("", new Estimate(1, 0).over(new Estimate(1, 1)), 10, "").met())
        .isFalse();
  }

  @Test
  void aMeanHasStudentsInterval() {
    Estimate mean = Estimate.mean(new double[] {1, 2, 3});

    assertThat(mean.value()).isEqualTo(2);
    assertThat(mean.noise()).isBetween(2.48, 2.49);
  }
}
