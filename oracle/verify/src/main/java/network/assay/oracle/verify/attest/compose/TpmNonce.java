package network.assay.oracle.verify.attest.compose;

import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Derives the qualifying data (nonce) for a host's TPM, which ties the TPM's quote to the host's
 * TEE quote. See docs/PROTOCOL.md §5, "Attestation".
 */
public final class TpmNonce {
  private static final String TAG = "assay/attestation/tpm/v1";

  private TpmNonce() {}

  /**
   * Returns the complete extraData that the TPM's quote must contain.
   *
   * @param binding the first 32 bytes of the host's report data
   */
  public static Bytes32 of(Bytes32 binding) {
    return Keccak.hash(Bytes.start().utf8(TAG).raw(binding).toArray());
  }
}
