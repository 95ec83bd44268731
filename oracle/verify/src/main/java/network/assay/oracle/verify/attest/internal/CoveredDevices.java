package network.assay.oracle.verify.attest.internal;

import java.util.List;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.verify.attest.Evidence;

/**
 * Report data with which a host's quote covers its GPUs' reports. Any GPU can answer a nonce, so a
 * relay could otherwise replace the report of a revoked GPU with that of another.
 */
public final class CoveredDevices {
  private static final String TAG = "assay/attestation/covered-devices/v1";

  private CoveredDevices() {}

  /** The binding, followed by the hash of the evidence that comes after the host's. */
  public static byte[] reportData(Bytes32 binding, List<Evidence> devices) {
    Bytes covered = Bytes.start().utf8(TAG);
    for (Evidence piece : devices) {
      covered
          .u8(piece.family().code())
          .raw(Keccak.hash(piece.raw()))
          .u8(piece.attachments().size());
      piece.attachments().forEach(attachment -> covered.raw(Keccak.hash(attachment)));
    }
    return Bytes.start().raw(binding).raw(Keccak.hash(covered.toArray())).toArray();
  }
}
