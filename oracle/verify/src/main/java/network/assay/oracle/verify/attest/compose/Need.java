package network.assay.oracle.verify.attest.compose;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.verify.attest.snp.SnpProduct;
import network.assay.oracle.verify.attest.x509.Cert;

/** Collateral that is needed to verify a piece of evidence. */
public sealed interface Need {

  /**
   * Intel's TCB info, quoting enclave identity, and the CRLs of the root and the PCK's CA.
   *
   * @param fmspc 12 hex digits; empty if the quote contains no PCK certificate
   * @param ca "platform" or "processor"; empty if the quote contains no PCK certificate
   */
  record Intel(boolean tdx, Optional<String> fmspc, Optional<String> ca) implements Need {}

  /**
   * AMD's certificate for a report's signing key, with its issuers and CRL.
   *
   * @param product empty for version 2 reports, which do not name the product
   * @param vlek whether the key is a VLEK, whose certificate only the cloud provider can fetch
   * @param chipId 64 bytes, or 8 for Turin; all zeros if the host masks it
   * @param reportedTcb the report's TCB version field, read as little-endian
   */
  @SuppressWarnings("ArrayRecordComponent") // The array is only passed on, never compared.
  record Amd(Optional<SnpProduct> product, boolean vlek, byte[] chipId, long reportedTcb)
      implements Need {}

  /**
   * One of NVIDIA's reference integrity manifests (RIMs).
   *
   * @param ids the ids under which the RIM service may have it, most likely first
   */
  record Manifest(List<String> ids) implements Need {}

  /** NVIDIA's OCSP response, which tells whether this certificate was revoked. */
  record Status(Cert cert, Cert issuer) implements Need {}
}
