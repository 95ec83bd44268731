package network.assay.coordinator.app.web.explorer;

import java.math.BigInteger;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.coordinator.app.web.PageFormats;

/** What a reader needs to recompute a response's charge. Prices are per million tokens. */
public record TokenBill(
    String inputPrice, String cachedPrice, String outputPrice, String cachedTokens) {
  static TokenBill of(InferenceReceipt receipt) {
    TokenPrices prices = receipt.session().prices();
    InferenceRequest request = receipt.request().message();
    InferenceResponse response = receipt.response().message();
    LongFunction<BigInteger> charge =
        cached -> request.amount(prices, response.inputTokens(), response.outputTokens(), cached);
    return new TokenBill(
        perMillion(prices.input()),
        request
            .turn()
            .map(turn -> perMillion(Math.min(turn.cachedPrice(), prices.input())))
            .orElse("no discount"),
        perMillion(prices.output()),
        request.turn().isEmpty()
            ? "0"
            : cachedRange(response.inputTokens(), response.amount(), charge));
  }

  /**
   * The counts of cached tokens that lead to this amount. The exact count is part of the answer,
   * which a coordinator does not keep.
   */
  static String cachedRange(long inputTokens, BigInteger amount, LongFunction<BigInteger> charge) {
    long fewest = first(inputTokens, cached -> charge.apply(cached).compareTo(amount) <= 0);
    long most = first(inputTokens, cached -> charge.apply(cached).compareTo(amount) < 0) - 1;
    if (fewest > most) {
      return "unknown";
    }
    return PageFormats.number(fewest) + (fewest == most ? "" : " to " + PageFormats.number(most));
  }

  /** A binary search from 0 to {@code max}. Returns {@code max + 1} if nothing matches. */
  private static long first(long max, LongPredicate matches) {
    long low = 0;
    long high = max + 1;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (matches.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private static String perMillion(long baseUnits) {
    return PageFormats.money(BigInteger.valueOf(baseUnits)) + " per million";
  }
}
