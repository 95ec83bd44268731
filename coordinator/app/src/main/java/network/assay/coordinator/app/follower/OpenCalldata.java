package network.assay.coordinator.app.follower;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;

/**
 * The arguments decoded from a transaction that created an order's job. The arguments of the
 * market's {@code open}, {@code openAccepted} and {@code fund} functions begin with the Order, the
 * payment and (except for fund) the Offer. The Order and the Offer are trusted only if their hashes
 * match those in the chain's events.
 *
 * @param offer the offer, if the calldata contains one with the expected hash
 * @param offerSignature the offer's signature, which only {@code open} contains
 */
public record OpenCalldata(
    Order order, Payment payment, Optional<Offer> offer, Optional<Signature> offerSignature) {
  private static final int WORD = 32;
  private static final int SELECTOR = 4;

  /** Decodes a transaction's calldata. Returns empty unless it contains the given order. */
  public static Optional<OpenCalldata> parse(
      byte[] input, Bytes32 orderHash, Optional<Bytes32> offerHash, Eip712Domain market) {
    return single(input, orderHash, offerHash, market).or(() -> inBatch(input, orderHash, market));
  }

  /**
   * Finds the order in {@code openBatch} calldata. Its first argument is an array whose items each
   * begin with an Order and its signature.
   */
  private static Optional<OpenCalldata> inBatch(
      byte[] input, Bytes32 orderHash, Eip712Domain market) {
    int order = Order.TYPE.fields().size();
    try {
      int items = offset(input, 0) / WORD + 1;
      for (int i = 0; i < number(input, items - 1); i++) {
        int item = items + offset(input, items + i) / WORD;
        Order found = Order.fromWords(words(input, item, order));
        if (found.digest(market).equals(orderHash)) {
          byte[] signature = signatures(input, item * WORD + offset(input, item + order));
          return Optional.of(
              new OpenCalldata(
                  found, Payment.of(0, 0, signature), Optional.empty(), Optional.empty()));
        }
      }
      return Optional.empty();
    } catch (ProtocolException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty(); // This is not an openBatch call.
    }
  }

  private static Optional<OpenCalldata> single(
      byte[] input, Bytes32 orderHash, Optional<Bytes32> offerHash, Eip712Domain market) {
    int order = Order.TYPE.fields().size();
    int offer = Offer.TYPE.fields().size();
    try {
      Order found = Order.fromWords(words(input, 0, order));
      if (!found.digest(market).equals(orderHash)) {
        return Optional.empty();
      }
      int payment = offset(input, order);
      Optional<Offer> joined = offer(input, order + 1, offer, offerHash, market);
      return Optional.of(
          new OpenCalldata(
              found,
              Payment.inLane(
                  found.lane(),
                  number(input, payment / WORD),
                  number(input, payment / WORD + 1),
                  signatures(input, payment + offset(input, payment / WORD + 2))),
              joined,
              joined.flatMap(o -> offerSignature(input, order + 1 + offer, o, market))));
    } catch (ProtocolException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty(); // The calldata belongs to another call, or is malformed.
    }
  }

  private static byte[] words(byte[] input, int from, int count) {
    int begin = SELECTOR + from * WORD;
    int end = begin + count * WORD;
    if (begin < SELECTOR || end > input.length) {
      throw new IndexOutOfBoundsException("the calldata ends early");
    }
    return Arrays.copyOfRange(input, begin, end);
  }

  /** Reads an ABI byte offset, which is relative to the start of the arguments or a tuple. */
  private static int offset(byte[] input, int word) {
    BigInteger value = new BigInteger(1, words(input, word, 1));
    if (value.bitLength() > 24 || value.intValue() % WORD != 0) {
      throw new IndexOutOfBoundsException("no offset");
    }
    return value.intValue();
  }

  /** Reads a timestamp or a length of at most 40 bits. */
  private static long number(byte[] input, int word) {
    BigInteger value = new BigInteger(1, words(input, word, 1));
    if (value.bitLength() > 40) {
      throw new IndexOutOfBoundsException("not a 40-bit number");
    }
    return value.longValue();
  }

  private static byte[] signatures(byte[] input, int at) {
    long length = number(input, at / WORD);
    if (length > AccountSignature.BYTES_MAX) {
      throw new IndexOutOfBoundsException("the signature is too long");
    }
    return Arrays.copyOf(
        words(input, at / WORD + 1, Math.ceilDiv((int) length, WORD)), (int) length);
  }

  private static Optional<Offer> offer(
      byte[] input, int from, int count, Optional<Bytes32> hash, Eip712Domain market) {
    if (hash.isEmpty() || SELECTOR + (from + count) * WORD > input.length) {
      return Optional.empty();
    }
    Offer found = Offer.fromWords(words(input, from, count));
    return found.digest(market).equals(hash.get()) ? Optional.of(found) : Optional.empty();
  }

  /**
   * Reads the offer's signature. Returns empty for openAccepted, whose argument at this position is
   * the inputRoot instead.
   */
  private static Optional<Signature> offerSignature(
      byte[] input, int word, Offer offer, Eip712Domain market) {
    try {
      Signature found = Signature.of(signatures(input, offset(input, word)));
      boolean signed =
          network.assay.contracts.protocol.Secp256k1.recover(offer.digest(market), found)
              .equals(Optional.of(offer.device()));
      return signed ? Optional.of(found) : Optional.empty();
    } catch (ProtocolException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }
}
