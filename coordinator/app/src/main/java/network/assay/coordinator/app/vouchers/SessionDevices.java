package network.assay.coordinator.app.vouchers;

import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Signature;

/** Provides access to the devices that serve sessions, on any replica of the coordinator. */
public interface SessionDevices {
  /** A device's current offer that is priced per request. */
  record Standing(Offer offer, Bytes32 offerHash) {}

  /**
   * The result of one request.
   *
   * @param plaintext in the format of a job's result before it is sealed
   * @param tokens the number of tokens that were processed
   */
  record Done(byte[] plaintext, long tokens) {}

  /**
   * One request with its payment.
   *
   * @param cumulative the total that the consumer owes, including this request
   */
  record Request(
      long jobId,
      BigInteger cumulative,
      Signature voucher,
      Bytes32 model,
      byte[] input,
      boolean longPassages) {}

  /** Returns the offer of the cheapest device that has the model ready, if there is one. */
  Optional<Standing> cheapest(Bytes32 model);

  /** Whether the device embeds long passages; an older agent would split them. */
  default boolean takesLongPassages(Address device) {
    return false;
  }

  /** Requests the device's signed Accept. Fails if the device refuses or is disconnected. */
  CompletableFuture<Signature> open(Address device, Order order);

  /** Sends a request to the device. Fails if the device refuses or is disconnected. */
  CompletableFuture<Done> serve(Address device, Request request);

  /**
   * Asks the device again for its response to a voucher that was already sent to it. The result is
   * empty if the device refuses, for example because the voucher paid for another request.
   */
  default CompletableFuture<Optional<Done>> repeat(Address device, Request request) {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
