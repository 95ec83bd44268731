package network.assay.oracle.audit.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.Test;

/** Greedy answers of 200 times token 0, against re-runs that a test chooses. */
class JudgeTest {
  private static final int TOKENS = 200;
  private static final Prediction AGREES = row(0, 1);
  private static final Prediction DISAGREES = row(3, 1);

  /** Token 0 lies {@code below} the top; neighbouring logits differ by {@code step}. */
  private static Prediction row(float below, float step) {
    float[] logits = new float[Prediction.TOKENS];
    IntStream.range(0, logits.length).forEach(rank -> logits[rank] = -rank * step);
    TopLogits top = new TopLogits(IntStream.range(0, logits.length).toArray(), logits);
    return new Prediction(top, top, -below);
  }

  private static Finding decide(
      TopLogits reported, IntFunction<Prediction> first, IntFunction<Prediction> second) {
    List<TopLogits> logits = new ArrayList<>(Collections.nCopies(TOKENS, TopLogits.NONE));
    logits.set(0, reported);
    Sampling greedy = new Sampling(0, 1, Bytes32.ZERO, "", Sampler.LLAMA);
    return new Judge(
            new Bands(0.25, 0.15),
            greedy,
            new Transcript(new int[] {1}, new int[TOKENS], logits, Sampler.LLAMA))
        .decide(run ->
            IntStream.range(0, run.answer().length)
                .mapToObj(run.stepwise() ? second : first)
                .toList())
        .finding();
  }

  private static Finding decide(IntFunction<Prediction> first, IntFunction<Prediction> second) {
    return decide(AGREES.all().first(Sampling.TOP_K), first, second);
  }

  @Test
  void oneWrongTokenFailsAmongManyRightOnes() {
    IntFunction<Prediction> run = position -> position == 150 ? DISAGREES : AGREES;

    assertThat(decide(run, run)).isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void aFailureThatTheSecondRunDoesNotRepeatPasses() {
    assertThat(decide(position -> position == 9 ? DISAGREES : AGREES, _ -> AGREES))
        .isInstanceOf(Finding.Accepted.class);
  }

  @Test
  void runsThatDisagreeWithEachOtherBlameNobody() {
    assertThat(decide(at -> at == 9 ? DISAGREES : AGREES, at -> at == 9 ? row(3, 2) : AGREES))
        .isInstanceOf(Finding.Accepted.class);
  }

  @Test
  void unstableTextElsewhereDoesNotExcuseAWrongToken() {
    assertThat(
            decide(
                at -> at == 9 || at == 100 ? DISAGREES : AGREES,
                at -> at == 100 ? DISAGREES : at == 0 ? AGREES : row(at == 9 ? 3 : 0, 2)))
        .isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void reportingFewOrConvenientLogitsFails() {
    TopLogits unlikely =
        new TopLogits(IntStream.range(1000, 1020).toArray(), new float[Sampling.TOP_K]);

    assertThat(decide(AGREES.all().first(1), _ -> AGREES, _ -> AGREES))
        .isInstanceOf(Finding.Rejected.class);
    assertThat(decide(unlikely, _ -> AGREES, _ -> AGREES)).isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void drawsFollowTheReferenceGenerator() {
    // The C++ standard gives 4123659995 as the 10,000th word of the default seed.
    assertThat((long) (Draws.first(5000, 5489)[4999] * 0x1p32)).isEqualTo(4123659995L);
  }

  @Test
  void aMixtureOfExpertsMayHaveAnOutlierButNotOnlyOutliers() {
    Bands bands = new Bands(0.25, 0.25, true);
    assertThat(
            bands
                .scoreDistances(new Deviations(new double[] {3, 0.1}, new double[2], new double[2]))
                .fails())
        .isFalse();
    assertThat(
            bands
                .scoreDistances(new Deviations(new double[] {3}, new double[1], new double[1]))
                .fails())
        .isTrue();
  }
}
