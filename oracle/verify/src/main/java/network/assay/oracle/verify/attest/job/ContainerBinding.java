package network.assay.oracle.verify.attest.job;

import java.util.List;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;

/**
 * What the quote of an attested container carries. It has its own tags, because an agent quotes
 * other jobs from its journal, which is safe only for work that oracles re-run.
 */
public final class ContainerBinding {
  private static final String RUN_TAG = "assay/attestation/container-run/v1";
  private static final String HOST_TAG = "assay/attestation/container/v1";

  private ContainerBinding() {}

  /**
   * The digest from which the GPUs' nonce is derived.
   *
   * @param job from {@link JobBinding}; its WorkCommit covers the image, command, input and outputs
   * @param orderHash covers the key to which the result is encrypted
   */
  public static Bytes32 run(Bytes32 job, Bytes32 orderHash) {
    return Keccak.hash(Bytes.start().utf8(RUN_TAG).raw(job).raw(orderHash).toArray());
  }

  /**
   * The host's report data. It covers the GPUs' reports, because anyone can have a card outside the
   * TEE answer the same nonce.
   *
   * @param evidence only the pieces of GPUs and switches count, in their order
   */
  public static Bytes32 reportData(Bytes32 run, List<Evidence> evidence) {
    Bytes out = Bytes.start().utf8(HOST_TAG).raw(run);
    for (Evidence piece : evidence) {
      if (piece.family() == Family.NVIDIA_GPU || piece.family() == Family.NVIDIA_SWITCH) {
        out.u8(piece.family().code()).raw(Keccak.hash(piece.raw())).u8(piece.attachments().size());
        piece.attachments().forEach(attachment -> out.raw(Keccak.hash(attachment)));
      }
    }
    return Keccak.hash(out.toArray());
  }
}
