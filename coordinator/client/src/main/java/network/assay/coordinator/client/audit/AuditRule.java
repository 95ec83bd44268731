package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.ConsumerException;
import network.assay.oracle.verify.replica.AuditRate;
import network.assay.oracle.verify.replica.Canaries;

/**
 * When an owner is tested, and what that may cost. Pure.
 *
 * <p>A wrong answer to a job that is paid on its consumer's word costs no stake. What it costs is
 * the pay, and what this consumer would still have ordered: taken to be as much as he paid him so
 * far. So an owner who earned little is tested in every job, and one who earned much more seldom.
 *
 * @param sharePercent of what jobs cost that tests may cost at most
 */
public record AuditRule(int sharePercent) {
  public static final int SHARE_PERCENT = 10;

  /** From which on an answer is taken without another's. */
  static final double SURE = 0.95;

  /** So many jobs' share may be spent before they are ordered: the first owners are strangers. */
  private static final int JOBS_AHEAD = 100;

  private static final int SHARE_PERCENT_MAX = 100;

  public AuditRule {
    if (sharePercent < 1 || sharePercent > SHARE_PERCENT_MAX) {
      throw new ConsumerException(
          "AUDIT_SHARE",
          "The audit share must be from 1 to 100 percent, but is " + sharePercent + ".");
    }
  }

  /** What comes before, or with, a job that an owner would get. */
  sealed interface Step {}

  /**
   * The job itself, paid when it is there.
   *
   * @param isShort whether a test was due that the budget does not allow
   */
  record Trust(boolean isShort) implements Step {}

  /** An earlier work in its place, whose answer is known. */
  record Test(Canaries.Canary canary) implements Step {}

  /**
   * The job, which another owner does, too.
   *
   * @param isStranger whether he is paid only once they agree
   */
  record Compare(boolean isStranger) implements Step {}

  /** Nothing: he is a stranger, and there is no money to test him. */
  record PassOver() implements Step {}

  /** Whether somebody's answer at this price is taken without looking at every one. */
  boolean covers(Standing owner, BigInteger price) {
    return !owner.isExcluded()
        && owner.credibility() >= SURE
        && AuditRate.isCovered(price, owner.paid(), AuditRate.PPM);
  }

  /**
   * How many of an owner's jobs at a price are tests, in parts per million; at least half of the
   * share, so that whoever was honest for long is found, too.
   */
  public int ratePpm(Standing owner, BigInteger price) {
    return covers(owner, price)
        ? Math.max(
            AuditRate.ppm(price, owner.paid(), AuditRate.PPM), sharePercent * AuditRate.PPM / 200)
        : AuditRate.PPM;
  }

  /** What tests may still cost; negative where the share was made smaller. */
  BigInteger left(AuditBook book, BigInteger price) {
    return book.jobsPaid()
        .add(price.multiply(BigInteger.valueOf(JOBS_AHEAD)))
        .multiply(BigInteger.valueOf(sharePercent))
        .divide(BigInteger.valueOf(100))
        .subtract(book.testsPaid());
  }

  /**
   * Decides.
   *
   * @param seed secret, and another each time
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
