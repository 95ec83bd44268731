package network.assay.agent.execute;

import org.jspecify.annotations.Nullable;

/**
 * Somebody outside did not answer, or refused; the message is a sentence for people. The want stays
 * and is tried again.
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

  /** The peer did not answer at all, or could not work. A refusal is an answer. */
  public static PortException unreachable(String message, Throwable cause) {
    return new PortException(message, cause, true);
  }

  public boolean isUnreachable() {
    return isUnreachable;
  }
}
