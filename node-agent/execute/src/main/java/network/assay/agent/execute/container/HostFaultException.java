package network.assay.agent.execute.container;

/**
 * A container that has nothing of any job failed to start. So no consumer has caused this, and the
 * message quotes no consumer's data.
 */
public final class HostFaultException extends SandboxException {
  private static final long serialVersionUID = 1L;

  public HostFaultException(String message) {
    super(message);
  }
}
