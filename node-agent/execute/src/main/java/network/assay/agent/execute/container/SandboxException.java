package network.assay.agent.execute.container;

/**
 * The machine or its container engine failed; the message is a sentence for people. A job may have
 * caused it, unless it is a {@link HostFaultException}.
 */
public sealed class SandboxException extends Exception permits HostFaultException {
  private static final long serialVersionUID = 1L;

  public SandboxException(String message) {
    super(message);
  }

  public SandboxException(String message, Throwable cause) {
    super(message, cause);
  }
}
