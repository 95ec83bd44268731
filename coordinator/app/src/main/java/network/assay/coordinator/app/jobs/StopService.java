package network.assay.coordinator.app.jobs;

import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.StopRequest;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Billing;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Kind;
import network.assay.coordinator.app.store.RentalEndings;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Transaction;

/**
 * Stops an order at its consumer's signed request, so that no new work starts. A stop moves no
 * funds. The contract refunds the escrow at once if the consumer cancels on chain before a device
 * accepts. Otherwise it refunds at the deadline, unless a device delivers the result.
 */
public final class StopService {
  private final Database database;
  private final PayerSignatures signatures;
  private final LongSupplier clockMs;

  public StopService(Database database, PayerSignatures signatures, LongSupplier clockMs) {
    this.signatures = signatures;
    this.database = database;
    this.clockMs = clockMs;
  }

  /** What happens to the consumer's payment after a stop. */
  public enum Money {
    NOTHING_PAID("the order was not sent: nothing was paid, and nothing will be"),
    IN_FLIGHT(
        "the transaction that opens the job is pending; retry shortly, and cancel on chain"
            + " if no device has accepted"),
    REFUND_AT_DEADLINE(
        "the search for a device has stopped; the escrow is refunded automatically after the"
            + " deadline, or at once by cancelling on chain"),
    REFUND_UNLESS_ACCEPTED(
        "no other device will be tried; the escrow is refunded after the deadline, or at once by"
            + " cancelling on chain, unless the device accepts first"),
    RUNS_ON(
        "a device is running the job, so it cannot be cancelled; the device is paid if it"
            + " delivers in time and the oracles agree, and otherwise the job is not retried"),
    STOP_ON_CHAIN(
        "a device is running the job and is paid by the second; the consumer can stop it on chain"
            + " after a short notice, and the unused amount is refunded"),
    OVER("the order had already ended, so nothing changed");

    private final String sentence;

    Money(String sentence) {
      this.sentence = sentence;
    }

    public String sentence() {
      return sentence;
    }
  }

  /**
   * The result of stopping an order.
   *
   * @param attempt the current state of its latest attempt
   * @param cancellable whether the consumer can call {@code cancel} on chain for an immediate
   *     refund, or {@code stop} to end a metered job
   * @param billing whether its cost can still grow with time
   */
  public record Stopped(
      Attempt attempt, Money money, boolean cancellable, boolean billing, String sentence) {}

  /**
   * Stops an order. The call is idempotent.
   *
   * @throws RefusedException with NOT_YOUR_ORDER if the order's consumer did not sign
   */
  public Stopped stop(Job job, AccountSignature signature) {
    requireSigned(job, StopRequest.text(job.orderHash()), signature);
    return database.transaction(tx -> apply(tx, job, false));
  }

  /**
   * Like {@link #stop}, but also ends billing. If the order belongs to a service or a cluster,
   * further orders for that service or cluster are rejected.
   */
  public Stopped endBilling(Job job, AccountSignature signature) {
    requireSigned(job, StopRequest.endBillingText(job.orderHash()), signature);
    return database.transaction(tx -> apply(tx, job, true));
  }

  private void requireSigned(Job job, String text, AccountSignature signature) {
    Optional<String> fault =
        signatures.fault(job.order().consumer(), PersonalMessage.digest(text), signature);
    if (fault.isPresent()) {
      throw RefusedException.forbidden(
          "NOT_YOUR_ORDER",
          "The order's consumer must sign \"%s\". %s".formatted(text, fault.get()));
    }
  }

