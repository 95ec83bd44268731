package network.assay.coordinator.app.pay;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.PaymentCalls;
import network.assay.coordinator.app.complaint.ResultChecks;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.Submission;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Payments;
import network.assay.coordinator.app.store.Payments.Payment;
import network.assay.coordinator.app.store.Payments.State;
import network.assay.coordinator.app.store.Transaction;
import network.assay.coordinator.match.HardwareAsk;

/**
 * Moves each payment through its stages (transfer, order, result), and refunds funds that no order
 * used. An HTTP request that waits for a payment advances that payment, and a background loop
 * advances the others. Every step is idempotent.
 */
public final class PaymentFollower {
  private static final int AT_ONCE_MAX = 100;

  private final Database database;
  private final Chain chain;
  private final PaymentCalls calls;
  private final OrderIntake intake;
  private final PaymentService paymentService;
  private final ResultChecks results;
  private final UnaryOperator<String> sentAs;
  private final LongSupplier clockMs;

  /**
   * @param sentAs maps an outbox key to the newest hash of its transaction, or to an empty string
   *     if it has not been sent
   */
  public PaymentFollower(
      Database database,
      Chain chain,
      PaymentCalls calls,
      OrderIntake intake,
      PaymentService paymentService,
      ResultChecks results,
      UnaryOperator<String> sentAs,
      LongSupplier clockMs) {
    this.sentAs = sentAs;
    this.database = database;
    this.chain = chain;
    this.calls = calls;
    this.intake = intake;
    this.paymentService = paymentService;
    this.results = results;
    this.clockMs = clockMs;
  }

  public sealed interface Progress {
    /** The transfer's transaction hash, or an empty string before it is sent. */
    String transaction();
  }

  /**
   * The purchase is still in progress.
   *
   * @param sentence describes what it is waiting for
   */
  public record Pending(String transaction, String sentence) implements Progress {}

  /**
   * A result that matches the commitment held by the committee. The verdict may still be pending.
   *
   * @param commit the device's signed commitment to the result
   * @param price the amount charged, in base units; an "upto" payment may have signed for more
   */
  public record Served(String transaction, WorkCommit commit, byte[] plaintext, BigInteger price)
      implements Progress {}

  /**
   * The job is ordered, and only the payer can decrypt its result.
   *
   * @param jobId the id of the newest attempt
   */
  public record Ordered(String transaction, long jobId) implements Progress {}

  /** The purchase has failed, and any payment is refunded. */
  public record Over(String transaction, String reason) implements Progress {}

  /** The job's result is wrong or unavailable, and the payment may or may not be refunded. */
  public record Unusable(String transaction, String code, String message) implements Progress {}

  /** Advances a payment as far as is possible now, and returns its status. */
  public Progress poll(Bytes32 orderHash) {
    Payment payment = database.transaction(tx -> Payments.find(tx, orderHash)).orElseThrow();
    Optional<Outbox.End> end =
        database.transaction(tx -> Outbox.end(tx, PaymentService.key(orderHash)));
    String hash = hash(orderHash, end);
    return switch (payment.state()) {
      case PAYING -> {
        // A missing outbox entry means that the funds arrived before the payment was accepted.
        String state = end.map(Outbox.End::state).orElse("DONE");
        if (state.equals("DUE")) {
          yield new Pending(hash, "the transfer is pending");
        }
        if (forwards(payment, "forward/")) {
          yield new Pending(hash, "the transfer is being forwarded to its deposit address");
        }
        if (state.equals("FAILED") && waiting(payment).compareTo(payment.order().amount()) < 0) {
          String reason = end.map(Outbox.End::reason).orElse("refused");
          set(payment, State.REFUSED, reason);
          yield new Over(hash, reason);
        }
        yield order(payment, hash);
      }
      case ORDERED, REFUSED, CLOSED -> work(payment, hash);
    };
  }

  /**
   * Queues the transfer of a payment from its forwarding address to the order's deposit address.
   * Returns true while that transfer is pending.
   */
  private boolean forwards(Payment payment, String keyPrefix) {
    String key = keyPrefix + payment.orderHash().hex();
    Optional<Outbox.End> known = database.transaction(tx -> Outbox.end(tx, key));
    if (known.isPresent()) {
      return known.get().state().equals("DUE");
    }
    Optional<Outbox.Entry> onward =
        paymentService
            .onward(payment.order())
            .map(call ->
                new Outbox.Entry(key, Outbox.Kind.PAY, JobIds.of(payment.orderHash(), 1), call));
    if (onward.isPresent()
        && database.transaction(tx -> Outbox.add(tx, onward.get(), clockMs.getAsLong()))) {
      intake.wake();
    }
    return onward.isPresent();
  }

  private String hash(Bytes32 orderHash, Optional<Outbox.End> end) {
    String mined = end.map(Outbox.End::txHash).orElse(null);
    return mined == null ? sentAs.apply(PaymentService.key(orderHash)) : mined;
  }

  private void set(Payment payment, State to, String reason) {
    database.run(tx -> Payments.set(tx, payment.orderHash(), payment.state(), to, reason));
  }

  /** Returns the token balance of the order's deposit address. */
  private BigInteger waiting(Payment payment) {
    Address at =
        Deposits.of(
            chain.deployment(), payment.order(), payment.orderHash(), payment.refundableAt());
    return chain.tokenBalance(at);
  }

