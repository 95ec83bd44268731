package network.assay.agent.app.confidential;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.compose.GpuNonce;
import network.assay.oracle.verify.attest.internal.BoardRule;
import network.assay.oracle.verify.attest.internal.CoveredDevices;

/** A TDX guest with one confidential GPU or a whole board, whose reports the quote covers. */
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

  /** The host's quote, and then the reports of the GPUs and their switches. */
  private List<Evidence> evidence(Bytes32 reportData) throws PortException {
    if (!(cards instanceof DeviceReports gpu)) {
      throw new PortException("The GPUs must support attestation. Found: " + cards.describe());
    }
    gpu.requireProtectedMemory();
    List<Evidence> devices = new ArrayList<>(Companion.gpus(gpu).beside(reportData));
    for (DeviceReports.Report each : gpu.switchReports(GpuNonce.of(reportData))) {
      devices.add(new Evidence(Family.NVIDIA_SWITCH, each.report(), List.of(each.chain())));
    }
    requireBoard(devices);
    Evidence quote = host.report(CoveredDevices.reportData(reportData, devices));
    return Stream.concat(Stream.of(quote), devices.stream()).toList();
  }

  /** A consumer's policy may lack this rule, so the measured agent applies it too. */
  private static void requireBoard(List<Evidence> devices) throws PortException {
    Optional<String> objection = BoardRule.objection(devices.stream().map(Evidence::raw).toList());
    if (objection.isPresent()) {
      throw new PortException(
          "This VM has %s, so the host could read prompts on the links between GPUs. It needs %s."
              .formatted(objection.get(), BoardRule.EXPECTED));
    }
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
    int count = cards.cards().size();
    return host.describe() + (count == 1 ? ", with one GPU" : ", with " + count + " GPUs");
  }
}
