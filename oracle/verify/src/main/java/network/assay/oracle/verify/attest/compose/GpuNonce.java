package network.assay.oracle.verify.attest.compose;

import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Derives the nonce for a host's GPUs and switches from the host's report data. This ties their
 * reports to the host's quote, and so to the signing key, nonce, job and result that the quote
 * attests. See docs/PROTOCOL.md §5, "Attestation".
 */
public final class GpuNonce {
  private static final String TAG = "assay/attestation/gpu/v1";

  private GpuNonce() {}

  /**
   * Returns the nonce for the SPDM request.
   *
   * @param binding the first 32 bytes of the host's report data
   */
  public static Bytes32 of(Bytes32 binding) {
    return Keccak.hash(Bytes.start().utf8(TAG).raw(binding).toArray());
  }
}
