package network.assay.agent.app;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.inference.InferenceStatus;
import network.assay.contracts.protocol.Bytes32;

/** What an operator may ask a running agent to do or to show. */
interface AgentControl {

  /** Takes no more jobs, or takes jobs again; running ones are finished in any case. */
  void drain(boolean on);

  /** Drains the agent, and ends its rentals at this time. */
  void endRentalsAt(Instant end);

  List<OfferLine> offers();

  AgentStatus status(Optional<InferenceStatus> inference);

  /**
   * An offer that stands.
   *
   * @param offerHash its EIP-712 digest
   * @param unit job or second: what the price is for
   * @param price token base units
   * @param volumeMax ceiling on the device's cumulative volume
   * @param expiry chain time
   * @param nonce grows with each offer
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
