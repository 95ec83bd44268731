package network.assay.agent.evidence;

import java.util.List;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.EvidenceBundle.SignedBatch;
import network.assay.contracts.protocol.EvidenceBundle.SignedNonce;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.attest.job.ContainerBinding;
import network.assay.oracle.verify.attest.job.JobBinding;

/**
 * Assembles the evidence bundle that the oracles verify. The encoding is deterministic except for
 * the attestation, so the bundle must be journaled before it is uploaded.
 */
public final class BundleAssembler {
  private final DeviceSigner signer;
  private final Tee tee;

  public BundleAssembler(DeviceSigner signer, Tee tee) {
    this.signer = signer;
    this.tee = tee;
  }

  /**
   * Returns the encoded bundle.
   *
   * @param container section 13 of the bundle; empty if the job is not a container
   * @throws IllegalStateException if the bundle exceeds the oracles' size limit
   */
  public byte[] assemble(
      Ticket ticket,
      Signed<WorkCommit> commit,
      byte[] input,
      byte[] ciphertext,
      byte[] nonces,
      List<Journal.StoredBatch> batches,
      byte[] container)
      throws PortException {
    Signed<Accept> accept = signer.accept(ticket.accept());
    List<SignedBatch> telemetry =
        batches.stream().map(stored -> TelemetryChain.signed(signer, stored)).toList();
    Tee.Attestation attestation = attestation(ticket, commit.message(), Nonces.decode(nonces));
    byte[] bytes =
        new EvidenceBundle(
                ticket.assignment().spec(),
                ticket.order(),
                ticket.offer(),
                accept.message(),
                accept.signature(),
                commit.message(),
                commit.signature(),
                input,
                ciphertext,
                telemetry,
                Nonces.decode(nonces),
                attestation.family(),
                attestation.evidence(),
                container)
            .encode();
    if (bytes.length > EvidenceBundle.BYTES_MAX) {
      throw new IllegalStateException(
          "expected a bundle of at most "
              + EvidenceBundle.BYTES_MAX
              + " bytes, got "
              + bytes.length);
    }
    return bytes;
  }

  /** Returns TEE evidence only if the order requires it, because it identifies the machine. */
  private Tee.Attestation attestation(Ticket ticket, WorkCommit commit, List<SignedNonce> nonces)
      throws PortException {
    if (ticket.order().grade() != Grade.ATTESTED.code()) {
      return Tee.nothing();
    }
    Bytes32 bound =
        JobBinding.reportData(
            signer.device(),
            EvidenceBundle.oracleNonce(nonces),
            commit.jobId(),
            commit.digest(signer.market()));
    // The evidence must not predate the oracles' nonces, whose timestamps are in chain time.
    long notBeforeS = nonces.stream().mapToLong(SignedNonce::issuedAt).max().orElse(0);
    if (ticket.spec().isAttestedContainer()) {
      return tee.containers()
          .orElseThrow(() -> new PortException("This agent no longer attests containers."))
          .attest(ContainerBinding.run(bound, ticket.orderHash()), notBeforeS);
    }
    return tee.attest(bound, notBeforeS);
  }
}
