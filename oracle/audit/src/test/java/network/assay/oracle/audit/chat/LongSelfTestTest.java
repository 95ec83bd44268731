package network.assay.oracle.audit.chat;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.vllm.TokenEngine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server's two passes, at given distances from a sample whose noise is 0.1. */
class LongSelfTestTest {
  private static final RatioLimits LIMITS = new RatioLimits(0.1, 1.6, 5.5, true);
  private static final LongSample SAMPLE =
      new LongSample(100, new ReferenceLogits.Sample(new int[] {1}, List.of(logits(0))), 0.1);

  private static TopLogits logits(float distance) {
    return new TopLogits(new int[] {1, 2}, new float[] {9 + distance, 5 - distance});
  }

  private static void check(float distance, float noise) {
    LongSelfTest.require(
        SAMPLE,
        LIMITS,
        new TokenEngine.Passes(
            List.of(new TokenEngine.Row(logits(distance), 9)),
            List.of(new TokenEngine.Row(logits(distance + noise), 9))));
  }

  @ParameterizedTest
  @CsvSource({"0, 0.1", "0.04, 0.13", "0.04, 0.08"})
  void aServerNearTheCalibrationIsAccepted(float distance, float noise) {
    assertThatCode(() -> check(distance, noise)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "0.06, 0.1, lies 0.060 from",
    "0, 0.15, a noise of 0.150",
    "0, 0.07, a noise of 0.070",
    "0, 0, a noise of 0.000",
    "NaN, 0.1, a noise of 0.000"
  })
  void aServerWithOtherLogitsOrOtherNoiseIsRefused(float distance, float noise, String cause) {
    assertThatThrownBy(() -> check(distance, noise))
        .isInstanceOf(ModelException.class)
        .hasMessageContaining(cause);
  }
}
