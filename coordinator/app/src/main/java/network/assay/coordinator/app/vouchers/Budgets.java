package network.assay.coordinator.app.vouchers;

import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.chain.PaymentCalls;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.app.pay.PaymentService;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.SessionPayment;

/**
 * Funds sessions whose payer differs from the key that spends them. The payer's transfer goes to
 * the deposit address of one Order, which fixes the key, model, price, duration and amount. The
 * contracts enforce these limits, so the coordinator need not be trusted.
 */
public final class Budgets {
  private static final long WAIT_BLOCKS = 5;
  private static final long WAIT_MIN_S = 30;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(40);

  private final Database database;
  private final Chain chain;
  private final PaymentCalls calls;
  private final LongSupplier clockMs;
  private final Runnable wake;

  public Budgets(
      Database database, Chain chain, PaymentCalls calls, LongSupplier clockMs, Runnable wake) {
    this.database = database;
    this.chain = chain;
    this.calls = calls;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  /**
   * Waits until the Order's deposit address is funded, and submits the transfer if necessary.
   *
   * @throws Unpaid if the funds are missing and {@code opening} carries no valid transfer
   */
  public void require(SessionPayment.Opening opening, Bytes32 orderHash) {
    Order order = opening.order();
    Deployment at = chain.deployment();
    Address payTo = Deposits.of(at, order, orderHash, opening.validBefore().longValueExact());
    if (isThere(order, payTo)) {
      return;
    }
    String key = PaymentService.key(orderHash);
    if (database.transaction(tx -> Outbox.end(tx, key)).isEmpty()) {
      Call transfer = transfer(opening, at, payTo);
      Address payer = opening.transfer().orElseThrow().payer();
      chain.allowance().reserve(payer, Relay.TRANSFER, orderHash.hex());
      boolean _ =
          database.transaction(
              tx -> Outbox.add(tx, PaymentService.entry(orderHash, transfer), clockMs.getAsLong()));
      wake.run();
    }
    long end =
        System.nanoTime() + TimeUnit.SECONDS.toNanos(chain.pace().marginS(WAIT_BLOCKS, WAIT_MIN_S));
    while (!isThere(order, payTo)) {
      if (System.nanoTime() > end) {
        throw RefusedException.unavailable(
            "TRANSFER_PENDING",
            "The transfer to " + payTo + " is not mined yet. Send the same payment again.");
      }
      pause();
    }
  }

  private boolean isThere(Order order, Address payTo) {
    return chain.tokenBalance(payTo).compareTo(order.amount()) >= 0;
  }

  private Call transfer(SessionPayment.Opening opening, Deployment at, Address payTo) {
    Order order = opening.order();
    ExactPayment exact =
        opening
            .transfer()
            .orElseThrow(() ->
                new Unpaid(
                    order.consumer(),
                    new Fault(
                        "insufficient_funds", "expected " + order.amount() + " at " + payTo)));
    Requirements want =
        new Requirements(
            ExactPayment.SCHEME,
            Requirements.network(at.chainId()),
            order.amount(),
            at.token(),
            payTo,
            0,
            new TreeMap<>());
    Call transfer = calls.transfer(exact.authorization(), exact.signature());
    Optional<Fault> fault =
        exact
            .fault(
                want,
                chain.nowS(),
                chain.pace(),
                () ->
                    chain
                        .signatures()
                        .fault(exact.payer(), exact.digest(at.tokenDomain()), exact.signature()))
            .or(() ->
                chain
                    .wouldRevert(transfer)
                    .map(why -> new Fault("invalid_transaction_state", why)));
    if (fault.isPresent()) {
      throw new Unpaid(exact.authorization().from(), fault.get());
    }
    return transfer;
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_INTERVAL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RefusedException.unavailable("STOPPING", "The coordinator is stopping. Try again.");
    }
  }
}
