package network.assay.coordinator.client.usage.internal;

import java.math.BigInteger;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceResponse;

/**
 * The sums of some purchases. Amounts are in token base units.
 *
 * @param spent what the consumer paid and did not get back
 * @param auditsPassed re-runs of requests; a job's verdict is not counted
 */
public record UsageTotals(
    long purchases,
    long inputTokens,
    long outputTokens,
    BigInteger spent,
    BigInteger refunded,
    long auditsPassed,
    long auditsFailed) {
  public static final UsageTotals NONE =
      new UsageTotals(0, 0, 0, BigInteger.ZERO, BigInteger.ZERO, 0, 0);

  /**
   * A failed audit refunds the price but not the audit fee. A response that was never claimed is
   * free.
   */
  static UsageTotals of(InferenceReceipt receipt) {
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
        failed ? 1 : 0);
  }

  static UsageTotals ofJob(BigInteger paid, BigInteger refunded) {
    return new UsageTotals(1, 0, 0, paid, refunded, 0, 0);
  }

  UsageTotals plus(UsageTotals other) {
    return new UsageTotals(
        purchases + other.purchases,
        inputTokens + other.inputTokens,
        outputTokens + other.outputTokens,
        spent.add(other.spent),
        refunded.add(other.refunded),
        auditsPassed + other.auditsPassed,
        auditsFailed + other.auditsFailed);
  }
}
