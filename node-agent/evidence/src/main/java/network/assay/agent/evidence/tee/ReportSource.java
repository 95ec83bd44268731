package network.assay.agent.evidence.tee;

import network.assay.agent.execute.PortException;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;

/** TEE hardware that signs the caller's report data together with its software's measurements. */
public interface ReportSource {
  /** The size of the report data for all supported TEEs. Shorter data is padded with zeros. */
  int REPORT_DATA_BYTES = 64;

  Family family();

  /**
   * Returns evidence that contains the report data.
   *
   * @param reportData exactly {@link #REPORT_DATA_BYTES} bytes
   * @throws PortException if the hardware is missing or busy, or its response is invalid
   */
  Evidence report(byte[] reportData) throws PortException;

  String describe();
}
