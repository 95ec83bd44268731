package network.assay.coordinator.app.inference;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;

/**
 * Follows the failures that a market logs. A reorganisation can undo one, so the caller confirms
 * each. Thread-safe.
 */
final class FailureEvents {
  /** Read again each time, because a reorganisation may have moved an event into them. */
  private static final Duration RECENT = Duration.ofSeconds(16);

  private static final long RECENT_BLOCKS = 8;

  private static final long LOOKBACK_S = 900;
  private static final int FAILURES_MAX = 100_000;

  private final RpcEndpoints rpc;
  private final LogFilter filter;
  private final Set<Bytes32> failed = new HashSet<>();
  private long coveredFromS;
  private @Nullable BlockHeader readUpTo;

  FailureEvents(RpcEndpoints rpc, Address market) {
    this.rpc = rpc;
    this.filter = LogFilter.of(List.of(market)).events(InferenceMarketAbi.ResponseFailed.TYPE);
  }

  /** True also if that time lies before the events that were read. */
  synchronized boolean mayHaveFailed(Bytes32 request, long sinceS) {
    BlockHeader head = rpc.heads().latest();
    BlockHeader last = readUpTo;
    if (last == null
        || head.timestampS() - last.timestampS() > LOOKBACK_S
        || failed.size() > FAILURES_MAX) {
      readUpTo = null;
      failed.clear();
      coveredFromS = head.timestampS() - LOOKBACK_S;
      read(BlockSearch.lastUpTo(rpc, coveredFromS), head);
    } else if (!head.hash().equals(last.hash())) {
      read(
          Math.min(last.number(), head.number()) - rpc.heads().blocksIn(RECENT, RECENT_BLOCKS),
          head);
    }
    return sinceS <= coveredFromS || failed.contains(request);
  }

  private void read(long from, BlockHeader head) {
    rpc.logs().between(filter, Math.max(0, from), head.number()).stream()
        .flatMap(log -> log.decode(InferenceMarketAbi.ResponseFailed.TYPE).stream())
        .forEach(event -> failed.add(event.request()));
    readUpTo = head;
  }
}
