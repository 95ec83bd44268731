package network.assay.oracle.verify.attest.tpm;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.attest.x509.VerifyKey;

/**
 * Parsed TPM evidence, independent of its input format.
 *
 * @param quotes the signed quotes; at least one, unless there is an HCL report
 * @param hcl Azure's paravisor report, which attests the key
 * @param hardware the VCEK or the TD quote that is needed to verify the HCL report
 * @param attestationKey the key's TPM public area
 * @param plainKey a bare public key, whose usage restrictions are unknown
 * @param delivered the certificates embedded in the evidence itself
 * @param certificates candidate certificates of the key and its issuers, from all sources
 * @param eventLog the log of measured events
 * @param unread the name of a part that other verifiers check and this one cannot parse
 */
record TpmEvidence(
    List<SignedQuote> quotes,
    Optional<HclReport> hcl,
    Optional<byte[]> hardware,
    Optional<TpmPublic> attestationKey,
    Optional<VerifyKey> plainKey,
    List<byte[]> delivered,
    List<byte[]> certificates,
    Optional<byte[]> eventLog,
    Optional<String> unread) {

  /** Creates evidence that holds only quotes, with no information about their key. */
  static TpmEvidence of(List<SignedQuote> quotes) {
    return new TpmEvidence(
        List.copyOf(quotes),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a copy with a paravisor report and its VCEK or TD quote. */
  TpmEvidence vouched(Optional<HclReport> report, Optional<byte[]> beside) {
    return new TpmEvidence(
        quotes,
        report,
        beside,
        attestationKey,
        plainKey,
        delivered,
        certificates,
        eventLog,
        unread);
  }

  /** Returns a copy with the other parts that were embedded in the evidence. */
  TpmEvidence with(
      Optional<TpmPublic> key, List<byte[]> certs, Optional<byte[]> log, Optional<String> part) {
    return new TpmEvidence(quotes, hcl, hardware, key, plainKey, certs, certs, log, part);
  }

  /** Returns a copy with the given certificates, and missing parts taken from attachments. */
  TpmEvidence beside(
      Optional<HclReport> report,
      Optional<TpmPublic> key,
      Optional<VerifyKey> alone,
      List<byte[]> certs,
      Optional<byte[]> log) {
    return new TpmEvidence(
        quotes,
        hcl.or(() -> report),
        hardware,
        attestationKey.or(() -> key),
        plainKey.or(() -> alone),
        delivered,
        certs,
        eventLog.or(() -> log),
        unread);
  }

  /** Returns the key that verifies the quotes, from the HCL report or the public area. */
  Optional<VerifyKey> key() {
    return hcl.map(HclReport::attestationKey).or(() -> attestationKey.map(TpmPublic::key));
  }
}
