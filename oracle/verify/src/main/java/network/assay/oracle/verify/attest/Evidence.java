package network.assay.oracle.verify.attest;

import java.util.List;

/**
 * Attestation evidence as a device submitted it.
 *
 * @param family the family that the device claims
 * @param raw the quote, report or document; at most {@link #RAW_BYTES_MAX}
 * @param attachments certificates, event logs and RIMs in any order; at most {@link
 *     #ATTACHMENTS_MAX}
 */
public record Evidence(Family family, byte[] raw, List<byte[]> attachments) {

  /** The size limit. The largest evidence observed is an event log of about 200 kB. */
  public static final int RAW_BYTES_MAX = 4 << 20;

  /** The limit on attachments. A host with 8 GPUs and 4 switches sends about 30. */
  public static final int ATTACHMENTS_MAX = 64;

  public Evidence {
    if (raw.length == 0 || raw.length > RAW_BYTES_MAX) {
      throw new AttestException(
          "EVIDENCE_SIZE", raw.length + " bytes", "1 to " + RAW_BYTES_MAX + " bytes");
    }
    if (attachments.size() > ATTACHMENTS_MAX) {
      throw new AttestException(
          "ATTACHMENT_COUNT", attachments.size() + "", "at most " + ATTACHMENTS_MAX);
    }
    attachments = List.copyOf(attachments);
  }

  public static Evidence of(Family family, byte[] raw) {
    return new Evidence(family, raw, List.of());
  }
}
