package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import network.assay.oracle.verify.replica.Credibility;

/**
 * A provider's record in one consumer's audit history.
 *
 * @param passed the number of its answers that matched the majority
 * @param failed the number of answers that did not; one is enough to exclude the provider
 * @param jobs the number of paid jobs, including tests
 * @param paid the total paid for them, in token base units
 */
public record Standing(int passed, int failed, int jobs, BigInteger paid) {
  static final Standing STRANGER = new Standing(0, 0, 0, BigInteger.ZERO);

  /** The assumed fraction of providers that cheat. */
  static final double FAULTY = 0.2;

  public boolean isExcluded() {
    return failed > 0;
  }

  /** Returns a lower bound on the probability that the provider's unchecked answer is correct. */
  public double credibility() {
    return isExcluded() ? 0 : new Credibility(FAULTY, passed).value();
  }

  Standing plus(Standing more) {
    return new Standing(
        passed + more.passed, failed + more.failed, jobs + more.jobs, paid.add(more.paid));
  }
}
