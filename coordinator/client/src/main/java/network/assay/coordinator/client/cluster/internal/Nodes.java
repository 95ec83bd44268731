package network.assay.coordinator.client.cluster.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.rental.internal.RentalClient;

/** The rentals of one cluster. Every method may throw {@code ConsumerException}. */
interface Nodes {
  /**
   * What the coordinator says of a rental.
   *
   * @param startedAtS in the chain's time; 0 until the rental is open
   * @param signedS the time that its stored vouchers cover
   * @param timeMaxS the longest time that its device offers
   * @param checked whether a login has shown its size
   */
  record Observation(
      RentalClient.Status status, long startedAtS, long signedS, long timeMaxS, boolean checked) {}

  /**
   * One node's order.
   *
   * @param seconds the time that its device must offer
   * @param revoked the fingerprints of all lost nodes
   */
  record Order(int rank, long seconds, Set<Address> excluded, List<String> revoked) {}

  /** A device that is reserved for a minute. Nothing has been paid. */
  interface Reserved {
    /** Its entry for the ledger, without a cost. */
    Member member();

    void send() throws IOException;
  }

  /** Empty if the rental is unknown. */
  Optional<Observation> observe(String rental) throws IOException;

  /** Takes a starting rental one step further. Returns why its machine is rejected, if it is. */
  Optional<String> advance(String rental) throws IOException;

  /** The rentals among these that the first node has reached. Later calls bring the answer. */
  Set<String> reached(Member first, List<Member> waiting) throws IOException;

  long chainTimeS();

  /** The tokens in the wallet. Rentals cannot spend its credit. */
  BigInteger balance();

  /** Sends the large inputs of a rank, unless the coordinator has them. */
  void sendFiles(int rank) throws IOException;

  /**
   * Throws NO_OFFER if no device fits.
   *
   * @param signedS the time that is paid in and signed for at first
   */
  Reserved reserve(Order order, long signedS) throws IOException;

  void extend(String rental, long moreS) throws IOException;

  /** Ends its billing at once. */
  void stop(String rental, boolean discardSnapshot) throws IOException;
}
