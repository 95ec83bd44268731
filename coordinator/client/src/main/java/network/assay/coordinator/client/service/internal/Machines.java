package network.assay.coordinator.client.service.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.RentalState;

/** The rentals of one service. Every method may throw {@code ConsumerException}. */
interface Machines {
  /**
   * What the coordinator says of a rental. Amounts are in token base units.
   *
   * @param provider zero while it is unknown
   * @param signedS the time that its stored vouchers cover
   * @param signedLeftS how much of that is still ahead
   * @param leftS the same, or less if the wallet or the provider's stake covers less
   * @param extendableS how much longer its device would let it run; 0 until its start is finished
   * @param answers whether its provider is in contact
   * @param ending whether its provider has announced its end
   * @param holdsVolume whether the next rental of its volume must wait for it
   * @param note what it is doing, or why it is unhealthy or has ended
   */
  record Observation(
      RentalState state,
      Address provider,
      BigInteger perSecond,
      BigInteger spent,
      long billedS,
      long signedS,
      long signedLeftS,
      long leftS,
      long extendableS,
      boolean answers,
      boolean healthy,
      boolean ending,
      boolean holdsVolume,
      String note,
      List<String> warnings) {}

  /** A rental that has no voucher yet. */
  record Ordered(String name, Address provider, BigInteger perSecond) {}

  /** Reads the service's state for the next observations. Throws BLOCKED for a blocked service. */
  void refresh();

  /** Also takes a starting rental one step further. Empty if the coordinator does not know it. */
  Optional<Observation> observe(String name) throws IOException;

  /** What a second of the cheapest machine costs. Throws NO_OFFER if none fits. */
  BigInteger price(Revision revision, BigInteger priceMax, OwnerWish owners);

  /**
   * One machine's order.
   *
   * @param escrowS the time that is paid in at once. The rest follows while it runs.
   */
  record Order(
      Revision revision, BigInteger priceMax, long seconds, long escrowS, OwnerWish owners) {}

  Ordered order(Order order) throws IOException;

  /** Waits a short time for a new rental to open, and signs its first vouchers. */
  void begin(String name) throws IOException;

  void extend(String name, long moreS) throws IOException;

  /** Ends its billing at once. */
  void stop(String name, boolean discardSnapshot) throws IOException;
}
