package network.assay.coordinator.client.rental.internal;

import java.math.BigInteger;
import java.net.URI;
import network.assay.contracts.protocol.internal.RentalTerms;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer keeps of a rental.
 *
 * @param token controls the rental; only its hash is in the order
 * @param device to which the input is sealed, and which must sign the host key
 * @param volume empty without one
 * @param pricePerSecond of the offer, in token base units; it holds for the rental's whole life
 * @param seconds the whole time that the consumer has asked for
 * @param unseen the machine that was ordered; null once a login has shown it and all time is signed
 * @param interruptible null in the files of earlier releases
 * @param fundsAhead null in the files of earlier releases
 */
public record RentalFile(
    String name,
    String orderHash,
    URI coordinator,
    String token,
    String device,
    String volume,
    BigInteger pricePerSecond,
    long seconds,
    @Nullable MachineSize unseen,
    @Nullable Boolean interruptible,
    @Nullable Boolean fundsAhead) {

  RentalFile lasting(long otherSeconds) {
    return new RentalFile(
        name,
        orderHash,
        coordinator,
        token,
        device,
        volume,
        pricePerSecond,
        otherSeconds,
        unseen,
        interruptible,
        fundsAhead);
  }

  RentalFile seen() {
    return new RentalFile(
        name,
        orderHash,
        coordinator,
        token,
        device,
        volume,
        pricePerSecond,
        seconds,
        null,
        interruptible,
        fundsAhead);
  }

  /** How long before the escrow runs out its next tranche can be paid in. */
  long leadS() {
    return RentalTerms.leadS(Boolean.TRUE.equals(fundsAhead));
  }

  boolean yields() {
    return Boolean.TRUE.equals(interruptible);
  }

  /** What its vouchers pay for a second. */
  public BigInteger paidPerSecond() {
    return RentalTerms.paidPerSecond(pricePerSecond, yields());
  }

  /** The time for which vouchers may be signed now. */
  long signedS() {
    return unseen == null ? seconds : Math.min(seconds, RentalTerms.UNSEEN_S);
  }

  String route() {
    return route(orderHash);
  }

  static String route(String orderHash) {
    return "/v1/rentals/" + orderHash;
  }

  @Override
  public String toString() {
    return name;
  }
}
