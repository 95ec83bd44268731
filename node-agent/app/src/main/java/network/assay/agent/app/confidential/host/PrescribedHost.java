package network.assay.agent.app.confidential.host;

import java.util.Objects;
import network.assay.contracts.service.Json;

/**
 * The host for which the release is measured, from {@code node-agent/confidential/host.json}.
 *
 * @param driver the version of NVIDIA's driver in the guest image
 * @param keyProvider the MRENCLAVE of dstack's local key provider
 */
public record PrescribedHost(
    String system,
    String qemu,
    String dstack,
    String image,
    String driver,
    String keyProvider,
    int vcpus,
    String memory,
    Board board,
    String pciHole64Size,
    boolean hotplugOff) {

  /** The size of a VM with a whole Hopper board. */
  public record Board(int gpus, int switches, int vcpus, String memory) {}

  public static PrescribedHost ofThisRelease() {
    return Json.mapper()
        .readValue(
            Objects.requireNonNull(PrescribedHost.class.getResourceAsStream("host.json")),
            PrescribedHost.class);
  }
}
