package network.assay.oracle.verify.attest.snp;

import java.util.Arrays;
import network.assay.oracle.verify.attest.compose.Need;

/** Determines which collateral is needed to verify an SNP report. */
public final class SnpNeeds {
  private SnpNeeds() {}

  /**
   * Returns the collateral needed for a report in any supported format.
   *
   * @throws network.assay.oracle.verify.attest.AttestException if the bytes are not a report
   */
  public static Need of(byte[] raw) {
    SnpReport report = SnpEvidence.read(raw).report();
    int idBytes = report.product().map(SnpProduct::chipIdBytes).orElse(64);
    return new Need.Amd(
        report.product(),
        report.signingKey() == 1,
        Arrays.copyOf(report.chipId(), idBytes),
        report.reportedTcb());
  }
}
