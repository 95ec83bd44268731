package network.assay.oracle.verify.attest.tpm;

import java.util.Optional;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.eventlog.TdxRegisters;

/** Extracts the CPU's report or quote from vTPM evidence, so its collateral can be fetched. */
public final class HardwareBelow {
  private HardwareBelow() {}

  /**
   * Returns the CPU evidence that attests the vTPM's key, or empty if there is none.
   *
   * @throws network.assay.oracle.verify.attest.AttestException if the evidence is unusable
   */
  public static Optional<Evidence> of(Evidence evidence) {
    TpmEvidence read = TpmCollector.collect(evidence, Collateral.none());
    if (read.hcl().isEmpty()) {
      return Optional.empty();
    }
    HclReport hcl = read.hcl().get();
    if (hcl.hardware() == HclReport.Hardware.SNP) {
      return Optional.of(Evidence.of(Family.SNP, hcl.hardwareReport()));
    }
    return read.hardware()
        .or(() -> evidence.attachments().stream().filter(TdxRegisters::looksLike).findFirst())
        .map(quote -> Evidence.of(Family.TDX, quote));
  }
}
