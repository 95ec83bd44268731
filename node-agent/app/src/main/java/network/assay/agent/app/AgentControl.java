package network.assay.agent.app;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.inference.InferenceStatus;
import network.assay.contracts.protocol.Bytes32;

/** The commands and queries that a provider can send to a running agent. */
interface AgentControl {

  /** Stops or resumes accepting jobs. Running jobs are finished in either case. */
  void drain(boolean on);

  /** Stops accepting jobs, and schedules the running rentals to end at the given time. */
  void endRentalsAt(Instant end);

  List<OfferLine> offers();

  AgentStatus status(Optional<InferenceStatus> inference);

  /**
   * An active offer.
   *
   * @param offerHash its EIP-712 digest
   * @param unit what the price buys: "job" or "second"
   * @param price the price in base units
   * @param volumeMax the limit on the total price of all of the device's jobs
   * @param expiry the expiry in chain time
   * @param nonce increases with each offer
   */
  record OfferLine(
      Bytes32 offerHash,
      Bytes32 deviceClass,
      String unit,
      BigInteger price,
      BigInteger volumeMax,
      int concurrentMax,
      long regions,
      List<String> grades,
      long expiry,
      long nonce) {}
}
