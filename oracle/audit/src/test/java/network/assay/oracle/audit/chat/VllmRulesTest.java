package network.assay.oracle.audit.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.llama.Prediction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VllmRulesTest {
  private static final int CONTROL = 100;

  /**
   * The tokens come from vLLM 0.32.0's GPU kernel, run in Triton's interpreter on the same logits.
   */
  @ParameterizedTest
  @CsvSource({
    "7, 1, 999 1825 1279 1455 872 839 1161 1145 1861 1915 34 314",
    "4000000000, 70000, 286 1632 881 278 1469 1130 1866 1117 1732 1251 1980 727"
  })
  void theGpuNoisePicksWhatTheKernelPicks(long seed, int promptTokens, String expected) {
    GumbelNoise noise = GumbelNoise.of(Sampler.VLLM_GPU, (int) seed, promptTokens, 12);
    assertThat(
            IntStream.range(0, 12)
                .mapToObj(position ->
                    IntStream.range(0, 2_000)
                        .boxed()
                        .max(
                            Comparator.comparingDouble(
                                id -> id % 7 * 0.25 / 0.7 + noise.at(position, id)))
                        .orElseThrow()
                        .toString()))
        .containsExactly(expected.split(" "));
  }

  @ParameterizedTest
  @ValueSource(floats = {1, 0.9f, 0.4f})
  void exactlyOneTokenHasNoMarginAndItPassesTopKAndTopP(float topP) {
    TopLogits row = logits(0.1f, Map.of());
    GumbelReplay replay =
        new GumbelReplay(new Sampling(1, topP, Bytes32.ZERO, "", Sampler.VLLM_CPU), 1, 200);
    double kept = -10 * Math.log(1 - topP * (1 - Math.exp(-2)));
    IntStream.range(0, 200)
        .forEach(position ->
            assertThat(
                    IntStream.range(0, row.size())
                        .filter(id -> replay.margin(position, row, id, row.logits()[id]) == 0))
                .singleElement()
                .matches(id -> id < kept));
  }

  @Test
  void aTokenThatOnlyOneMaskAllowsFailsNoAnswer() {
    TopLogits without = logits(1, Map.of());
    TopLogits with = logits(1, Map.of(CONTROL, 9f));
    Prediction allows = new Prediction(with, with, 0);
    Prediction forbids = new Prediction(with, without, Float.NEGATIVE_INFINITY);

    assertThat(passes(0, without, allows, true)).isTrue();
    assertThat(passes(CONTROL, with, forbids, true)).isTrue();
    assertThat(passes(0, without, allows, false)).as("an ordinary token is suppressed").isFalse();
    assertThat(passes(CONTROL, with, forbids, false))
        .as("an ordinary token breaks the grammar")
        .isFalse();
  }

  private static boolean passes(
      int token, TopLogits reported, Prediction reference, boolean mayDiffer) {
    Transcript transcript =
        new Transcript(
            new int[1],
            new int[] {token},
            List.of(reported.first(Sampling.TOP_K)),
            Sampler.VLLM_GPU);
    VllmMask mask = new VllmMask(transcript, id -> mayDiffer && id == CONTROL);
    return new Judge(
            new Bands(0.25, 0.25),
            new Sampling(0, 1, Bytes32.ZERO, "grammar", Sampler.VLLM_GPU),
            transcript)
        .decide(_ -> mask.apply(List.of(reference)), _ -> List.of(reference))
        .finding()
        .holds();
  }

  private static TopLogits logits(float step, Map<Integer, Float> more) {
    Map<Integer, Float> all = new HashMap<>(more);
    IntStream.range(0, Prediction.TOKENS).forEach(id -> all.put(id, -id * step));
    return TopLogits.sorted(all);
  }
}
