package network.assay.oracle.node.error;

/** A failure whose message is shown to the operator as it is. */
public final class OracleProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public OracleProblem(String message) {
    super(message);
  }

  public OracleProblem(String message, Throwable cause) {
    super(message, cause);
  }
}
