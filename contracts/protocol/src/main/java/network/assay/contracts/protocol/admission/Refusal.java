package network.assay.contracts.protocol.admission;

/**
 * Why a job is not admitted.
 *
 * @param reason an error code, stable for programs
 * @param message a sentence for people; it never quotes an environment variable's value
 */
public record Refusal(String reason, String message) {
  @Override
  public String toString() {
    return reason + ": " + message;
  }
}
