package network.assay.coordinator.app.orders;

import java.util.Optional;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.store.Backups;
import network.assay.coordinator.match.HardwareAsk;

/**
 * An order as a consumer submits it, with its content and payment.
 *
 * @param spec the specification's exact bytes, which hash to order.specHash
 * @param payment the payment, in the format of the order's payment method; its signature is {@link
 *     Signature#NONE} for {@link #funded} orders and for deposits
 * @param hardware the requirements for every attempt's node; they are not part of the Order, so
 *     only the coordinator enforces them
 * @param quote the digest of the quote that reserved capacity for the order; zero for none
 * @param unit {@code Offer.FIXED}, or {@code Offer.RATE} if the order's amount is a budget and its
 *     priceMax is per second
 */
public record Submission(
    byte[] spec,
    byte[] input,
    Order order,
    Payment payment,
    Bytes32 quote,
    HardwareAsk hardware,
    int unit,
    Optional<Backups.Backup> backup) {

  public Submission(
      byte[] spec,
      byte[] input,
      Order order,
      Payment payment,
      Bytes32 quote,
      HardwareAsk hardware,
      int unit) {
    this(spec, input, order, payment, quote, hardware, unit, Optional.empty());
  }

  public Submission(byte[] spec, byte[] input, Order order, Payment payment) {
    this(spec, input, order, payment, Bytes32.ZERO, HardwareAsk.ANY, 0);
  }

  public static Submission funded(byte[] spec, byte[] input, Order order, HardwareAsk hardware) {
    return new Submission(
        spec, input, order, new Payment(0, 0, Signature.NONE), Bytes32.ZERO, hardware, 0);
  }

  public Submission with(Backups.Backup secrets) {
    return new Submission(spec, input, order, payment, quote, hardware, unit, Optional.of(secrets));
  }

  boolean isFunded() {
    return payment.signed().equals(AccountSignature.NONE) && !isDeposit();
  }

  boolean isDeposit() {
    return order.lane() == PaymentMethods.DEPOSIT;
  }
}
