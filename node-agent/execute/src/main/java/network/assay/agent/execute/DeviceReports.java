package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.Bytes32;

/** The source of GPU attestation reports, which supplement the evidence of the host's TEE. */
public interface DeviceReports {

  /** The most reports attached to a host's quote: enough for eight GPUs, with headroom. */
  int DEVICES_MAX = 15;

  /**
   * One GPU's attestation report.
   *
   * @param report the SPDM request as it was sent, and the GPU's signed response
   * @param chain the GPU's certificates in PEM, leaf first
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record Report(byte[] report, byte[] chain) {}

  /**
   * Requests a report with this nonce from every GPU, in a fixed order.
   *
   * @throws PortException if any GPU gives no report, because a machine is attested only with all
   *     its GPUs
   */
  List<Report> reports(Bytes32 nonce) throws PortException;

  /**
   * Returns a report of every NVSwitch if the GPUs are in Hopper's protected PCIe mode, and
   * otherwise none.
   *
   * @throws PortException if in that mode there is no switch, or one is not locked
   */
  default List<Report> switchReports(Bytes32 nonce) throws PortException {
    return List.of();
  }

  /** Throws if the host can read GPU memory. GPUs in DevTools mode allow that, yet still attest. */
  default void requireProtectedMemory() throws PortException {
    throw new PortException("The GPU's driver does not state its confidential mode.");
  }
}
