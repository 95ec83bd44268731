package network.assay.contracts.client.assay;

/** The result of one check of a deployment or a machine. */
public sealed interface CheckResult {
  String check();

  /** Whether the check failed or could not be run. An unknown result never counts as healthy. */
  default boolean isBad() {
    return this instanceof Rejected || this instanceof Inconclusive;
  }

  record Accepted(String check, String got) implements CheckResult {}

  /** The check passed, but with a note that the user should read. */
  record Noted(String check, String note) implements CheckResult {}

  record Rejected(String check, String got, String want) implements CheckResult {}

  /** The check could not be run. */
  record Inconclusive(String check, String missing) implements CheckResult {}
}
