package network.assay.oracle.inference.manifest;

import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceTier;

/**
 * How far a checkpoint's answer may lie from the 32-bit pass, as a multiple of the distance of the
 * oracle's own BF16 pass. Listings of release 0.4.0 have none.
 *
 * @param noise the BF16 pass's usual distance, in logits
 * @param full above it, an answer is less precise than that tier promises
 * @param reduced above it, an answer is wrong at both tiers
 * @param hasReducedTier false if calibration found no room for weights of 6 to 8 bits
 */
public record RatioLimits(
    double noise, double full, double reduced, boolean hasReducedTier, AuditMethod method) {
  /** The band that limits an answer's running sum of the excess over {@code full}. */
  public static final String EXCESS = "ratioExcess";

  /** The entry of the bands with the longest text that calibration has compared. */
  public static final String CONTEXT = "ratioContext";

  private static final String NOISE = "noise";
  private static final String FULL = "ratioFull";
  private static final String REDUCED = "ratioReduced";
  private static final String TIERS = "tiers";

  /** Replaces {@link #FULL}, from which release 0.5.0 would claim that 4 bits are ruled out. */
  private static final String FULL_UNCHECKED = "ratioFullUnchecked";

  public RatioLimits(double noise, double full, double reduced, boolean hasReducedTier) {
    this(noise, full, reduced, hasReducedTier, AuditMethod.RELEASED);
  }

  private static String fullKey(AuditMethod method) {
    return method.checksPrecision() ? FULL : FULL_UNCHECKED;
  }

  /** Reads an untrusted manifest. Limits that make no sense count as none. */
  public static Optional<RatioLimits> of(Manifest manifest) {
    Map<String, Double> bands = manifest.bands();
    AuditMethod method = AuditMethod.of(manifest);
    RatioLimits limits =
        new RatioLimits(
            bands.getOrDefault(NOISE, 0.0),
            bands.getOrDefault(fullKey(method), 0.0),
            bands.getOrDefault(REDUCED, 0.0),
            bands.getOrDefault(TIERS, 1.0) > 1,
            method);
    boolean isValid = limits.noise > 0 && limits.full > 0 && limits.reduced >= limits.full;
    return Optional.of(limits).filter(_ -> isValid && manifest.modelKind().isUsedAsPublished());
  }

  /** The entries of a manifest's {@code bands}. */
  public Map<String, Double> toBands() {
    return Map.of(
        NOISE, noise, fullKey(method), full, REDUCED, reduced, TIERS, hasReducedTier ? 2.0 : 1.0);
  }

  /** The ratio up to which an answer passes. A request that names no tier means {@code full}. */
  public double of(InferenceTier tier) {
    return tier == InferenceTier.REDUCED && hasReducedTier ? reduced : full;
  }
}
