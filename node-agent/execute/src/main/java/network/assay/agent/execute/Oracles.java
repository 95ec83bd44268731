package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.TelemetryNonce;

/**
 * The agent's client for the oracles. Each call goes to one oracle and returns its response
 * unverified, for {@link JobMachine} to validate.
 */
public interface Oracles {

  Signed<TelemetryNonce> nonce(Committee committee, Address oracle, long jobId)
      throws PortException;

  void telemetry(Committee committee, Address oracle, EvidenceBundle.SignedBatch batch)
      throws PortException;

  Signed<Ack> bundle(Committee committee, Address oracle, long jobId, byte[] bundle)
      throws PortException;

  Signed<DrawReveal> certificate(
      Committee committee, Address oracle, long jobId, Bytes32 bundleHash, List<Signed<Ack>> acks)
      throws PortException;

  void opening(Committee committee, Address oracle, Signed<Opening> opening, byte[] content)
      throws PortException;

  /**
   * Returns the sampling seeds for which this oracle still needs the sampled values. The list is
   * empty if the oracle does not support this call.
   */
  List<Signed<DrawReveal>> unopened(Committee committee, Address oracle, long jobId)
      throws PortException;
}