  private Stopped apply(Transaction tx, Job job, boolean endsBilling) {
    long nowMs = clockMs.getAsLong();
    boolean again = Jobs.isStopped(tx, job.orderHash());
    Attempt attempt = Jobs.attempts(tx, job.orderHash()).getLast();
    Jobs.lock(tx, attempt.jobId());
    boolean wasBilling = Billing.continues(tx, job, attempt);
    Jobs.stop(tx, job.orderHash(), nowMs);
    withdrawCalls(tx, attempt, nowMs);
    if (endsBilling) {
      Billing.endByWallet(tx, job);
    }
    if (wasBilling && job.isMeteredWith(ContainerFeature.RENTAL)) {
      Rentals.Row _ = Rentals.open(tx, attempt.jobId());
      Rentals.stop(tx, attempt.jobId());
      RentalEndings.consumerEnds(tx, attempt.jobId(), nowMs);
    }
    Stopped stopped = outcome(tx, job, Jobs.attempt(tx, attempt.jobId()).orElseThrow());
    if (!again || wasBilling != stopped.billing()) {
      boolean runsOn = stopped.billing() || stopped.money() == Money.RUNS_ON;
      String text = runsOn ? "its consumer wants no further attempt" : Placer.STOPPED;
      Notes.add(tx, attempt.jobId(), new Note(nowMs, "consumer", "STOPPED", text));
    }
    return stopped;
  }

  private static void withdrawCalls(Transaction tx, Attempt attempt, long nowMs) {
    if (attempt.state() == JobState.NONE && !attempt.settled() && isUnsent(tx, attempt, nowMs)) {
      Jobs.giveUp(tx, attempt.jobId(), Placer.STOPPED);
    }
    if (attempt.state() == JobState.FUNDED) {
      boolean _ = Outbox.withdraw(tx, attempt.jobId(), Kind.JOIN, Placer.STOPPED, nowMs);
    }
  }

  private static Stopped outcome(Transaction tx, Job job, Attempt attempt) {
    Money money = money(attempt);
    boolean cancellable =
        attempt.state() == JobState.FUNDED
            || attempt.state() == JobState.ASSIGNED
            || money == Money.STOP_ON_CHAIN;
    boolean billing = Billing.continues(tx, job, attempt);
    String sentence =
        money == Money.STOP_ON_CHAIN && !billing
            ? "billing has ended; " + refund(tx, job, attempt)
            : money.sentence();
    return new Stopped(attempt, money, cancellable, billing, sentence);
  }

  private static String refund(Transaction tx, Job job, Attempt attempt) {
    if (Billing.isAbandoned(tx, job)) {
      return "the device ends the container, and the whole escrow is refunded at the time that"
          + " assay wallet balance shows. An agent of release 0.5.0 or earlier runs on, unpaid, until "
          + Instant.ofEpochSecond(attempt.deadlineS());
    }
    String rest = "the rest of the escrow is refunded when the job closes on chain";
    return job.isMeteredWith(ContainerFeature.RENTAL)
        ? rest
        : rest
            + ". To pay for the time used and get your change sooner, run: assay job wait "
            + job.orderHash().hex();
  }

  /** Tries to cancel the transaction that creates the job. Returns true if it cannot be mined. */
  private static boolean isUnsent(Transaction tx, Attempt attempt, long nowMs) {
    return Outbox.withdraw(tx, attempt.jobId(), Kind.OPEN, Placer.STOPPED, nowMs)
        || (!Outbox.owes(tx, attempt.jobId(), Kind.OPEN)
            && Outbox.failures(tx, attempt.jobId(), Kind.OPEN)
                == Outbox.count(tx, attempt.jobId(), Kind.OPEN));
  }

  private static Money money(Attempt attempt) {
    return switch (attempt.state()) {
      case NONE -> attempt.settled() ? Money.NOTHING_PAID : Money.IN_FLIGHT;
      case FUNDED -> Money.REFUND_AT_DEADLINE;
      case ASSIGNED -> Money.REFUND_UNLESS_ACCEPTED;
      case RUNNING, CHECKPOINTED, COMMITTED ->
          JobIds.isMetered(attempt.jobId()) ? Money.STOP_ON_CHAIN : Money.RUNS_ON;
      case REPORTED, DISPUTED, FINAL, REFUNDED, CANCELLED, EXPIRED -> Money.OVER;
    };
  }
}
