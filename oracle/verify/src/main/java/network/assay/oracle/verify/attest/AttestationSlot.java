package network.assay.oracle.verify.attest;

import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.verify.Finding;

/**
 * The result of checking section 12 of a bundle, the TEE evidence. Only evidence that the Order
 * required and the oracle accepted gets a digest in the evidence leaf. Otherwise the leaf records
 * "none", and the device is not shown as attested.
 *
 * @param finding has no effect on a grade that requires no TEE evidence
 * @param digest the leaf's attestationDigest
 */
public record AttestationSlot(Finding finding, Bytes32 digest) {

  /** The family code of a bundle that has no TEE evidence. */
  public static final int NONE = 0;

  private static final String TAG = "assay/attestation/v1";

  public static AttestationSlot of(Finding accepted, int family, byte[] evidence) {
    if (!accepted.holds() || family == NONE) {
      throw new IllegalArgumentException(
          "expected accepted evidence of a family, got " + accepted + " for family " + family);
    }
    return new AttestationSlot(accepted, digest(family, evidence));
  }

  /** Creates a result that does not mark the device as attested. */
  public static AttestationSlot without(Finding finding) {
    return new AttestationSlot(finding, EvidenceLeaf.ATTESTATION_NONE);
  }

  /** Returns {@code H(tag ‖ u8 family ‖ H(evidence))}. It can be recomputed from the bundle. */
  public static Bytes32 digest(int family, byte[] evidence) {
    return Keccak.hash(Bytes.start().utf8(TAG).u8(family).raw(Keccak.hash(evidence)).toArray());
  }

  /**
   * Returns a result without verifying TEE evidence. It is accepted if the Order requires no
   * attestation, and inconclusive if this oracle has no policy for it.
   */
  public static AttestationSlot judge(EvidenceBundle bundle, Grade grade) {
    return without(finding(bundle, grade));
  }

  private static Finding finding(EvidenceBundle bundle, Grade grade) {
    int family = bundle.attestationFamily();
    if (grade == Grade.ATTESTED) {
      return Finding.inconclusive(
          family == NONE
              ? "hardware evidence"
              : "rules of this oracle for hardware evidence of family " + family);
    }
    return Finding.accepted(
        family == NONE
            ? "none, and none was ordered"
            : "family "
                + family
                + " left unread: none was ordered, and the device is not shown as attested");
  }
}
