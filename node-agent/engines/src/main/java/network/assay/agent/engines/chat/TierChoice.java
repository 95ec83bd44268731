package network.assay.agent.engines.chat;

import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.checkpoint.Yardstick;

/**
 * The best tier at which a checkpoint's engine can sell, from the ratio of its generated logits.
 *
 * @param tier the lowest one if the engine qualifies for none
 * @param limit that tier's limit of the ratio
 */
record TierChoice(double ratio, InferenceTier tier, double limit) {
  /** The share of a tier's limit that an engine may use. Other texts are less lucky. */
  static final double SHARE_MAX = 0.9;

  /** A provider that asked for {@code reduced} keeps that tier. */
  static TierChoice of(
      RatioLimits limits, LongSample sample, double distance, InferenceTier asked) {
    double ratio = distance / Yardstick.atLeastFloor(sample.noise(), limits.noise());
    boolean isFull = asked != InferenceTier.REDUCED && ratio <= SHARE_MAX * limits.full();
    InferenceTier tier =
        isFull || !limits.hasReducedTier() ? InferenceTier.FULL : InferenceTier.REDUCED;
    return new TierChoice(ratio, tier, limits.of(tier));
  }

  boolean qualifies() {
    return ratio <= SHARE_MAX * limit;
  }

  Optional<String> refusal(Manifest manifest) {
    if (qualifies()) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "Its generated logits have a ratio of %.2f, and at most %.2f qualifies for the tier %s. Serve the listed revision without further quantisation: %s",
            ratio,
            SHARE_MAX * limit,
            tier.label(),
            ServeCommand.forProvider(manifest)));
  }
}
