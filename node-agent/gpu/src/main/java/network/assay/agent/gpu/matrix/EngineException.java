package network.assay.agent.gpu.matrix;

/** Thrown when a matrix engine fails. The message tells the provider how to fix the cause. */
public final class EngineException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public EngineException(String message) {
    super(message);
  }
}
