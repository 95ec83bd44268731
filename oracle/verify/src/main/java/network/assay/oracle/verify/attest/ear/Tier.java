package network.assay.oracle.verify.attest.ear;

import java.util.Locale;
import network.assay.oracle.verify.attest.AttestException;
import tools.jackson.databind.JsonNode;

/**
 * A trustworthiness tier of AR4SI (Attestation Results for Secure Interactions), ordered from best
 * to worst. NONE makes no assertion, and ranks below AFFIRMING.
 */
public enum Tier {
  /** The verifier affirms trust (2 to 31, or -32 to -2). */
  AFFIRMING(2),
  /** The verifier makes no assertion (-1 to 1). */
  NONE(0),
  /** Trusted only with reservations (32 to 95, or -96 to -33). */
  WARNING(32),
  /** Not to be trusted (96 to 127, or -128 to -97). */
  CONTRAINDICATED(96);

  private final int number;

  Tier(int number) {
    this.number = number;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Tier of(int value) {
    if (value >= -1 && value <= 1) {
      return NONE;
    }
    if (value >= -32 && value <= 31) {
      return AFFIRMING;
    }
    return value >= -96 && value <= 95 ? WARNING : CONTRAINDICATED;
  }

  /** Parses a tier from its name or its number. */
  static Tier parse(JsonNode node) {
    for (Tier tier : values()) {
      boolean word = node.isString() && node.stringValue().equals(tier.label());
      boolean number =
          node.isIntegralNumber() && node.canConvertToInt() && node.intValue() == tier.number;
      if (word || number) {
        return tier;
      }
    }
    throw new AttestException(
        Ear.REASON, "status " + node, "none, affirming, warning or contraindicated");
  }
}
