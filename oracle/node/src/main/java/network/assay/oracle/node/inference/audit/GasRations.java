package network.assay.oracle.node.inference.audit;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditFailure;

/**
 * Counts the transactions that a provider causes without paying for them, over the last day.
 * Thread-safe.
 */
public final class GasRations {
  public static final int FAILURES_MAX = 20;
  private static final long DAY_S = 86_400;

  private final LongSupplier nowS;
  private final Map<Address, Map<Bytes32, Long>> failures = new HashMap<>();

  /** The failures with a penalty. An unjudged one is the fault of an oracle's engine. */
  private final Map<Address, Map<Bytes32, Long>> faults = new HashMap<>();

  /** The windows whose openings were late. */
  private final Map<Address, Map<Bytes32, Long>> demands = new HashMap<>();

  public GasRations(LongSupplier nowS) {
    this.nowS = nowS;
  }

  /** Whether this oracle may still send a failure that costs the provider less than its gas. */
  synchronized boolean allows(Address provider, Bytes32 request) {
    Map<Bytes32, Long> sent = recent(failures, provider);
    return sent.containsKey(request) || sent.size() < FAILURES_MAX;
  }

  /** Counts that failure once, if it is allowed. */
  synchronized boolean take(Address provider, AuditFailure failure) {
    boolean allowed = allows(provider, failure.request());
    if (allowed) {
      recent(failures, provider).putIfAbsent(failure.request(), nowS.getAsLong());
    }
    if (allowed && failure.kind() != AuditFailure.UNJUDGED) {
      recent(faults, provider).putIfAbsent(failure.request(), nowS.getAsLong());
    }
    return allowed;
  }

  synchronized void noteDemand(Address provider, Bytes32 window) {
    recent(demands, provider).putIfAbsent(window, nowS.getAsLong());
  }

  synchronized int demands(Address provider) {
    return recent(demands, provider).size();
  }

  synchronized boolean hasUsed(Address provider) {
    return demands(provider) > 0 || !recent(faults, provider).isEmpty();
  }

  private Map<Bytes32, Long> recent(Map<Address, Map<Bytes32, Long>> all, Address provider) {
    long fromS = nowS.getAsLong() - DAY_S;
    Map<Bytes32, Long> times = all.computeIfAbsent(provider, _ -> new HashMap<>());
    times.values().removeIf(atS -> atS <= fromS);
    return times;
  }
}