  private Progress order(Payment payment, String hash) {
    try {
      OrderIntake.Taken _ =
          intake.submit(
              new Submission(
                  payment.spec(),
                  payment.input(),
                  payment.order(),
                  new MarketCalls.Payment(0, payment.refundableAt(), Signature.NONE),
                  payment.quote(),
                  HardwareAsk.ANY,
                  0));
    } catch (RefusedException e) {
      // Keep waiting: a device may become available before the order's deadline.
      if (e.status() == 503 || e.reason().equals("NO_OFFER")) {
        return new Pending(hash, e.detail());
      }
      set(payment, State.REFUSED, e.detail());
      return new Over(hash, e.detail());
    }
    set(payment, State.ORDERED, "ordered");
    return work(payment, hash);
  }

  private Progress work(Payment payment, String hash) {
    List<Attempt> attempts =
        database.transaction(tx -> Jobs.attempts(tx, payment.orderHash())).reversed();
    if (attempts.isEmpty()) {
      return new Over(hash, String.valueOf(payment.reason()));
    }
    Attempt newest = attempts.getFirst();
    if (paymentService.heldSecret(payment.order()).isEmpty()) {
      return new Ordered(hash, newest.jobId());
    }
    if (newest.isRefunded() || (newest.settled() && !newest.isPaid())) {
      return new Over(hash, why(newest));
    }

    return result(newest, payment, hash);
  }

  private Progress result(Attempt attempt, Payment payment, String hash) {
    String job = JobIds.text(attempt.jobId());
    return switch (results.open(attempt, payment.order(), payment.spec())) {
      case ResultChecks.Matches result ->
          new Served(hash, result.commit(), result.plaintext(), attempt.amount());
      case ResultChecks.Wrong _ ->
          new Unusable(
              hash,
              "WRONG_RESULT",
              ("The provider's result does not match its signed commitment, so it is not served. The coordinator complains on chain for you."
                      + " When the panel confirms the fault, the price is refunded to %s. See /v1/jobs/%s/complaint.")
                  .formatted(payment.payer(), job));
      case ResultChecks.Missing _ ->
          attempt.settled()
              ? new Unusable(
                  hash,
                  "RESULT_UNAVAILABLE",
                  "Job %s is paid, but its result was deleted or could not be obtained."
                      .formatted(job))
              : new Pending(hash, "job " + job + " is " + attempt.state());
    };
  }

  private static String why(Attempt attempt) {
    if (attempt.verdictCode() != 0) {
      return "the job's verdict is " + VerdictCode.of(attempt.verdictCode());
    }
    String unplaced = attempt.unplaced();
    return unplaced == null
        ? "the job ended " + attempt.state() + " without a verified result"
        : unplaced;
  }

  /** Orders the jobs of payments that have arrived, and refunds the unused payments. */
  public void step() {
    for (Payment payment : database.transaction(tx -> Payments.paying(tx, AT_ONCE_MAX))) {
      var _ = poll(payment.orderHash());
    }
    long nowS = chain.nowS();
    database.transaction(tx -> dueForRefund(tx, nowS)).forEach(this::giveBack);
  }

  /**
   * Returns the payments that are due for a refund.
   *
   * <p>Payments that were refused because another wallet claimed the quote are queried with a
   * separate limit. They cost nothing to create, and could otherwise crowd out the rest. They
   * become due only after their signatures expire, because their transfers can arrive until then.
   */
  static List<Payment> dueForRefund(Transaction tx, long nowS) {
    return Stream.concat(
            Payments.refundableExcept(tx, ForwardedPayments.TAKEN, nowS, AT_ONCE_MAX).stream(),
            Payments.refundableRefused(
                tx, ForwardedPayments.TAKEN, nowS - ForwardedPayments.SIGNATURE_S, AT_ONCE_MAX)
                .stream())
        .toList();
  }

  /** Whether the funds may still arrive. Anyone can resubmit a failed transfer until it expires. */
  private boolean mayStillArrive(Payment payment) {
    String transfer =
        database
            .transaction(tx -> Outbox.end(tx, PaymentService.key(payment.orderHash())))
            .map(Outbox.End::state)
            .orElse("DONE");
    if (transfer.equals("FAILED") && payment.state() != State.ORDERED) {
      return chain.nowS() <= payment.refundableAt() + ForwardedPayments.SIGNATURE_S;
    }
    return transfer.equals("DUE");
  }

  private void giveBack(Payment payment) {
    if (mayStillArrive(payment)) {
      return;
    }
    if (forwards(payment, "forward-late/")) {
      return;
    }
    if (waiting(payment).signum() == 0) {
      set(payment, State.CLOSED, "its deposit address is empty");
      return;
    }
    boolean owed =
        database.transaction(tx ->
            Outbox.add(
                tx,
                new Outbox.Entry(
                    "back/" + payment.orderHash().hex(),
                    Outbox.Kind.GIVE_BACK,
                    JobIds.of(payment.orderHash(), 1),
                    calls.giveBack(payment.orderHash(), payment.payer(), payment.refundableAt())),
                clockMs.getAsLong()));
    if (owed) {
      intake.wake();
    }
  }
}
