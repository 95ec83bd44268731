package network.assay.contracts.protocol.inference;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** How closely a chat answer must follow the model's original weights. The order is the code. */
public enum InferenceTier {
  /** No tier is named. The manifest's own bands apply, or else those of {@link #FULL}. */
  NONE,
  /** 16-bit weights, or 8-bit integers. */
  FULL,
  /** Twice the tolerance, for FP8. It also admits some 5- and 6-bit weights. */
  REDUCED;

  /** The name in JSON and in settings. Empty for {@link #NONE}. */
  public String label() {
    return this == NONE ? "" : name().toLowerCase(Locale.ROOT);
  }

  /** Parses a {@link #label}. */
  public static Optional<InferenceTier> ofLabel(String label) {
    return Arrays.stream(values()).filter(tier -> tier.label().equals(label)).findFirst();
  }
}
