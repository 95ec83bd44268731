package network.assay.contracts.client.assay;

import org.jspecify.annotations.Nullable;

/** Thrown when a deployment cannot continue. The message says why, and whether a retry helps. */
public final class DeploymentException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DeploymentException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
