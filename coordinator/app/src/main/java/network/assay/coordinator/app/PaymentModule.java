package network.assay.coordinator.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.CommitteeViews;
import network.assay.coordinator.app.chain.PaymentCalls;
import network.assay.coordinator.app.complaint.ResultChecks;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.pay.Facilitator;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.PaymentFollower;
import network.assay.coordinator.app.pay.PaymentService;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.vouchers.Budgets;
import network.assay.coordinator.app.vouchers.PaidSessions;
import network.assay.coordinator.app.vouchers.PaymentSessionService;
import network.assay.coordinator.app.vouchers.SessionCounter;
import network.assay.coordinator.app.vouchers.SessionDevices;
import network.assay.coordinator.app.vouchers.SessionKeeper;

/** Wires together the components that accept payments over HTTP 402. */
public final class PaymentModule {
  private final PaymentFollower payments;
  private final ResultChecks results;
  private final Optional<SessionKeeper> sessions;
  private final Optional<PaidRequests> requests;
  private final Optional<PaidSessions> vouchers;

  /**
   * The module's dependencies.
   *
   * @param sessionDepositMin the minimum deposit for opening a session, in token base units
   */
  public record Parts(
      Database database,
      Chain chain,
      PaymentCalls calls,
      QuoteService quotes,
      OrderIntake intake,
      SessionDevices devices,
      CommitteeViews committee,
      BigInteger sessionDepositMin) {}

  /**
   * Creates the payment components.
   *
   * @param key the coordinator's key; replicas share it, so they can decrypt each other's results
   * @param hashes maps an outbox key to the hashes under which its transaction was sent, newest
   *     last
   * @param wake called when a transaction has been queued
   */
  public PaymentModule(
      Parts parts,
      Secp256k1.PrivateKey key,
      Function<String, List<String>> hashes,
      LongSupplier clockMs,
      Runnable wake) {
    Database database = parts.database();
    Chain chain = parts.chain();
    UnaryOperator<String> sentAs =
        name -> hashes.apply(name).stream().reduce("", (earlier, later) -> later);
    Bytes32 secret = Keccak.hash("assay/x402/results/v1".getBytes(UTF_8), key.secretBytes());
    PaymentService paymentService =
        new PaymentService(database, chain, parts.calls(), parts.quotes(), secret, clockMs, wake);
    this.results =
        new ResultChecks(database, parts.committee(), paymentService::heldSecret, clockMs);
    this.payments =
        new PaymentFollower(
            database,
            chain,
            parts.calls(),
            parts.intake(),
            paymentService,
            results,
            sentAs,
            clockMs);
    Budgets budgets = new Budgets(database, chain, parts.calls(), clockMs, wake);
    PaymentSessionService sessionService =
        new PaymentSessionService(
            database,
            chain,
            parts.devices(),
            parts.sessionDepositMin(),
            budgets::require,
            clockMs,
            wake);
    SessionCounter counter =
        new SessionCounter(database, sessionService, () -> clockMs.getAsLong() / 1_000);
    boolean metered = chain.deployment().find("RateMarket").isPresent();
    this.sessions =
        metered
            ? Optional.of(
                new SessionKeeper(
                    database, chain, parts.calls(), sessionService, counter, clockMs, wake))
            : Optional.empty();
    Facilitator facilitator =
        new Facilitator(
            database, chain, paymentService, sentAs, clockMs, wake, Duration.ofSeconds(30));
    this.vouchers =
        metered ? Optional.of(new PaidSessions(sessionService, counter)) : Optional.empty();
    this.requests =
        Deposits.of(chain.deployment())
            .map(_ -> new PaidRequests(paymentService, payments, vouchers, facilitator));
  }

  /** Returns the handler of paid requests; empty if the deployment has no deposit addresses. */
  public Optional<PaidRequests> requests() {
    return requests;
  }

  /** Returns the handler of voucher sessions; empty if the deployment has no metered market. */
  Optional<PaidSessions> vouchers() {
    return vouchers;
  }

  public ResultChecks results() {
    return results;
  }

  /** Advances pending payments and sessions in the background, independently of requests. */
  public void step() {
    payments.step();
    sessions.ifPresent(SessionKeeper::step);
  }
}
