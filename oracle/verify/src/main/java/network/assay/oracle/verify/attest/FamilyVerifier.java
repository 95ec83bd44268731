package network.assay.oracle.verify.attest;

import java.time.Instant;
import java.util.Optional;

/** Verifies the evidence of one family, or of several families that share a format. */
public interface FamilyVerifier {

  /** Detects the family from the format, if this verifier supports it. Cheap, and never throws. */
  Optional<Family> detect(byte[] raw);

  boolean verifies(Family family);

  /**
   * Runs every check for which the evidence and the collateral suffice.
   *
   * @param at the time at which everything must be valid; the system clock is never read
   * @throws AttestException if the evidence is malformed
   */
  Appraisal appraise(
      Evidence evidence,
      Collateral collateral,
      TrustAnchors anchors,
      Expectations expectations,
      Policy policy,
      Instant at);
}
