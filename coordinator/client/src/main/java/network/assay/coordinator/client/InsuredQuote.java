package network.assay.coordinator.client;

import java.math.BigInteger;
import java.util.Map;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.service.Amounts;

/**
 * A quote with cover. Amounts are token base units. After a fault, the pool pays the premium and
 * its own share of what the provider lost, on top of the job's refund.
 *
 * @param fraudPayout the most that the pool pays after a slash for fraud
 * @param timeoutPayout what it pays if the provider accepts and misses the deadline
 */
public record InsuredQuote(
    ConsumerClient.Quote quote,
    BigInteger premium,
    BigInteger fraudPayout,
    BigInteger timeoutPayout) {
  private static final BigInteger HUNDRED = BigInteger.valueOf(100);
  private static final BigInteger BPS = BigInteger.valueOf(10_000);

  /**
   * The premium is 1 % of the order, rounded up. The payouts follow docs/design/protocol/funds.md.
   */
  static InsuredQuote of(ConsumerClient.Quote quote, MarketParams market) {
    BigInteger amount = quote.order().amount();
    BigInteger premium = amount.add(HUNDRED).subtract(BigInteger.ONE).divide(HUNDRED);
    BigInteger slash = share(amount, market.slashBps());
    BigInteger compensation = slash.shiftRight(1).min(amount).min(market.compensationCap());
    BigInteger penalty = share(amount, Math.min(market.penaltyBps(), market.lockBps()));
    boolean isMetered = quote.request().budget().isPresent();
    return new InsuredQuote(
        quote,
        premium,
        premium.add(slash.subtract(compensation).shiftRight(1)),
        isMetered ? BigInteger.ZERO : premium.add(penalty.shiftRight(1)));
  }

  private static BigInteger share(BigInteger amount, long bps) {
    return amount.multiply(BigInteger.valueOf(bps)).divide(BPS);
  }

  /**
   * The request with its limits lowered, so that price and premium together stay within them. It
   * has one attempt, because a second one would have another job id and no cover.
   */
  static JobRequest leavingRoomForPremium(JobRequest request) {
    if (request.replicas().isPresent()) {
      throw new ConsumerException("CANNOT_INSURE", "Replicated jobs cannot be insured.");
    }
    JobRequest lower = request.forAtMost(withoutPremium(request.priceMax())).triedAtMost(1);
    if (request.budget().isPresent()) {
      lower = lower.bySecond(withoutPremium(request.budget().get()));
    }
    return request.totalMax().isEmpty()
        ? lower
        : lower.inAllAtMost(withoutPremium(request.totalMax().get()));
  }

  private static BigInteger withoutPremium(BigInteger total) {
    return total.multiply(HUNDRED).divide(HUNDRED.add(BigInteger.ONE));
  }

  /** The order's amount and the premium. */
  public BigInteger total() {
    return quote.order().amount().add(premium);
  }

  /** See {@link ConsumerClient.Quote#fromCredit}. */
  public InsuredQuote fromCredit() {
    return new InsuredQuote(quote.fromCredit(), premium, fraudPayout, timeoutPayout);
  }

  public String text() {
    return "Cover costs %s, for a total of %s. Besides the refund, it pays up to %s after fraud and %s after a missed deadline."
        .formatted(
            Amounts.dollars(premium),
            Amounts.dollars(total()),
            Amounts.dollars(fraudPayout),
            Amounts.dollars(timeoutPayout));
  }

  public Map<String, String> json() {
    return Map.of(
        "premium", premium.toString(),
        "total", total().toString(),
        "fraudPayout", fraudPayout.toString(),
        "timeoutPayout", timeoutPayout.toString());
  }
}
