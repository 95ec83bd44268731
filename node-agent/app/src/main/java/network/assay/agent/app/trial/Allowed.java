package network.assay.agent.app.trial;

import java.util.Locale;
import network.assay.contracts.protocol.inference.InferenceTier;

/** The best tier at which an answer would have passed, in ascending order. */
enum Allowed {
  NONE,
  REDUCED,
  FULL;

  /** A model without tiers is judged as {@code full}. */
  static Allowed of(InferenceTier tier) {
    return tier == InferenceTier.REDUCED ? REDUCED : FULL;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
