package network.assay.oracle.node.loop;

/** Halts the event loop because memory and database have diverged. Only a restart recovers. */
public final class HaltException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public HaltException(String message, Throwable cause) {
    super(message, cause);
  }
}
