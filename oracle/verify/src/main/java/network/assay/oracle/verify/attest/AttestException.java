package network.assay.oracle.verify.attest;

/**
 * Malformed evidence or collateral, detected before any signature is checked. It has no stack
 * trace, because rejecting malicious input must be cheap.
 */
public final class AttestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String reason;
  private final String got;
  private final String want;

  /** Creates the exception. {@code reason} is a stable, upper-case error code. */
  public AttestException(String reason, String got, String want) {
    super(reason + ": got " + cut(got) + ", expected " + cut(want), null, false, false);
    this.reason = reason;
    this.got = cut(got);
    this.want = cut(want);
  }

  public String reason() {
    return reason;
  }

  public String got() {
    return got;
  }

  public String want() {
    return want;
  }

  private static String cut(String text) {
    String start = text.length() > 200 ? text.substring(0, 200) + "…" : text;
    StringBuilder line = new StringBuilder(start.length());
    start.chars().forEach(c -> line.append(Character.isISOControl(c) ? '?' : (char) c));
    return line.toString();
  }
}
