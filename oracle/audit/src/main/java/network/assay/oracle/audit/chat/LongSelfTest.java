package network.assay.oracle.audit.chat;

import java.util.Arrays;
import java.util.Locale;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.vllm.PassPrecision;
import network.assay.oracle.models.vllm.TokenEngine;

/**
 * Tests a reference server on the manifest's long sample. Oracles that shared one faulty
 * implementation would otherwise fail honest providers together.
 */
final class LongSelfTest {
  /** Two 32-bit passes differ only where rounding changes a token's experts. */
  private static final double SHARE_OF_NOISE_MAX = 0.5;

  /** The BF16 pass is the yardstick, so it must be about as noisy as in the calibration. */
  private static final double NOISE_FACTOR_MAX = 1.4;

  private LongSelfTest() {}

  static void require(
      Manifest manifest, RatioLimits limits, RenderingCodec codec, TokenEngine server) {
    LongSample sample = LongSample.of(manifest);
    TokenEngine.Passes passes =
        server.bothPasses(
            codec.enginePrompt(sample.call()),
            sample.sample().answer(),
            Prediction.TOKENS,
            PassPrecision.yardstickOf(limits.method()));
    require(sample, limits, passes);
  }

  static void require(LongSample sample, RatioLimits limits, TokenEngine.Passes passes) {
    double distance = sample.distanceOf(passes.exact().stream().map(TokenEngine.Row::top).toList());
    if (distance > SHARE_OF_NOISE_MAX * limits.noise()) {
      throw new ModelException(
          String.format(
              Locale.ROOT,
              "After a long prompt, the reference server lies %.3f from the manifest's logits, but at most %.3f is allowed.",
              distance,
              SHARE_OF_NOISE_MAX * limits.noise()));
    }
    double noise = LogitDistance.mean(Arrays.stream(passes.noise()));
    if (!(noise <= NOISE_FACTOR_MAX * sample.noise()
        && sample.noise() <= NOISE_FACTOR_MAX * noise)) {
      throw new ModelException(
          String.format(
              Locale.ROOT,
              "The reference server's rounded pass has a noise of %.3f, but the calibration's had %.3f. They may differ by a factor of %.1f.",
              noise,
              sample.noise(),
              NOISE_FACTOR_MAX));
    }
  }
}
