package network.assay.oracle.inference.manifest;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How every TEE runs a model that is sold sealed only. Anyone can list a manifest, so it holds
 * these typed values, and never a flag of the engine.
 *
 * @param hasFp8Cache whether the engine keeps keys and values in 8 bits
 * @param draftTokens how many tokens the checkpoint's own prediction head drafts; 0 for none
 */
public record SealedServing(boolean hasFp8Cache, int draftTokens) {
  public static final int DRAFT_TOKENS_MAX = 8;
  public static final SealedServing DEFAULT = new SealedServing(false, 0);

  static final String CACHE_PRECISION = "cachePrecision";
  static final String DRAFT_TOKENS = "draftTokens";
  private static final String FP8 = "fp8";

  public SealedServing {
    if (draftTokens < 0 || draftTokens > DRAFT_TOKENS_MAX) {
      throw new ModelException("A model drafts at most " + DRAFT_TOKENS_MAX + " tokens.");
    }
  }

  /** Reads an untrusted manifest. Each value has one spelling, so a model has one id. */
  public static SealedServing of(Manifest manifest) {
    String precision = manifest.settings().get(CACHE_PRECISION);
    String drafts = manifest.settings().get(DRAFT_TOKENS);
    if ((precision != null && !precision.equals(FP8))
        || (drafts != null && !drafts.matches("[1-9]"))) {
      throw new ModelException("The manifest's cachePrecision or draftTokens is not valid.");
    }
    return new SealedServing(precision != null, drafts == null ? 0 : Integer.parseInt(drafts));
  }

  /** The settings of a manifest in words, such as "fp8 cache, 3 draft tokens", if it has any. */
  public static Optional<String> describe(Manifest manifest) {
    List<String> parts = new ArrayList<>();
    Optional.ofNullable(manifest.settings().get(CACHE_PRECISION))
        .ifPresent(precision -> parts.add(precision + " cache"));
    Optional.ofNullable(manifest.settings().get(DRAFT_TOKENS))
        .ifPresent(count -> parts.add(count + " draft tokens"));
    return parts.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", parts));
  }

  public Map<String, String> toSettings() {
    Map<String, String> settings = new HashMap<>();
    if (hasFp8Cache) {
      settings.put(CACHE_PRECISION, FP8);
    }
    if (draftTokens > 0) {
      settings.put(DRAFT_TOKENS, Integer.toString(draftTokens));
    }
    return settings;
  }
}
