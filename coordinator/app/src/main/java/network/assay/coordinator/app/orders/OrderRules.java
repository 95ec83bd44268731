package network.assay.coordinator.app.orders;

import static network.assay.coordinator.app.problem.RefusedException.conflict;
import static network.assay.coordinator.app.problem.RefusedException.malformed;

import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.protocol.admission.Refusal;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.chain.Chain.Bounds;
import network.assay.coordinator.match.HardwareAsk;

/** The checks of a submitted order that need neither the chain nor the database. */
public final class OrderRules {
  /** The minimum time left before the order's and the payment's deadlines, to allow for mining. */
  private static final long MARGIN_BLOCKS = 2;

  private static final long MARGIN_MIN_S = 5;

  private OrderRules() {}

  /**
   * Validates a submission's content, terms, deadline and payment.
   *
   * @param nowS chain time
   * @return the parsed specification
   */
  static JobSpec check(
      Submission s, Bytes32 orderHash, Bounds bounds, Address self, long nowS, BlockPace pace) {
    long marginS = pace.marginS(MARGIN_BLOCKS, MARGIN_MIN_S);
    JobSpec spec = content(s);
    sold(spec, s.unit());
    terms(s.order(), bounds, self);
    if (s.order().lane() == PaymentMethods.PRIOR_BALANCE && s.unit() != Offer.FIXED) {
      throw malformed("UNSUPPORTED_LANE", "Only jobs of a fixed price can be paid from credit.");
    }
    deadline(s.order(), bounds, nowS, marginS);
    PaymentRules.check(s.order(), orderHash, s.payment(), nowS, marginS);
    return spec;
  }

  /** Checks that the specification and the input match the order, and returns the specification. */
  static JobSpec content(Submission s) {
    Bytes32 specHash = JobSpec.hash(s.spec());
    if (!specHash.equals(s.order().specHash())) {
      throw malformed(
          "SPEC_HASH_MISMATCH",
          "The order is for the specification %s, but %s was sent."
              .formatted(s.order().specHash(), specHash));
    }
    JobSpec spec = JobSpec.parse(s.spec());
    if (s.order().grade() >= 1 && s.order().grade() <= 5) {
      fits(spec, Grade.of(s.order().grade()));
    }
    if (spec.container().filter(ContainerJob::isSealed).isPresent()
        && s.order().attemptsMax() != 1) {
      throw malformed(
          "WRONG_ATTEMPTS",
          "Only one device can read a sealed input, so attemptsMax must be 1, not "
              + s.order().attemptsMax()
              + ".");
    }
    if (s.input().length > EvidenceBundle.INPUT_BYTES_MAX) {
      throw malformed(
          "INPUT_TOO_LARGE",
          "The input has %s bytes, but the limit is %s."
              .formatted(s.input().length, EvidenceBundle.INPUT_BYTES_MAX));
    }
    if (s.input().length != spec.inputBytes()) {
      throw malformed(
          "INPUT_LENGTH_MISMATCH",
          "The specification declares %s bytes, but the input has %s."
              .formatted(spec.inputBytes(), s.input().length));
    }
    Bytes32 root = ContentRoot.of(s.input());
    if (!root.equals(spec.inputRoot())) {
      throw malformed(
          "INPUT_ROOT_MISMATCH",
          "The specification is for the input %s, but %s was sent."
              .formatted(spec.inputRoot(), root));
    }
    gpus(spec, s.hardware());
    return spec;
  }

  public static void admit(Optional<Refusal> refusal) {
    if (refusal.isPresent()) {
      throw malformed(refusal.get().reason(), refusal.get().message());
    }
  }

  /** Checks that a container's time limit fits within the run window. */
  static void runWindow(JobSpec spec, long runWindowS, String limitName) {
    long timeS = spec.container().map(job -> job.limits().timeS()).orElse(0L);
    if (timeS > runWindowS) {
      throw malformed(
          "RUN_WINDOW_TOO_SHORT",
          "The container may run for %d s, but %s is %d s. Ask for less time."
              .formatted(timeS, limitName, runWindowS));
    }
  }

  private static void gpus(JobSpec spec, HardwareAsk hardware) {
    int gpus = spec.container().map(ContainerJob::gpus).orElse(0);
    if (gpus > 0 && hardware.cards() != gpus) {
      throw malformed(
          "WRONG_NUMBER_OF_GPUS",
          "The specification requires %d GPUs, so hardware.cards must be %d, not %d."
              .formatted(gpus, gpus, hardware.cards()));
    }
  }

  /** Checks that the job allows this pricing unit. Only containers are paid by the second. */
  static void sold(JobSpec spec, int unit) {
    admit(AdmissionRules.checkPayment(spec, unit));
    if (unit != Offer.FIXED && spec.container().isEmpty()) {
      throw malformed(
          "METERED_NEEDS_CONTAINER",
          "Only containers can be paid by the second, not " + spec.workload() + ".");
    }
  }

