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

/** Orders that are paid by any transfer to an address of their own; docs/PROTOCOL.md §11. */
public final class Deposits {

  private Deposits() {}

  /** The addresses of a deployment; empty where it has no such lane. */
  public static Optional<DepositAddresses> of(Deployment at) {
    return at.find("DepositFactory")
        .flatMap(
            factory -> at.find("DepositAddress").map(code -> new DepositAddresses(factory, code)));
  }

  /**
   * Where an order's money waits.
   *
   * @param refundableAt chain time in seconds
   * @throws RefusedException where this deployment has no such lane
   */
  public static Address of(Deployment at, Order order, Bytes32 orderHash, long refundableAt) {
    return of(at)
        .orElseThrow(() ->
            RefusedException.malformed(
                "UNSUPPORTED_LANE", "This deployment has no deposit addresses."))
        .of(orderHash, order.consumer(), refundableAt);
  }

  /**
   * What a job can cost whose order is not opened yet: the order's amount, or as much of it as lies
   * at its deposit address, of which the market takes the price alone.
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
