package network.assay.coordinator.client.rental.internal;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerException;

/** Restates a coordinator's refusal, which counts base units a second, in a renter's terms. */
public final class PriceRefusal {
  private static final Pattern PRICES =
      Pattern.compile("the cheapest charges (\\d{1,78}), you allow \\d+");
  private static final BigInteger HOUR_S = BigInteger.valueOf(3_600);

  private PriceRefusal() {}

  /** Returns any other refusal unchanged. */
  public static ConsumerException perHour(ConsumerException refusal, boolean interruptible) {
    Matcher prices = PRICES.matcher(String.valueOf(refusal.getMessage()));
    if (!prices.find()) {
      return refusal;
    }
    BigInteger paid = RentalTerms.paidPerSecond(new BigInteger(prices.group(1)), interruptible);
    String text =
        "the cheapest %s costs %s/h, which is above your --max-price"
            .formatted(
                interruptible ? "interruptible rental" : "rental",
                Amounts.dollars(paid.multiply(HOUR_S)));
    return new ConsumerException(
        refusal.reason(), prices.replaceFirst(Matcher.quoteReplacement(text)), refusal);
  }
}