  /** Checks that the job's workload supports the requested verification grade. */
  static void fits(JobSpec spec, Grade grade) {
    if (spec.container().isPresent() && spec.isAttestedContainer() != (grade == Grade.ATTESTED)) {
      throw malformed(
          "GRADE_DOES_NOT_FIT",
          "A container has grade ATTESTED if and only if its features include \"attested\".");
    }
    if (!spec.fits(grade)) {
      throw malformed(
          "GRADE_DOES_NOT_FIT",
          "Use one of the grades %s for %s, not %s."
              .formatted(spec.kind().grades(), spec.workload(), grade));
    }
  }

  /**
   * Checks that this coordinator can serve an order that is already funded on chain. The market
   * contract has validated its amounts and times.
   */
  static void funded(Order order, Address self) {
    ours(order, self);
    if (order.lane() != PaymentMethods.PRIOR_BALANCE) {
      throw malformed(
          "UNSUPPORTED_LANE",
          "An order funded by its consumer must use lane 0 (PRIOR_BALANCE), not "
              + order.lane()
              + ".");
    }
    servable(order);
  }

  private static void ours(Order order, Address self) {
    if (!order.matcher().equals(self)) {
      throw malformed(
          "WRONG_MATCHER",
          "This coordinator's matcher is %s, but the order names %s."
              .formatted(self, order.matcher()));
    }
    if (!order.offerHash().isZero()) {
      throw malformed(
          "OFFER_NAMED", "offerHash must be 0, because this coordinator chooses the offer.");
    }
  }

  private static void servable(Order order) {
    if (order.grade() < 1 || order.grade() > 5) {
      throw malformed(
          "UNKNOWN_GRADE", "The grade must be from 1 to 5, but is " + order.grade() + ".");
    }
    if (order.resultKey().isZero()) {
      throw malformed("NO_RESULT_KEY", "A valid X25519 key is required to encrypt the result.");
    }
  }

  private static void terms(Order order, Bounds bounds, Address self) {
    ours(order, self);
    if (!Set.of(
            PaymentMethods.PRIOR_BALANCE,
            PaymentMethods.EIP3009,
            PaymentMethods.EIP2612,
            PaymentMethods.DEPOSIT)
        .contains(order.lane())) {
      throw malformed(
          "UNSUPPORTED_LANE",
          "The lane must be 0 (PRIOR_BALANCE), 1 (EIP3009), 3 (EIP2612) or 4 (DEPOSIT), not "
              + order.lane()
              + ".");
    }
    if (!order.callback().isZero() || order.callbackGas() != 0) {
      throw malformed(
          "UNSUPPORTED_CALLBACK",
          "An order paid by signature cannot have a callback, but this one names "
              + order.callback()
              + ".");
    }
    servable(order);
    if (order.amount().signum() == 0 || order.priceMax().signum() == 0) {
      throw malformed("ZERO_AMOUNT", "The amount and priceMax must be above 0.");
    }
    limits(order, bounds);
  }

  private static void limits(Order order, Bounds bounds) {
    if (order.attemptsMax() < 1 || order.attemptsMax() > bounds.attemptsMaxMax()) {
      throw malformed(
          "WRONG_ATTEMPTS",
          "attemptsMax must be from 1 to %s, but is %s."
              .formatted(bounds.attemptsMaxMax(), order.attemptsMax()));
    }
    if (order.feeBpsMax() < bounds.feeBps()) {
      throw malformed(
          "FEE_BOUND_TOO_LOW",
          "The market's fee is %s bps, but the order allows only %s."
              .formatted(bounds.feeBps(), order.feeBpsMax()));
    }
    window("acceptWindowS", order.acceptWindowS(), bounds);
    window("runWindowS", order.runWindowS(), bounds);
    window("reportWindowS", order.reportWindowS(), bounds);
  }

  private static void window(String name, long got, Bounds bounds) {
    if (got < bounds.windowMinS() || got > bounds.windowMaxS()) {
      throw malformed(
          "WINDOW_OUT_OF_RANGE",
          "%s must be from %d to %d s, but is %d."
              .formatted(name, bounds.windowMinS(), bounds.windowMaxS(), got));
    }
  }

  private static void deadline(Order order, Bounds bounds, long nowS, long marginS) {
    if (order.orderDeadline() < nowS + marginS) {
      throw conflict(
          "ORDER_EXPIRED",
          "orderDeadline must be at least %d (chain time + %d s), but is %d."
              .formatted(nowS + marginS, marginS, order.orderDeadline()));
    }
    if (order.orderDeadline() > nowS + bounds.orderWindowMaxS()) {
      throw malformed(
          "ORDER_DEADLINE_TOO_FAR",
          "orderDeadline must be at most %d, but is %d."
              .formatted(nowS + bounds.orderWindowMaxS(), order.orderDeadline()));
    }
  }
}
