package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.Bytes32;

/** The source of GPU attestation reports, which supplement the evidence of the host's TEE. */
public interface DeviceReports {

  /** The maximum number of device reports attached to a TEE quote. It allows for eight GPUs. */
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
   * Returns an attestation report from each NVSwitch if the GPUs are in Hopper's protected PCIe
   * mode. In other modes the list is empty.
   *
   * @throws PortException if in that mode there is no switch, or one is not locked
   */
  default List<Report> switchReports(Bytes32 nonce) throws PortException {
    return List.of();
  }

  /** Throws if the host can read GPU memory, as in DevTools mode, where attestation still works. */
  default void requireProtectedMemory() throws PortException {
    throw new PortException("The GPU's driver does not state its confidential mode.");
  }
}
