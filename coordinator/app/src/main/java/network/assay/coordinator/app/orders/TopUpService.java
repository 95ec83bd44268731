package network.assay.coordinator.app.orders;

import static network.assay.coordinator.app.problem.RefusedException.conflict;
import static network.assay.coordinator.app.problem.RefusedException.malformed;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TopUp;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Entry;
import network.assay.coordinator.app.store.Outbox.Kind;

/**
 * Adds a consumer's funds to a running per-second job. The signed message includes the job's
 * funding so far, which prevents a top-up from being replayed.
 */
public final class TopUpService {
  private final Database database;
  private final Chain chain;
  private final LongSupplier clockMs;
  private final Runnable wake;

  public TopUpService(Database database, Chain chain, LongSupplier clockMs, Runnable wake) {
    this.database = database;
    this.chain = chain;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  /**
   * A consumer's top-up request.
   *
   * @param funded the job's current total funding, in token base units
   * @param payment the consumer's EIP-3009 signature, with the TopUp's digest as nonce
   */
  public record Asked(BigInteger funded, BigInteger amount, Payment payment) {}

  public void requireMetered(Job job) {
    if (!job.isMetered()) {
      throw conflict(
          "FIXED_PRICE",
          "Order %s was paid at a fixed price of %s, so there is nothing to top up."
              .formatted(job.orderHash(), Units.dollars(job.order().amount())));
    }
  }

  /**
   * Validates the top-up, and queues its transaction.
   *
   * @throws RefusedException if it is rejected; no funds move in that case
   */
  public void take(Job job, Asked asked) {
    take(job, asked, Relay.TOP_UP);
  }

  /** Validates and queues a top-up. {@code relay} is its category in the consumer's gas quota. */
  public void take(Job job, Asked asked, Relay relay) {
    long jobId = job.jobId();
    JobState state = database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow().state();
    if (state != JobState.RUNNING) {
      throw conflict(
          "NOT_RUNNING",
          "Only a running job can be topped up, but this one is %s. If it has ended, order it again."
              .formatted(state));
    }
    TopUp topUp = new TopUp(jobId, asked.funded(), asked.amount());
    requirePaid(job, topUp, asked);
    Entry entry =
        new Entry(
            "top-up/" + JobIds.text(jobId) + "/" + key(topUp, asked.payment()),
            Kind.TOP_UP,
            jobId,
            call(topUp, asked));
    chain.allowance().reserve(job.order().consumer(), relay, entry.key());
    database.transaction(tx -> Outbox.add(tx, entry, clockMs.getAsLong()));
    wake.run();
  }

  /**
   * Derives an id for the outbox entry from the first 16 bytes of the payment's signature. A
   * contract wallet's signatures may all have the same prefix, so they are hashed first.
   */
  private static String key(TopUp topUp, Payment payment) {
    String unique =
        payment.wallet().isEmpty()
            ? payment.signature().hex()
            : Keccak.hash(topUp.words(), payment.signatures()).hex();
    return unique.substring(2, 34);
  }

  private Call call(TopUp topUp, Asked asked) {
    Call call =
        chain
            .metered()
            .orElseThrow()
            .topUp(
                topUp,
                database.transaction(tx -> ChainEvents.shown(tx, topUp.jobId())).card(),
                asked.payment());
    Optional<String> why = chain.wouldRevert(call);
    if (why.isPresent()) {
      throw conflict("TOP_UP_WOULD_REVERT", "The market would reject the top-up: " + why.get());
    }
    return call;
  }

  private void requirePaid(Job job, TopUp topUp, Asked asked) {
    if (asked.amount().signum() == 0) {
      throw malformed("ZERO_AMOUNT", "The amount must be above 0.");
    }
    Payment payment = asked.payment();
    Deployment at = chain.deployment();
    Address consumer = job.order().consumer();
    Bytes32 nonce = topUp.digest(at.markets().ofJob(topUp.jobId()));
    PaymentAuthorization authorization =
        PaymentAuthorization.forTopUp(
            topUp,
            nonce,
            consumer,
            at.vault(),
            BigInteger.valueOf(payment.validAfter()),
            BigInteger.valueOf(payment.validBefore()));
    Optional<String> fault =
        chain.signatures().paymentFault(authorization, at.tokenDomain(), payment.signed());
    if (fault.isPresent()) {
      throw malformed(
          "WRONG_PAYMENT_SIGNATURE",
          "%s It must be over ReceiveWithAuthorization(to %s, value %s, nonce %s)."
              .formatted(fault.get(), at.vault(), topUp.amount(), nonce));
    }
  }
}
