package network.assay.contracts.service;

/** An invalid configuration that prevents startup. The message is one sentence for the user. */
public final class ConfigProblem extends RuntimeException {
  public ConfigProblem(String message, Throwable cause) {
    super(message, cause);
  }

  public ConfigProblem(String message) {
    super(message);
  }
}
