package network.assay.oracle.verify.attest;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Passes attestation evidence to the verifier for its family, such as TDX or SEV-SNP. */
public final class Attestation {

  private final List<FamilyVerifier> verifiers;

  /** Uses these verifiers in order. The first one that recognises the evidence handles it. */
  public Attestation(List<FamilyVerifier> verifiers) {
    this.verifiers = List.copyOf(verifiers);
  }

  /** Detects the evidence's family from its format, without verifying it. */
  public Optional<Family> detect(byte[] raw) {
    for (FamilyVerifier verifier : verifiers) {
      Optional<Family> family = verifier.detect(raw);
      if (family.isPresent()) {
        return family;
      }
    }
    return Optional.empty();
  }

  /**
   * Verifies the evidence with its family's {@link FamilyVerifier#appraise}.
   *
   * @throws AttestException if the evidence is malformed, or its family is not supported
   */
  public Appraisal appraise(
      Evidence evidence,
      Collateral collateral,
      TrustAnchors anchors,
      Expectations expectations,
      Policy policy,
      Instant at) {
    for (FamilyVerifier verifier : verifiers) {
      if (verifier.verifies(evidence.family())) {
        return verifier.appraise(evidence, collateral, anchors, expectations, policy, at);
      }
    }
    throw new AttestException(
        "UNKNOWN_FAMILY", evidence.family().label(), "a family that this build verifies");
  }
}
