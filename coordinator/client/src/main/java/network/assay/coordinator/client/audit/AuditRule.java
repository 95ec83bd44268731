package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.ConsumerException;
import network.assay.oracle.verify.replica.AuditRate;
import network.assay.oracle.verify.replica.Canaries;

/**
 * Decides when a provider is tested, and limits the cost of tests. It does no I/O.
 *
 * <p>These jobs are paid on the consumer's acceptance, so a wrong answer costs no stake. A provider
 * that is caught loses only the job's pay and this consumer's future orders, whose value is
 * estimated as the total paid to the provider so far. So a provider that has earned little is
 * tested in every job, and others less often.
 *
 * @param sharePercent the test budget, as a percentage of the cost of jobs
 */
public record AuditRule(int sharePercent) {
  public static final int SHARE_PERCENT = 10;

  /** The least probability of a correct answer at which a provider's jobs may go untested. */
  static final double SURE = 0.95;

  /**
   * The test budget starts as if this many jobs had been paid, as all providers begin untrusted.
   */
  private static final int JOBS_AHEAD = 100;

  private static final int SHARE_PERCENT_MAX = 100;

  public AuditRule {
    if (sharePercent < 1 || sharePercent > SHARE_PERCENT_MAX) {
      throw new ConsumerException(
          "AUDIT_SHARE",
          "The audit share must be from 1 to 100 percent, but is " + sharePercent + ".");
    }
  }

  /** The next action for the provider that would get a job. */
  sealed interface Step {}

  /**
   * Order the job, and pay on delivery without a test.
   *
   * @param isShort whether a due test is skipped because the budget is spent
   */
  record Trust(boolean isShort) implements Step {}

  /** Test the provider first, by ordering an earlier task whose answer is known. */
  record Test(Canaries.Canary canary) implements Step {}

  /**
   * Order the job from this provider and from another one, and compare the results.
   *
   * @param isStranger whether the provider is untrusted, and so paid only if the results agree
   */
  record Compare(boolean isStranger) implements Step {}

  /** Skip the provider, because it is untrusted and the test budget is spent. */
  record PassOver() implements Step {}

  /** Whether a provider is trusted at this price, so that only a sample of its jobs is tested. */
  boolean covers(Standing owner, BigInteger price) {
    return !owner.isExcluded()
        && owner.credibility() >= SURE
        && AuditRate.isCovered(price, owner.paid(), AuditRate.PPM);
  }

  /**
   * Returns the test rate for a provider's jobs at this price, in parts per million. The rate is at
   * least half of {@code sharePercent}, so that even a long-trusted provider is tested.
   */
  public int ratePpm(Standing owner, BigInteger price) {
    return covers(owner, price)
        ? Math.max(
            AuditRate.ppm(price, owner.paid(), AuditRate.PPM), sharePercent * AuditRate.PPM / 200)
        : AuditRate.PPM;
  }

  /** Returns the remaining test budget. It can be negative if {@code sharePercent} was lowered. */
  BigInteger left(AuditBook book, BigInteger price) {
    return book.jobsPaid()
        .add(price.multiply(BigInteger.valueOf(JOBS_AHEAD)))
        .multiply(BigInteger.valueOf(sharePercent))
        .divide(BigInteger.valueOf(100))
        .subtract(book.testsPaid());
  }

  /**
   * Chooses the next action for a provider.
   *
   * @param seed a fresh secret random value
   */
  Step next(AuditBook book, Address owner, Bytes32 kind, BigInteger price, Bytes32 seed) {
    Standing standing = book.standing(owner);
    boolean isStranger = !covers(standing, price);
    if (!Canaries.isDue(seed, ratePpm(standing, price))) {
      return new Trust(false);
    }
    if (left(book, price).compareTo(price) < 0) {
      return isStranger ? new PassOver() : new Trust(true);
    }
    Optional<Canaries.Canary> canary = book.canary(owner, kind, seed);
    return canary.isPresent() ? new Test(canary.get()) : new Compare(isStranger);
  }
}
