package network.assay.coordinator.client.usage.internal;

import java.math.BigInteger;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.TokenPrices;

/**
 * The sums of some purchases. Amounts are in token base units.
 *
 * @param spent what the consumer paid and did not get back
 * @param auditsPassed re-runs of requests; a job's verdict is not counted
 * @param cachedTokens the input tokens that are known to have had the cached price
 * @param saved by the cached price
 * @param prices all that applied
 */
public record UsageTotals(
    long purchases,
    long inputTokens,
    long outputTokens,
    BigInteger spent,
    BigInteger refunded,
    long auditsPassed,
    long auditsFailed,
    long cachedTokens,
    BigInteger saved,
    Set<UnitPrices> prices) {
  /** The prices of a million tokens. */
  public record UnitPrices(BigInteger input, BigInteger cached, BigInteger output) {
    static UnitPrices of(InferenceReceipt receipt) {
      TokenPrices prices = receipt.session().prices();
      long cached =
          receipt
              .request()
              .message()
              .turn()
              .map(ConversationTurn::cachedPrice)
              .orElse(prices.input());
      return new UnitPrices(
          BigInteger.valueOf(prices.input()),
          BigInteger.valueOf(Math.min(cached, prices.input())),
          BigInteger.valueOf(prices.output()));
    }
  }

  public static final UsageTotals NONE =
      new UsageTotals(
          0, 0, 0, BigInteger.ZERO, BigInteger.ZERO, 0, 0, 0, BigInteger.ZERO, Set.of());

  /**
   * A failed audit refunds the price but not the audit fee. A response that was never claimed is
   * free.
   */
  static UsageTotals of(InferenceReceipt receipt, long cachedTokens) {
    InferenceResponse response = receipt.response().message();
    InferenceReceipt.AuditState state = receipt.audit().state();
    boolean failed = state == InferenceReceipt.AuditState.FAILED;
    BigInteger charged =
        state == InferenceReceipt.AuditState.UNCLAIMED ? BigInteger.ZERO : response.total();
    BigInteger refunded = receipt.audit().isRefunded() ? response.amount() : BigInteger.ZERO;
    return new UsageTotals(
        1,
        response.inputTokens(),
        response.outputTokens(),
        charged.subtract(refunded),
        refunded,
        state == InferenceReceipt.AuditState.PASSED ? 1 : 0,
        failed ? 1 : 0,
        cachedTokens,
        receipt.discount(),
        Set.of(UnitPrices.of(receipt)));
  }

  static UsageTotals ofJob(BigInteger paid, BigInteger refunded) {
    return new UsageTotals(1, 0, 0, paid, refunded, 0, 0, 0, BigInteger.ZERO, Set.of());
  }

  UsageTotals plus(UsageTotals other) {
    return new UsageTotals(
        purchases + other.purchases,
        inputTokens + other.inputTokens,
        outputTokens + other.outputTokens,
        spent.add(other.spent),
        refunded.add(other.refunded),
        auditsPassed + other.auditsPassed,
        auditsFailed + other.auditsFailed,
        cachedTokens + other.cachedTokens,
        saved.add(other.saved),
        prices.containsAll(other.prices)
            ? prices
            : Stream.concat(prices.stream(), other.prices.stream()).collect(Collectors.toSet()));
  }
}
