package network.assay.agent.execute;

import com.google.errorprone.annotations.CheckReturnValue;
import java.math.BigInteger;
import java.util.Objects;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.admission.AdmissionRules;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an assignment is for this device and has acceptable terms. The coordinator is not
 * trusted: the assignment must match the hashes on chain, and its offer must carry this device's
 * signature.
 */
public final class Admission {
  private static final int GRADE_MAX = Grade.ACCEPTED.code();

  private Admission() {}

  @CheckReturnValue
  public sealed interface Result {}

  public record Admitted(Ticket ticket) implements Result {}

  /** A permanent refusal, with a machine-readable reason and the actual and expected values. */
  public record Refused(String reason, String got, String want) implements Result {
    @Override
    public String toString() {
      return reason + ": got " + got + ", expected " + want;
    }
  }

  /** Runs the first half of admission: the checks that do not need the chain. */
  public static Result examine(
      Assignment assignment, DeviceProfile self, Predicate<JobSpec> runnable) {
    Order order = assignment.order();
    Offer offer = assignment.offer().message();
    if (!offer.device().equals(self.device())) {
      return refused("OTHER_DEVICE", offer.device(), self.device());
    }
    Eip712Domain market;
    try {
      market = self.markets().ofUnit(offer.unit());
    } catch (ProtocolException notSold) {
      return refused("UNSUPPORTED_UNIT", offer.unit(), "a unit that is sold here");
    }
    if (!assignment.offer().signedBy(self.device(), market)) {
      return refused("NOT_OUR_OFFER", "a signature of another key, chain or market", self.device());
    }
    Bytes32 orderHash = order.digest(market);
    Bytes32 offerHash = offer.digest(market);
    int attempt = attemptOf(assignment.jobId(), offer.unit(), orderHash, order.attemptsMax());
    if (attempt == 0) {
      return refused(
          "WRONG_JOB_ID", JobIds.text(assignment.jobId()), "an attempt at order " + orderHash);
    }
    if (!order.offerHash().isZero() && !order.offerHash().equals(offerHash)) {
      return refused("ORDER_FOR_OTHER_OFFER", offerHash, order.offerHash());
    }
    Refused refused = terms(order, offer);
    return refused != null
        ? refused
        : specification(assignment, orderHash, offerHash, attempt, runnable);
  }

  private static int attemptOf(long jobId, int unit, Bytes32 orderHash, int attemptsMax) {
    for (int attempt = 1; attempt <= attemptsMax; attempt++) {
      if (JobIds.of(unit, orderHash, attempt) == jobId) {
        return attempt;
      }
    }
    return 0;
  }

  private static @Nullable Refused terms(Order order, Offer offer) {
    if (offer.price().compareTo(order.priceMax()) > 0
        || offer.price().compareTo(order.amount()) > 0) {
      return refused("PRICE_BELOW_OFFER", order.priceMax().min(order.amount()), offer.price());
    }
    long durationS = durationS(order, offer);
    if (durationS < offer.durationMinS() || durationS > offer.durationMaxS()) {
      return refused(
          "RUN_WINDOW_NOT_OFFERED",
          durationS,
          offer.durationMinS() + " to " + offer.durationMaxS());
    }
    // Check the range first: Java wraps shifts above 31, which would test the wrong grade bit.
    if (order.grade() > GRADE_MAX || (offer.grades() & (1 << order.grade())) == 0) {
      return refused("GRADE_NOT_OFFERED", order.grade(), "a bit of " + offer.grades());
    }
    if (order.resultKey().isZero()) {
      return refused("NO_RESULT_KEY", order.resultKey(), "an X25519 key");
    }
    return null;
  }

  /**
   * Returns the duration in seconds that is compared with the offer's limits. For a job paid by the
   * second, this is the time that the order's amount buys. Otherwise it is the order's run window.
   */
  private static long durationS(Order order, Offer offer) {
    return offer.unit() == Offer.RATE
        ? order.amount().divide(offer.price()).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue()
        : order.runWindowS();
  }

