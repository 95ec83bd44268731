package network.assay.oracle.node.read;

/** A failed API request, with an HTTP status, an upper-case reason code and a message. */
public final class ReadProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String reason;

  public ReadProblem(int status, String reason, String sentence) {
    super(sentence, null, false, false);
    this.status = status;
    this.reason = reason;
  }

  public int status() {
    return status;
  }

  public String reason() {
    return reason;
  }
}
