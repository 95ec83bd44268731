package network.assay.coordinator.app.pay;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.coordinator.app.flow.Chain;
import network.assay.coordinator.app.flow.Deposits;
import network.assay.coordinator.app.flow.Intake;
import network.assay.coordinator.app.flow.PayCalls;
import network.assay.coordinator.app.flow.Refused;
import network.assay.coordinator.app.flow.Submission;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Payments;
import network.assay.coordinator.app.store.Payments.Payment;
import network.assay.coordinator.app.store.Payments.State;
import network.assay.coordinator.app.store.Results;
import network.assay.coordinator.match.HardwareAsk;

/**
 * Brings payments to their end: transfer, order, result; and back to the payer what no order took.
 * Whoever waits for an answer does it, and a loop for those that nobody waits for any more; twice
 * is once.
 */
public final class PaymentFollower {
  private static final int AT_ONCE_MAX = 100;

  private final Database database;
  private final Chain chain;
  private final PayCalls calls;
  private final Intake intake;
  private final PaymentDesk desk;
  private final UnaryOperator<String> sentAs;
  private final LongSupplier clockMs;

  /**
   * @param sentAs the newest hash under which a transaction was sent, by its key in the outbox;
   *     empty before it was
   */
  public PaymentFollower(
      Database database,
      Chain chain,
      PayCalls calls,
      Intake intake,
      PaymentDesk desk,
      UnaryOperator<String> sentAs,
      LongSupplier clockMs) {
    this.sentAs = sentAs;
    this.database = database;
    this.chain = chain;
    this.calls = calls;
    this.intake = intake;
    this.desk = desk;
    this.clockMs = clockMs;
  }

  /** Where a payment stands. */
  public sealed interface Progress {
    /** Hash of the transfer; empty before it is sent. */
    String transaction();
  }

  /**
   * Not over.
   *
   * @param sentence what is waited for
   */
  public record Pending(String transaction, String sentence) implements Progress {}

  /**
   * The device's result, opened; its verdict is still to come.
   *
   * @param commit what the device signed for it
   */
  public record Served(String transaction, WorkCommit commit, byte[] plaintext)
      implements Progress {}

  /**
   * The job is ordered, and its result is for its payer alone.
   *
   * @param jobId of its newest attempt
   */
  public record Ordered(String transaction, long jobId) implements Progress {}

  /** Nothing will come; what was paid goes back. */
  public record Over(String transaction, String reason) implements Progress {}

  /** Does what can be done for a payment now, and says where it stands. */
  public Progress look(Bytes32 orderHash) {
    Payment payment = database.transaction(tx -> Payments.find(tx, orderHash)).orElseThrow();
    Optional<Outbox.End> end =
        database.transaction(tx -> Outbox.end(tx, PaymentDesk.key(orderHash)));
    String hash = hash(orderHash, end);
    return switch (payment.state()) {
      case PAYING -> {
        // Without a transfer of ours the money was there when it was taken.
        String state = end.map(Outbox.End::state).orElse("DONE");
        if (state.equals("DUE")) {
          yield new Pending(hash, "the transfer is on its way to the chain");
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

  private String hash(Bytes32 orderHash, Optional<Outbox.End> end) {
    String mined = end.map(Outbox.End::txHash).orElse(null);
    return mined == null ? sentAs.apply(PaymentDesk.key(orderHash)) : mined;
  }

  private void set(Payment payment, State to, String reason) {
    database.transaction(tx -> {
      Payments.set(tx, payment.orderHash(), payment.state(), to, reason);
      return true;
    });
  }

  /** What lies at the order's deposit address. */
  private BigInteger waiting(Payment payment) {
    Address at =
        Deposits.of(
            chain.deployment(), payment.order(), payment.orderHash(), payment.refundableAt());
    return chain.tokenBalance(at);
  }

  private Progress order(Payment payment, String hash) {
    try {
      Intake.Taken _ =
          intake.submit(
              new Submission(
                  payment.spec(),
                  payment.input(),
                  payment.order(),
                  new MarketCalls.Payment(0, payment.refundableAt(), Signature.NONE),
                  payment.quote(),
                  HardwareAsk.ANY,
                  0));
    } catch (Refused e) {
      // Room may come back until the order's time is over.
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
    if (!desk.opens(payment.order())) {
      return new Ordered(hash, attempts.getFirst().jobId());
    }
    for (Attempt attempt : attempts) {
      Optional<Results.Result> result =
          database.transaction(tx -> Results.find(tx, attempt.jobId()));
      if (result.isPresent()) {
        byte[] plaintext =
            ResultSealing.open(
                desk.resultSecret(payment.order()),
                attempt.jobId(),
                payment.order().specHash(),
                result.get().ciphertext());
        return new Served(hash, result.get().commit(), plaintext);
      }
    }
    Optional<Attempt> newest = attempts.stream().findFirst();
    Optional<String> ended = newest.filter(Attempt::settled).map(PaymentFollower::why);
    return ended
        .<Progress>map(why -> new Over(hash, why))
        .orElseGet(() ->
            new Pending(
                hash,
                newest
                    .map(a -> "job " + JobIds.text(a.jobId()) + " is " + a.state())
                    .orElse("the order is taken")));
  }

  private static String why(Attempt attempt) {
    String unplaced = attempt.unplaced();
    return unplaced == null ? "the job ended " + attempt.state() + " without a result" : unplaced;
  }

  /** For payments that nobody waits for: orders what is paid, and gives back what is not taken. */
  public void step() {
    for (Payment payment : database.transaction(tx -> Payments.paying(tx, AT_ONCE_MAX))) {
      var _ = look(payment.orderHash());
    }
    long nowS = chain.nowS();
    for (Payment payment : database.transaction(tx -> Payments.refundable(tx, nowS, AT_ONCE_MAX))) {
      giveBack(payment);
    }
  }

  private void giveBack(Payment payment) {
    boolean transferOwed =
        database
            .transaction(tx -> Outbox.end(tx, PaymentDesk.key(payment.orderHash())))
            .filter(end -> end.state().equals("DUE"))
            .isPresent();
    if (transferOwed) {
      return; // its own time ends before this, so it ends soon
    }
    if (waiting(payment).signum() == 0) {
      set(payment, State.CLOSED, "nothing waits at its address");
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
