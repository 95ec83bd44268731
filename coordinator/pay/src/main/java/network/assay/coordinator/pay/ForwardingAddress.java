package network.assay.coordinator.pay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.AccountSignature;

/**
 * Receives the payment for one price whose payer was not known when it was quoted. A deposit
 * address depends on its payer, so the coordinator forwards the payment once it has seen who signed
 * (decision 0060).
 */
public final class ForwardingAddress {
  /** A forwarding must stay possible however long the coordinator is down. */
  private static final BigInteger NEVER = BigInteger.ONE.shiftLeft(62);

  private final Secp256k1.PrivateKey key;

  /**
   * Derives the address, so that every replica knows it and nothing is stored.
   *
   * @param secret the coordinator's
   * @param price identifies what was quoted, without its payer
   */
  public ForwardingAddress(Bytes32 secret, Bytes32 price) {
    this.key =
        Secp256k1.PrivateKey.of(
            Keccak.hash(secret.toArray(), "forward".getBytes(UTF_8), price.toArray()).toArray());
  }

  public Address address() {
    return key.address();
  }

  /** The transfer to a deposit address. Its nonce is the purchase's id, so it happens only once. */
  public ExactPayment onward(
      Eip712Domain token, Address deposit, BigInteger amount, Bytes32 purchase) {
    var transfer =
        new TransferAuthorization(address(), deposit, amount, BigInteger.ZERO, NEVER, purchase);
    return new ExactPayment(transfer, AccountSignature.of(key.sign(transfer.digest(token))));
  }
}
