package network.assay.agent.execute;

import org.jspecify.annotations.Nullable;

/**
 * An external service did not respond, or refused a request. The message is a readable sentence.
 * The effect that failed stays pending and is retried.
 */
public final class PortException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isUnreachable;

  public PortException(String message) {
    this(message, null, false);
  }

  public PortException(String message, Throwable cause) {
    this(message, cause, false);
  }

  private PortException(String message, @Nullable Throwable cause, boolean isUnreachable) {
    super(message, cause);
    this.isUnreachable = isUnreachable;
  }

  /** Creates the exception for a peer that is down or unavailable, as opposed to refusing. */
  public static PortException unreachable(String message, Throwable cause) {
    return new PortException(message, cause, true);
  }

  public boolean isUnreachable() {
    return isUnreachable;
  }
}
