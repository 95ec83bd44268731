package network.assay.coordinator.pay;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import tools.jackson.databind.JsonNode;

/**
 * A payment in the scheme {@value #SCHEME}. Funds are put into escrow once, for one provider, and
 * each request carries a signed voucher for the total owed so far. See docs/PROTOCOL.md §16.
 *
 * @param opening the data that opens the session; needed only in its first payment
 * @param cumulative the total owed including this request, in base units
 */
public record SessionPayment(
    long jobId, BigInteger cumulative, Signature voucher, Optional<Opening> opening) {
  public static final String SCHEME = "assay-session";

  /**
   * A session's Order and its funding. The funding is either the consumer's signature (payment
   * method 1), or a transfer by any payer to the Order's deposit address (method 4). A deposit lets
   * a payer give a budget to a program that signs as the consumer but has no funds.
   *
   * @param validBefore exclusive, Unix seconds; for a deposit, the time when it becomes refundable
   * @param payment the consumer's signature, or {@link Signature#NONE} for a deposit
   * @param transfer empty unless the deposit still has to be made
   */
  public record Opening(
      Order order, BigInteger validBefore, Signature payment, Optional<ExactPayment> transfer) {}

  public static SessionPayment of(JsonNode payload) {
    JsonNode voucher = payload.path("voucher");
    JsonNode open = payload.path("open");
    return new SessionPayment(
        jobId(voucher),
        Members.number(voucher, "cumulative", 96),
        Members.signature(voucher, "signature"),
        open.isObject() ? Optional.of(opening(open)) : Optional.empty());
  }

  private static long jobId(JsonNode voucher) {
    BigInteger id = Members.number(voucher, "jobId", 64);
    if (!JobIds.isMetered(id.longValue())) {
      throw new ProtocolException("INVALID_PAYMENT", "a session's jobId, which has bit 63", id);
    }
    return id.longValue();
  }

  private static Opening opening(JsonNode open) {
    int bytes = 32 * Order.TYPE.fields().size();
    return new Opening(
        Order.fromWords(Hex.decode(Members.hex(open, "order", 2 + 2 * bytes), bytes)),
        Members.number(open, "validBefore", 40),
        open.has("signature") ? Members.signature(open, "signature") : Signature.NONE,
        open.has("transfer")
            ? Optional.of(ExactPayment.of(open.path("transfer")))
            : Optional.empty());
  }
}
