package network.assay.agent.app.confidential;

import java.time.Instant;
import java.util.List;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.evidence.tee.Companion;
import network.assay.agent.evidence.tee.ReportSource;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.internal.CoveredDevices;

/** A TDX guest with one confidential GPU, whose report the quote covers. */
public record DstackTee(ReportSource host, Gpu cards, CollateralFor collateral, Clock clock)
    implements Tee {
  /** Finds what verifiers need beside the evidence. */
  @FunctionalInterface
  public interface CollateralFor {
    List<Collateral.Item> of(List<Evidence> evidence, Instant at) throws PortException;
  }

  @Override
  public Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException {
    List<Evidence> evidence = evidence(reportData);
    Instant now = Instant.ofEpochSecond(Math.max(notBeforeS, clock.wallMs() / 1_000));
    return AttestingTee.pack(now.getEpochSecond(), evidence, collateral.of(evidence, now));
  }

  /** The host's quote, and then the GPU's report. */
  private List<Evidence> evidence(Bytes32 reportData) throws PortException {
    if (!(cards instanceof DeviceReports gpu)) {
      throw new PortException("The GPUs must support attestation. Found: " + cards.describe());
    }
    List<Evidence> gpus = Companion.gpus(gpu).beside(reportData);
    if (gpus.size() > 1) {
      throw new PortException(
          "This VM has %d GPUs, and only one is supported. The agent cannot attest the links between GPUs, on which the host could read prompts."
              .formatted(gpus.size()));
    }
    gpu.requireProtectedMemory();
    return List.of(host.report(CoveredDevices.reportData(reportData, gpus)), gpus.getFirst());
  }

  @Override
  public boolean attests() {
    return true;
  }

  @Override
  public boolean attestsGpus() {
    return true;
  }

  @Override
  public String describe() {
    return host.describe() + ", with one GPU";
  }
}
