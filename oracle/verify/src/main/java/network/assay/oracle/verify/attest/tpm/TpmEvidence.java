package network.assay.oracle.verify.attest.tpm;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.attest.x509.VerifyKey;

/**
 * Parsed TPM evidence, independent of its input format.
 *
 * @param quotes the signed quotes; at least one, unless {@code hcl} is present
 * @param hcl the report of Azure's firmware inside the VM (the paravisor), which attests the key
 * @param hardware the SNP certificate or the TDX quote that is needed to verify {@code hcl}
 * @param attestationKey the TPM's description of the key that signed the quotes
 * @param plainKey a bare public key, whose usage restrictions are unknown
 * @param delivered the certificates embedded in the evidence itself
 * @param certificates candidate certificates of the key and its issuers, from all sources
 * @param unread the name of an embedded hardware report whose format is not supported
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

  /** Returns a copy with Azure's report and the SNP certificate or TDX quote that verifies it. */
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

  /**
   * Returns a copy with the given attestation key, certificates and event log.
   *
   * @param part the name of an embedded hardware report whose format is not supported
   */
  TpmEvidence with(
      Optional<TpmPublic> key, List<byte[]> certs, Optional<byte[]> log, Optional<String> part) {
    return new TpmEvidence(quotes, hcl, hardware, key, plainKey, certs, certs, log, part);
  }

  /**
   * Returns a copy whose candidate certificates are {@code certs}. Each other argument is used only
   * if this evidence has no such value yet.
   */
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

  /** Returns the key that verifies the quotes, from {@code hcl} or else {@code attestationKey}. */
  Optional<VerifyKey> key() {
    return hcl.map(HclReport::attestationKey).or(() -> attestationKey.map(TpmPublic::key));
  }
}
