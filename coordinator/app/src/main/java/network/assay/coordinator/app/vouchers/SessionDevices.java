package network.assay.coordinator.app.vouchers;

import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Signature;

/** Devices that serve sessions, whichever replica they are connected to. */
public interface SessionDevices {
  /** An offer by the request that stands now. */
  record Standing(Offer offer, Bytes32 offerHash) {}

  /**
   * What one request came to.
   *
   * @param plaintext as a job's result before it is sealed
   * @param tokens that were computed
   */
  record Done(byte[] plaintext, long tokens) {}

  /**
   * One request with its payment.
   *
   * @param cumulative what its consumer owes with it
   */
  record Request(
      long jobId,
      BigInteger cumulative,
      Signature voucher,
      Bytes32 model,
      byte[] input,
      boolean longPassages) {}

  /** The cheapest device that has the model ready. */
  Optional<Standing> cheapest(Bytes32 model);

  /** Whether the device embeds long passages; an older agent would split them. */
  default boolean takesLongPassages(Address device) {
    return false;
  }

  /** The device's signature of its Accept; fails with what it said, or where it is away. */
  CompletableFuture<Signature> open(Address device, Order order);

  /** Has a request served; fails with what the device said, or where it is away. */
  CompletableFuture<Done> serve(Address device, Request request);

  /**
   * Asks again with a voucher that was already passed on. Empty if it has bought another request.
   */
  default CompletableFuture<Optional<Done>> repeat(Address device, Request request) {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
