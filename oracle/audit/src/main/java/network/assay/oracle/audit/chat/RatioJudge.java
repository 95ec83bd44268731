package network.assay.oracle.audit.chat;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.checkpoint.Yardstick;
import network.assay.oracle.verify.Finding;

/** Judges a checkpoint's answer relative to the rounding noise of its own text. */
public final class RatioJudge {
  /**
   * A forger can steer an answer into noisy text, so that widens the sampling check only so far.
   */
  private static final double SAMPLING_FACTOR_MAX = 2;

  /** A provider's own rounding moves its tokens, so its sampling band follows its distance. */
  private static final double SAMPLING_BAND_PER_DISTANCE = 1.5;

  /** The limits of the running sums are meant for answers of this length. */
  private static final int BASE_TOKENS = 64;

  private final RatioLimits limits;
  private final Bands bands;
  private final double excessMax;

  /**
   * An answer's ratio, and the share of each limit that it reached. A share above 1 fails.
   *
   * @param first of the limit of the tier {@code full}
   * @param second of the limit beyond which an answer is wrong
   * @param sampling of the sampling limit for an engine of this ratio
   * @param samplingAtFull of the sampling limit for an engine of the tier {@code full}
   * @param meanMargin in logits, with at most 1 for a token; only benchmarks read it
   */
  public record Shares(
      Optional<Assessment.Ratio> ratio,
      double first,
      double second,
      double sampling,
      double samplingAtFull,
      double meanMargin) {
    String text() {
      return String.format(
          Locale.ROOT,
          "ratio %s, at %.0f %% of the first limit and %.0f %% of the second; sampling at %.0f %% of its limit and %.0f %% of that for full",
          ratio.map(found -> String.format(Locale.ROOT, "%.2f", found.value())).orElse("unknown"),
          100 * first,
          100 * second,
          100 * sampling,
          100 * samplingAtFull);
    }
  }

  /** The manifest must have {@link RatioLimits}. */
  public RatioJudge(Manifest manifest) {
    this(
        RatioLimits.of(manifest).orElseThrow(),
        Bands.of(manifest, InferenceTier.NONE)
            .routed(CheckpointSettings.of(manifest).experts() > 0),
        Math.max(1, manifest.band(RatioLimits.EXCESS)));
  }

  public RatioJudge(RatioLimits limits, Bands bands, double excessMax) {
    this.limits = limits;
    this.bands = bands;
    this.excessMax = excessMax;
  }

  /**
   * Measures an answer.
   *
   * @param ownNoise the distance of the oracle's BF16 pass at each position
   */
  public Shares measure(Deviations deviations, double[] ownNoise) {
    Yardstick yardstick = new Yardstick(ownNoise, limits.noise());
    double[] distances = deviations.distances();
    // The band's own checks apply, once the deviations are scaled to it.
    Deviations forSecond =
        deviations.corrected(
            yardstick.noise(),
            (value, noise) -> value * bands.distance() / (limits.reduced() * noise));
    Optional<Assessment.Ratio> ratio = yardstick.ratio(distances, 0, distances.length);
    double lengthFactor = lengthFactor(distances.length);
    return new Shares(
        ratio,
        yardstick.largestExcess(distances, limits.full()) / excessMax / lengthFactor,
        bands.scoreDistances(forSecond).ratio() / lengthFactor,
        samplingShare(deviations, yardstick, engineFactor(ratio)),
        samplingShare(deviations, yardstick, 1),
        Arrays.stream(deviations.margins())
            .map(margin -> Math.clamp(margin, 0, 1))
            .average()
            .orElse(0));
  }

  /** An honest answer's largest running sum grows with the logarithm of its length. */
  private static double lengthFactor(int tokens) {
    return Math.max(1, Math.log(tokens) / Math.log(BASE_TOKENS));
  }

  /** It is 1 for a prefill forgery, whose logits are the real model's. */
  private double engineFactor(Optional<Assessment.Ratio> found) {
    double ratio = found.map(Assessment.Ratio::value).orElse(limits.reduced());
    double distance = Math.min(ratio, limits.reduced()) * limits.noise();
    return Math.max(1, SAMPLING_BAND_PER_DISTANCE * distance / bands.margin());
  }

  private double samplingShare(Deviations deviations, Yardstick yardstick, double engineFactor) {
    Deviations scaled =
        deviations.corrected(
            yardstick.noise(),
            (value, noise) ->
                value / engineFactor / Math.clamp(noise / limits.noise(), 1, SAMPLING_FACTOR_MAX));
    return bands.scoreMargins(scaled).ratio();
  }

  /**
   * Decides on a measured answer.
   *
   * @param isSteered whether the consumer could choose the answer's tokens. With the provider's own
   *     engine, it could pick the unluckiest at each position, so the first limit does not apply.
   */
  public Finding decide(Shares shares, InferenceTier tier, boolean isSteered) {
    if (shares.second() > 1 || shares.sampling() > 1) {
      String reason = shares.second() > 1 ? Judge.WRONG_LOGITS : Judge.WRONG_SAMPLING;
      return Finding.rejected(reason, shares.text(), "at most 100 %");
    }
    boolean promisesFull = limits.of(tier) < limits.reduced();
    boolean missesFull = (shares.first() > 1 && !isSteered) || shares.samplingAtFull() > 1;
    if (promisesFull && missesFull) {
      return Finding.rejected(Assessment.LESS_PRECISE, shares.text(), "at most 100 %");
    }
    return Finding.accepted("The answer was re-run: " + shares.text() + ".");
  }
}
