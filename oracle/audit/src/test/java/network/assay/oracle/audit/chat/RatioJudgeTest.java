package network.assay.oracle.audit.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.DoubleStream;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers whose distances are given multiples of the oracle's noise. */
class RatioJudgeTest {
  private static final double USUAL = 0.1;
  private static final double BAND = 0.4;
  private static final String PASSED = "passed";

  private final RatioJudge judge =
      new RatioJudge(new RatioLimits(USUAL, 1.6, 5.5, true), new Bands(BAND, BAND, true), 8);

  private static double[] filled(int tokens, double value) {
    return DoubleStream.generate(() -> value).limit(tokens).toArray();
  }

  private String outcome(
      double[] distances, double[] margins, double noise, InferenceTier tier, boolean isSteered) {
    Deviations deviations = new Deviations(distances, margins, filled(distances.length, 0.3));
    Finding finding =
        judge.decide(judge.measure(deviations, filled(distances.length, noise)), tier, isSteered);
    return finding instanceof Finding.Rejected why ? why.reason() : PASSED;
  }

  private String outcome(double[] distances, double noise, InferenceTier tier) {
    return outcome(distances, new double[distances.length], noise, tier, false);
  }

  @ParameterizedTest
  @CsvSource({
    "1.3, passed, passed",
    "2.0, LESS_PRECISE, passed",
    "4.5, LESS_PRECISE, passed",
    "6.4, WRONG_LOGITS, WRONG_LOGITS"
  })
  void theSameRatioHasTheSameOutcomeOnQuietAndOnNoisyText(
      double ratio, String atFull, String atReduced) {
    for (double noise : new double[] {0.08, 0.4}) {
      double[] distances = filled(64, ratio * noise);
      assertThat(outcome(distances, noise, InferenceTier.FULL)).isEqualTo(atFull);
      assertThat(outcome(distances, noise, InferenceTier.NONE)).isEqualTo(atFull);
      assertThat(outcome(distances, noise, InferenceTier.REDUCED)).isEqualTo(atReduced);
    }
  }

  @Test
  void aTextOnWhichTheOracleHappensToBeExactDoesNotFailAProvider() {
    assertThat(outcome(filled(64, USUAL), 0.001, InferenceTier.FULL)).isEqualTo(PASSED);
  }

  @Test
  void aPreciseStartDoesNotHideACheaperEnd() {
    double[] distances = filled(2_000, USUAL);
    Arrays.fill(distances, 1_950, 2_000, 2.5 * USUAL);
    assertThat(outcome(distances, USUAL, InferenceTier.FULL)).isEqualTo(Assessment.LESS_PRECISE);
  }

  @Test
  void aFewUnluckyTokensAreNotRefunded() {
    assertThat(outcome(filled(8, 4 * USUAL), USUAL, InferenceTier.FULL)).isEqualTo(PASSED);
  }

  @Test
  void anAnswerThatTheConsumerSteersHasOnlyTheSecondLimit() {
    assertThat(outcome(filled(64, 3 * USUAL), new double[64], USUAL, InferenceTier.FULL, true))
        .isEqualTo(PASSED);
    assertThat(outcome(filled(64, 8 * USUAL), new double[64], USUAL, InferenceTier.FULL, true))
        .isEqualTo(Judge.WRONG_LOGITS);
  }

  @ParameterizedTest
  @CsvSource({
    "4.5, 1.7, REDUCED, passed",
    "4.5, 1.7, FULL, LESS_PRECISE",
    "1.0, 1.7, REDUCED, WRONG_SAMPLING",
    "5.4, 3.0, REDUCED, WRONG_SAMPLING"
  })
  void aProvidersOwnDistanceWidensItsSamplingCheck(
      double ratio, double bands, InferenceTier tier, String expected) {
    assertThat(
            outcome(filled(1_000, ratio * USUAL), filled(1_000, bands * BAND), USUAL, tier, true))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"64, WRONG_LOGITS", "4096, passed"})
  void aLongerAnswerMayHaveALongerUnluckyStretch(int tokens, String expected) {
    double[] distances = filled(tokens, USUAL);
    Arrays.fill(distances, 40, 50, 12 * USUAL);
    assertThat(outcome(distances, USUAL, InferenceTier.FULL)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1, 1.8, WRONG_SAMPLING", "2, 1.8, passed", "50, 3, WRONG_SAMPLING"})
  void noisyTextWidensTheSamplingCheckOnlyUpToACap(
      double noiseFactor, double bands, String expected) {
    double noise = noiseFactor * USUAL;
    assertThat(
            outcome(filled(64, noise), filled(64, bands * BAND), noise, InferenceTier.FULL, false))
        .isEqualTo(expected);
  }
}
