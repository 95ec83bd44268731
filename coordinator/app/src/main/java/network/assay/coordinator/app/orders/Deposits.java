package network.assay.coordinator.app.orders;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.pay.DepositAddresses;

/** Supports orders that are paid by a transfer to their deposit address (docs/PROTOCOL.md §11). */
public final class Deposits {

  private Deposits() {}

  public static Optional<DepositAddresses> of(Deployment at) {
    return at.find("DepositFactory")
        .flatMap(
            factory -> at.find("DepositAddress").map(code -> new DepositAddresses(factory, code)));
  }

  /**
   * Returns the order's deposit address.
   *
   * @param refundableAt the chain time in seconds after which unused funds can be refunded
   * @throws RefusedException if the deployment has no deposit addresses
   */
  public static Address of(Deployment at, Order order, Bytes32 orderHash, long refundableAt) {
    return of(at)
        .orElseThrow(() ->
            RefusedException.malformed(
                "UNSUPPORTED_LANE", "This deployment has no deposit addresses."))
        .of(orderHash, order.consumer(), refundableAt);
  }

  /**
   * Returns the most that an order can pay before it is on chain. This is the order's amount,
   * capped at the balance of its deposit address if it has one.
   */
  public static BigInteger payable(Chain chain, Job job) {
    Order order = job.order();
    if (order.lane() != PaymentMethods.DEPOSIT) {
      return order.amount();
    }
    Address at = of(chain.deployment(), order, job.orderHash(), job.payment().validBefore());
    return chain.tokenBalance(at).min(order.amount());
  }
}
