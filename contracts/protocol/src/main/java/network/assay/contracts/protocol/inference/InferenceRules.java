package network.assay.contracts.protocol.inference;

import java.util.List;
import java.util.Optional;

/**
 * What a request is judged by. It is signed as part of {@link InferenceRequest#flags}: the tier in
 * bits 2 and 3, and the version in bits 4 to 7.
 *
 * @param version of the rules for parsing and limiting requests; 0 is that of release 0.2.0
 */
public record InferenceRules(int version, InferenceTier tier) {
  /** The newest version that applies to every model. */
  public static final int VERSION = 3;

  /**
   * Adds tiers for checkpoints, which are judged by a ratio. An oracle announces it for each model
   * that it evaluates on a reference server. Requests are parsed as in {@link #VERSION}.
   */
  public static final int RATIOS = 4;

  /**
   * Adds sealed turns and {@link Surcharge surcharges}, and only requests with one of those name
   * it. It does not imply {@link #RATIOS}, which oracles still announce for each model.
   */
  public static final int NEWEST = 5;

  /** The rules of a request that names none. */
  public static final InferenceRules UNVERSIONED = new InferenceRules(0, InferenceTier.NONE);

  public static final InferenceRules FULL = new InferenceRules(VERSION, InferenceTier.FULL);

  private static final List<InferenceTier> TIERS = List.of(InferenceTier.values());

  /** The newest rules that both this build and an offer support. */
  public static InferenceRules agreed(int offeredVersion, InferenceTier tier) {
    return offeredVersion <= 0
        ? UNVERSIONED
        : new InferenceRules(Math.min(offeredVersion, NEWEST), tier);
  }

  /** Empty if this build does not know the version or the tier. */
  public static Optional<InferenceRules> ofFlags(int flags) {
    int version = flags >> 4;
    int tier = (flags >> 2) & 3;
    return version <= NEWEST && tier < (version == 0 ? 1 : TIERS.size())
        ? Optional.of(new InferenceRules(version, TIERS.get(tier)))
        : Optional.empty();
  }

  /** Whether a device that offers these rules can accept a request that names the others. */
  public boolean serves(InferenceRules asked) {
    return asked.version <= version && (tier == InferenceTier.FULL || asked.tier == tier);
  }

  public int flags() {
    return (version << 4) | (TIERS.indexOf(tier) << 2);
  }
}
