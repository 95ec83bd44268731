package network.assay.oracle.node.inference.warnings;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.internal.WarningRules;

/**
 * Limits the small refunds that an oracle signs in a day for one seller's requested audits.
 *
 * <p>A refunded answer can no longer be penalised. Most small refunds are never sent, so a cheat
 * could otherwise have exactly its sampled answers refunded, and keep the price of the others. No
 * I/O and no clock; not thread-safe.
 */
public final class RefundRation {
  public static final long PERIOD_S = 86_400;

  private record Signed(BigInteger weight, long atS) {}

  private final WarningRules rules;
  private final SequencedMap<Bytes32, Signed> signed = new LinkedHashMap<>();
  private BigInteger used = BigInteger.ZERO;

  public RefundRation(WarningRules rules) {
    this.rules = rules;
  }

  /** Whether the oracle may sign this refund. A request counts once. */
  public boolean take(Bytes32 request, BigInteger amount, long nowS) {
    expire(nowS);
    if (signed.containsKey(request)) {
      return true;
    }
    BigInteger weight = rules.weight(amount);
    if (used.add(weight).compareTo(rules.threshold()) > 0) {
      return false;
    }
    signed.put(request, new Signed(weight, nowS));
    used = used.add(weight);
    return true;
  }

  boolean isUnused(long nowS) {
    expire(nowS);
    return signed.isEmpty();
  }

  private void expire(long nowS) {
    while (!signed.isEmpty() && signed.firstEntry().getValue().atS() + PERIOD_S <= nowS) {
      used = used.subtract(signed.pollFirstEntry().getValue().weight());
    }
  }
}
