package network.assay.coordinator.app.pay;

import static network.assay.coordinator.app.problem.RefusedException.conflict;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.SettlementResponse;
import network.assay.coordinator.pay.UptoPayment;
import network.assay.coordinator.pay.WalletPayment;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Implements x402's facilitator interface, which verifies and settles payments, for example for a
 * gateway in front of this coordinator. It accepts only payments for this coordinator's own quotes,
 * so that it does not pay gas for third parties.
 */
public final class Facilitator {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(40);

  private final Database database;
  private final Chain chain;
  private final PaymentService paymentService;
  private final UnaryOperator<String> sentAs;
  private final LongSupplier clockMs;
  private final Runnable wake;
  private final Duration wait;

  /**
   * @param sentAs maps an outbox key to the newest hash of its transaction
   * @param wake called after a transaction is added to the outbox
   * @param wait the timeout for a settlement's outcome
   */
  public Facilitator(
      Database database,
      Chain chain,
      PaymentService paymentService,
      UnaryOperator<String> sentAs,
      LongSupplier clockMs,
      Runnable wake,
      Duration wait) {
    this.wait = wait;
    this.sentAs = sentAs;
    this.database = database;
    this.chain = chain;
    this.paymentService = paymentService;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  private String network() {
    return Requirements.network(chain.deployment().chainId());
  }

  public record PaymentKind(
      int x402Version, String scheme, String network, @Nullable Map<String, String> extra) {}

  public record Supported(
      List<PaymentKind> kinds, List<String> extensions, Map<String, List<Address>> signers) {}

  public record Verification(boolean isValid, @Nullable String invalidReason, Address payer) {}

  public Supported supported() {
    PaymentKind exact = new PaymentKind(2, ExactPayment.SCHEME, network(), null);
    Map<String, List<Address>> signers = Map.of("eip155:*", List.of(chain.self()));
    if (!paymentService.takesMaximum()) {
      return new Supported(List.of(exact), List.of(), signers);
    }
    Map<String, String> extra = Map.of(UptoPayment.FACILITATOR, chain.self().hex());
    PaymentKind upto = new PaymentKind(2, UptoPayment.SCHEME, network(), extra);
    return new Supported(List.of(exact, upto), List.of(UptoPayment.APPROVAL), signers);
  }

  /**
   * Checks whether a payment would be accepted now.
   *
   * @param wanted the caller's requirements, if given; they must match the paid order's terms
   */
  public Verification verify(PaymentPayload paid, Optional<Requirements> wanted) {
    try {
      Order order = order(paid, wanted);
      WalletPayment wallet = paymentService.checked(order, paid);
      // Skip the transfer check if the wallet contract is not deployed yet, because verification
      // must not send the deployment transaction.
      if (!paymentService.needsDeployment(wallet)) {
        Optional<Call> _ = paymentService.transfer(order, wallet, order.amount());
      }
      return new Verification(true, null, order.consumer());
    } catch (Unpaid e) {
      return new Verification(false, e.fault().reason(), e.payer());
    }
  }

  /** A settlement's response. {@code known} is false while the transfer is still pending. */
  public record Settled(boolean known, ObjectNode response) {}

  /**
   * Returns the order that the payment is for, after checking the payment against the order's
   * terms.
   */
  private Order order(PaymentPayload paid, Optional<Requirements> wanted) {
    Order order = paymentService.order(paid);
    String scheme = paid.accepted().scheme();
    boolean upto = scheme.equals(UptoPayment.SCHEME) && paymentService.takesMaximum();
    Requirements terms = paymentService.want(order, upto ? scheme : ExactPayment.SCHEME);
    Optional<Fault> fault = terms.fault(paid.accepted()).or(() -> wanted.flatMap(terms::fault));
    if (fault.isPresent()) {
      throw new Unpaid(order.consumer(), fault.get());
    }
    return order;
  }

  /**
   * Settles a payment once. Repeating the call returns the current status. A payment of the "upto"
   * scheme transfers its whole maximum, because no device is known yet. The excess over the price
   * is refunded when the job is opened.
   *
   * @param wanted as for {@link #verify}
   */
  public Settled settle(PaymentPayload paid, Optional<Requirements> wanted) {
    Order order;
    try {
      order = order(paid, wanted);
      enqueue(order, paid);
    } catch (Unpaid e) {
      return failed(e.payer(), e.fault().reason());
    }
    Bytes32 orderHash = paymentService.hash(order);
    Address payer = order.consumer();
    Optional<Outbox.End> end = await(orderHash);
    String state = end.map(Outbox.End::state).orElse("DONE");
    if (state.equals("FAILED")) {
      return failed(payer, "invalid_transaction_state");
    }
    String mined = end.map(Outbox.End::txHash).orElse(null);
    String hash = mined == null ? sentAs.apply(PaymentService.key(orderHash)) : mined;
    return new Settled(
        state.equals("DONE"),
        SettlementResponse.paid(hash, network(), payer, paymentService.moved(order, orderHash))
            .toJson());
  }

  private Settled failed(Address payer, String reason) {
    return new Settled(true, SettlementResponse.failed(network(), payer, reason).toJson());
  }

  /** Adds the payment's transfer to the outbox, unless it is there or was already made. */
  private void enqueue(Order order, PaymentPayload paid) {
    Bytes32 orderHash = paymentService.hash(order);
    if (sent(orderHash).isEmpty()) {
      Optional<Call> transfer =
          paymentService.transfer(order, paymentService.checked(order, paid), order.amount());
      if (transfer.isEmpty()) {
        return; // a third party has already submitted the transfer
      }
      paymentService.reserveGas(order.consumer(), orderHash);
      boolean fresh =
          database.transaction(tx ->
              Outbox.add(tx, PaymentService.entry(orderHash, transfer.get()), clockMs.getAsLong()));
      if (fresh) {
        wake.run();
        return;
      }
    }
    byte[] transfer =
        paymentService.call(WalletPayment.of(paid), paymentService.moved(order, orderHash)).data();
    if (!Arrays.equals(sent(orderHash).orElseThrow().call().data(), transfer)) {
      throw conflict(
          "OTHER_PAYMENT", "The order already has another payment, so this one was not sent.");
    }
  }

  private Optional<Outbox.Entry> sent(Bytes32 orderHash) {
    return database.transaction(tx -> Outbox.find(tx, PaymentService.key(orderHash)));
  }

  private Optional<Outbox.End> end(Bytes32 orderHash) {
    return database.transaction(tx -> Outbox.end(tx, PaymentService.key(orderHash)));
  }

  private Optional<Outbox.End> await(Bytes32 orderHash) {
    long until = System.nanoTime() + wait.toNanos();
    Optional<Outbox.End> end = end(orderHash);
    while (end.filter(known -> known.state().equals("DUE")).isPresent()
        && System.nanoTime() < until) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return end;
      }
      end = end(orderHash);
    }
    return end;
  }
}
