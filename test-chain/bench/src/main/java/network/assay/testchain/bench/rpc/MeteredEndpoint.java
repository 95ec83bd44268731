package network.assay.testchain.bench.rpc;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.HostedPlan;
import tools.jackson.databind.json.JsonMapper;

/** One role's endpoint. It counts the calls, and notes when the role asks for a block's events. */
final class MeteredEndpoint implements AutoCloseable {
  private final FaultProxy proxy;
  private final Map<String, Long> eventsReadAtNs = new ConcurrentHashMap<>();
  private Map<String, Long> callsBefore = Map.of();
  private volatile long calledAtNs = System.nanoTime();

  /** Full blooms are the worst case: no block's events can be skipped. */
  MeteredEndpoint(URI chain) {
    proxy = new FaultProxy(chain, HostedPlan.UNLIMITED.withFullBlooms());
    proxy.rule(request -> {
      calledAtNs = System.nanoTime();
      String block = JsonMapper.shared().readTree(request).at("/params/0/blockHash").asString("");
      eventsReadAtNs.putIfAbsent(block, System.nanoTime());
      return new FaultProxy.Fate.Pass();
    });
  }

  void useFreePlan() {
    proxy.plan(HostedPlan.FREE.withFullBlooms());
  }

  URI url() {
    return proxy.url();
  }

  void startCounting() {
    callsBefore = proxy.calls();
  }

  /** The calls since {@link #startCounting}, by method. */
  Map<String, Long> calls() {
    Map<String, Long> calls = new TreeMap<>(proxy.calls());
    callsBefore.forEach((method, count) -> calls.merge(method, -count, Long::sum));
    calls.values().removeIf(count -> count == 0);
    return calls;
  }

  boolean isSilentFor(Duration time) {
    return System.nanoTime() - calledAtNs >= time.toNanos();
  }

  long total() {
    return calls().values().stream().mapToLong(Long::longValue).sum();
  }

  OptionalLong eventsReadAtNs(String blockHash) {
    Long atNs = eventsReadAtNs.get(blockHash);
    return atNs == null ? OptionalLong.empty() : OptionalLong.of(atNs);
  }

  @Override
  public void close() {
    proxy.close();
  }
}
