package network.assay.contracts.protocol;

/**
 * Thrown for input that violates the protocol, with an error code and the expected and actual
 * values.
 */
public final class ProtocolException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  public ProtocolException(
      String reason, Object want, @org.jspecify.annotations.Nullable Object got) {
    super(reason + ": expected " + want + ", got " + got);
    this.reason = reason;
  }

  /** Returns the stable, upper-case error code, such as {@code WRONG_LENGTH}. */
  public String reason() {
    return reason;
  }
}