  private static Result specification(
      Assignment assignment,
      Bytes32 orderHash,
      Bytes32 offerHash,
      int attempt,
      Predicate<JobSpec> runnable) {
    byte[] bytes = assignment.spec();
    Bytes32 specHash = JobSpec.hash(bytes);
    if (!specHash.equals(assignment.order().specHash())) {
      return refused("WRONG_SPEC", specHash, assignment.order().specHash());
    }
    JobSpec spec;
    try {
      spec = JobSpec.parse(bytes);
    } catch (ProtocolException e) {
      return refused("UNREADABLE_SPEC", e.getMessage(), "a specification of version 1 or 2");
    }
    if (assignment.offer().message().unit() == Offer.RATE && spec.container().isEmpty()) {
      return refused("METERED_NEEDS_CONTAINER", spec.workload(), JobSpec.CONTAINER);
    }
    if (AdmissionRules.checkPayment(spec, assignment.offer().message().unit()).isPresent()) {
      return refused(
          "INVALID_SPEC", "a payment feature of the other market", "one that fits the offer");
    }
    Refused unfitting = unfitting(assignment.order(), spec);
    if (unfitting != null) {
      return unfitting;
    }
    if (!runnable.test(spec)) {
      return refused(
          "UNSUPPORTED_WORK",
          spec.workload() + " with model " + spec.model() + " in " + spec.precision(),
          "work that this agent has ready");
    }
    return new Admitted(new Ticket(assignment, spec, orderHash, offerHash, attempt));
  }

  /**
   * Returns a refusal if the workload does not support the order's verification grade, or if the
   * container's time limit exceeds the order's run window. Otherwise returns null.
   */
  private static @Nullable Refused unfitting(Order order, JobSpec spec) {
    if (!spec.fits(Grade.of(order.grade()))) {
      return refused(
          "GRADE_DOES_NOT_FIT",
          spec.workload() + " at grade " + Grade.of(order.grade()),
          "one of the grades " + spec.kind().grades());
    }
    long needS = spec.container().map(job -> job.limits().timeS()).orElse(0L);
    return needS > order.runWindowS()
        ? refused("RUN_WINDOW_TOO_SHORT", order.runWindowS(), "at least " + needS)
        : null;
  }

  /** Runs the second half of admission: checks the ticket against the job's state on chain. */
  public static Result confirm(
      Ticket ticket, ChainFacts facts, DeviceProfile self, Moment now, Policy policy) {
    if (facts.state() == JobState.NONE) {
      return refused("ORDER_NOT_ON_CHAIN", facts.state(), JobState.ASSIGNED);
    }
    if (facts.state() != JobState.ASSIGNED) {
      return refused("NOT_ASSIGNED", facts.state(), JobState.ASSIGNED);
    }
    if (!facts.bound()) {
      return refused("OTHER_BINDING", "a job of another order or offer", ticket.orderHash());
    }
    if (!facts.provider().equals(self.provider())) {
      return refused("OTHER_PROVIDER", facts.provider(), self.provider());
    }
    if (facts.amount().compareTo(ticket.offer().price()) < 0) {
      return refused("PRICE_BELOW_OFFER", facts.amount(), ticket.offer().price());
    }
    long latest = facts.deadlineS() - policy.acceptMarginS(now);
    if (now.chainTimeS() > latest) {
      return refused("TOO_LATE_TO_ACCEPT", now.chainTimeS(), "at most " + latest);
    }
    return new Admitted(ticket);
  }

  /**
   * Refuses an order whose run or report window is too short for this chain's block rate. A
   * consumer could otherwise take the result and let the job expire unpaid. Metered jobs are
   * exempt, because their market sets the time allowed for closing them.
   */
  public static Result checkWindows(Ticket ticket, Moment now, Policy policy) {
    if (JobIds.isMetered(ticket.jobId())) {
      return new Admitted(ticket);
    }
    Order order = ticket.order();
    long runS = Math.max(Policy.runWindowMinS(now.pace()), policy.runMarginS() + 1);
    if (order.runWindowS() < runS) {
      return refused("RUN_WINDOW_TOO_SHORT", order.runWindowS(), "at least " + runS);
    }
    long reportS = Policy.reportWindowMinS(now.pace());
    return order.reportWindowS() < reportS
        ? refused("REPORT_WINDOW_TOO_SHORT", order.reportWindowS(), "at least " + reportS)
        : new Admitted(ticket);
  }

  private static Refused refused(String reason, @Nullable Object got, Object want) {
    return new Refused(reason, Objects.toString(got), want.toString());
  }
}
