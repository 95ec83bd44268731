package network.assay.oracle.verify.work;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.OpenedRow;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;

/**
 * An opening (the sampled part of a device's work) with its unverified signature. Anyone may have
 * relayed it, so bytes that the device did not sign never count against the device.
 *
 * @param bytes the encoded opening; for embeddings, as {@link OpenedRow#encode} writes it
 */
@SuppressWarnings("ArrayRecordComponent") // this record is never compared with equals
public record SignedOpening(byte[] bytes, Signature signature) {

  /**
   * The size limit of one opening. 124 rows of 384 dimensions take 0.6 MB with their Merkle paths.
   * Wider rows are split across several openings.
   */
  public static final int BYTES_MAX = 1 << 20;

  /** Whether {@code device} signed these bytes as an opening for the job of {@code commit}. */
  public boolean isBy(Address device, WorkCommit commit, Eip712Domain market) {
    if (bytes.length > BYTES_MAX) {
      return false;
    }
    Opening opening = new Opening(commit.jobId(), commit.workRoot(), Keccak.hash(bytes));
    Optional<Address> signer = Secp256k1.recover(opening.digest(market), signature);
    return signer.isPresent() && signer.get().equals(device);
  }
}
