package network.assay.oracle.collateral;

/** Thrown if collateral (a hardware vendor's data for attestation) is invalid or unavailable. */
public final class CollateralException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final String reason;

  /** Creates an exception whose {@code reason} is a stable upper-case error code. */
  public CollateralException(String reason, Object got, Object want) {
    super(reason + ": got " + got + ", expected " + want);
    this.reason = reason;
  }

  public CollateralException(String reason, Object got, Object want, Throwable cause) {
    super(reason + ": got " + got + ", expected " + want, cause);
    this.reason = reason;
  }

  public String reason() {
    return reason;
  }
}
