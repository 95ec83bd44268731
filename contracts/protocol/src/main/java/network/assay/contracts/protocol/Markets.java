package network.assay.contracts.protocol;

import java.util.Optional;

/**
 * The EIP-712 domains of the two market contracts. An Offer, Order or Accept is signed for the
 * market that holds the job. Every other message about a job is signed for the JobMarket, because
 * the job id in the message already identifies the market.
 *
 * @param fixed the JobMarket's domain
 * @param metered the RateMarket's domain; empty in a deployment without it
 */
public record Markets(Eip712Domain fixed, Optional<Eip712Domain> metered) {

  public static Markets onlyFixed(Eip712Domain market) {
    return new Markets(market, Optional.empty());
  }

  /**
   * Returns the domain for an Offer with this pricing unit, and for the Orders that match it.
   *
   * @throws ProtocolException UNKNOWN_MARKET if no deployed market handles the unit
   */
  public Eip712Domain ofUnit(int unit) {
    if (unit == Offer.FIXED) {
      return fixed;
    }
    return metered
        .filter(_ -> unit == Offer.RATE)
        .orElseThrow(() ->
            new ProtocolException("UNKNOWN_MARKET", "a unit that is sold here", "unit " + unit));
  }

  /** Returns the domain of the job's Offer, Order and Accept. Throws like {@link #ofUnit}. */
  public Eip712Domain ofJob(long jobId) {
    return ofUnit(JobIds.unitOf(jobId));
  }
}
