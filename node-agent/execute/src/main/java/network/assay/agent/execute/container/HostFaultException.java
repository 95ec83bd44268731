package network.assay.agent.execute.container;

import java.util.Optional;

/**
 * A container that has nothing of any job failed to start. So no consumer has caused this, and the
 * message quotes no consumer's data.
 */
public final class HostFaultException extends SandboxException {
  private static final long serialVersionUID = 1L;

  /** What does not work. */
  public enum Part {
    /** Any container: the engine, its OCI runtime or the disk. */
    ENGINE,
    /** One device: its CDI file, its nodes or its hooks. */
    DEVICE,
    WRITABLE_ROOT,
    /** slirp4netns or the firewall. */
    OPEN_NETWORK,
    /** The SSH server of rentals. */
    SSH
  }

  private final Part part;
  private final String device;

  /**
   * A fault of one part.
   *
   * @param device its CDI name, for {@link Part#DEVICE}
   */
  public HostFaultException(Part part, Optional<String> device, String message) {
    super(message);
    this.part = part;
    this.device = device.orElse("");
  }

  public Part part() {
    return part;
  }

  /** The CDI name of the device that failed, if one did. */
  public Optional<String> device() {
    return Optional.of(device).filter(name -> !name.isEmpty());
  }
}
