package network.assay.agent.evidence.tee;

import java.util.ArrayList;
import java.util.List;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.compose.GpuNonce;

/** A source of further evidence, such as GPU reports, that accompanies the host's quote. */
@FunctionalInterface
public interface Companion {

  /**
   * Returns the evidence that accompanies one quote of the host.
   *
   * @param binding the first 32 bytes of that quote's report data
   * @throws PortException if the evidence is unavailable, which fails the whole attestation
   */
  List<Evidence> beside(Bytes32 binding) throws PortException;

  /** Returns a source of GPU reports, whose nonce is derived from the host's report data. */
  static Companion gpus(DeviceReports cards) {
    return new Gpus(cards);
  }

  record Gpus(DeviceReports cards) implements Companion {
    @Override
    public List<Evidence> beside(Bytes32 binding) throws PortException {
      List<Evidence> all = new ArrayList<>();
      for (DeviceReports.Report card : cards.reports(GpuNonce.of(binding))) {
        all.add(new Evidence(Family.NVIDIA_GPU, card.report(), List.of(card.chain())));
      }
      if (all.isEmpty()) {
        throw new PortException("This machine has no GPU to attest.");
      }
      return all;
    }
  }
}
