package network.assay.oracle.verify.inference;

import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;

/**
 * Decides whether hardware evidence binds an {@link Enclave} statement. The caller must also
 * compare the statement's device and model, and its id with the {@code attestation} of the offer or
 * window.
 */
public final class EnclaveCheck {
  public static final int EVIDENCE_BYTES_MAX = 256 * 1024;

  /** Collateral is judged at the evidence's own time, so old evidence could hide a revocation. */
  public static final long AGE_MAX_S = 86_400;

  private static final long CLOCK_AHEAD_MAX_S = 300;

  private EnclaveCheck() {}

  /** Whether {@link #check} accepts the age of evidence that was made at this Unix time. */
  public static boolean isCurrent(long madeAtS, long nowS) {
    long ageS = nowS - madeAtS;
    return ageS <= AGE_MAX_S && ageS >= -CLOCK_AHEAD_MAX_S;
  }

  /**
   * Judges the evidence. Hostile bytes give a rejection, never an exception.
   *
   * @param domain the InferenceMarket's
   * @param evidence an encoded {@link EvidencePackage}, without a family byte in front
   * @param nowS Unix time
   */
  public static Finding check(
      Eip712Domain domain, Enclave enclave, byte[] evidence, HardwareRules rules, long nowS) {
    if (evidence.length > EVIDENCE_BYTES_MAX) {
      return Finding.rejected(
          "TOO_LONG",
          evidence.length + " bytes",
          "at most " + EVIDENCE_BYTES_MAX + " bytes of evidence");
    }
    try {
      EvidencePackage parsed = EvidencePackage.parse(evidence);
      if (!isCurrent(parsed.madeAt(), nowS)) {
        long ageS = nowS - parsed.madeAt();
        return Finding.rejected(
            "WRONG_TIME", "an age of " + ageS + " s", "evidence from the last " + AGE_MAX_S + " s");
      }
      return rules.appraise(parsed, enclave.digest(domain));
    } catch (ProtocolException malformed) {
      return Finding.refused(malformed, "well-formed evidence");
    } catch (AttestException unusable) {
      return Finding.rejected(unusable.reason(), unusable.got(), unusable.want());
    }
  }
}
