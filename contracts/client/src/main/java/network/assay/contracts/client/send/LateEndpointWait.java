package network.assay.contracts.client.send;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.rpc.RpcEndpoints;

/**
 * Holds a transaction's outcome back until compared reads show its effect. They use the slower of
 * two endpoints, so a caller could otherwise learn that its deposit is mined, and read no deposit.
 */
final class LateEndpointWait {
  /** An endpoint that is stuck must not keep an outcome back for ever. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(15);

  private final RpcEndpoints rpc;
  private final Map<String, Long> sinceNanos = new ConcurrentHashMap<>();

  LateEndpointWait(RpcEndpoints rpc) {
    this.rpc = rpc;
  }

  boolean isOver(String intentId, long block) {
    long waitedNanos =
        System.nanoTime() - sinceNanos.computeIfAbsent(intentId, _ -> System.nanoTime());
    return waitedNanos > WAIT_MAX.toNanos() || !rpc.comparesBelow(block);
  }

  void forgetAllBut(Set<String> intentIds) {
    sinceNanos.keySet().retainAll(intentIds);
  }
}
