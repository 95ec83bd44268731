package network.assay.contracts.service;

/** Malformed or unexpected JSON. The message gives the location and the problem in one sentence. */
public final class JsonProblem extends RuntimeException {
  public JsonProblem(String message, Throwable cause) {
    super(message, cause);
  }
}
