package network.assay.contracts.service.stats;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;

/** The timestamps of blocks, each read when it is first needed. */
final class BlockTimes {
  private static final int KEPT_MAX = 100_000;

  private final RpcEndpoints rpc;
  private final NavigableMap<Long, Long> byBlock = new TreeMap<>();

  BlockTimes(RpcEndpoints rpc) {
    this.rpc = rpc;
  }

  long of(long block) {
    Long known = byBlock.get(block);
    if (known != null) {
      return known;
    }
    if (byBlock.size() >= KEPT_MAX) {
      byBlock.pollFirstEntry();
    }
    long timeS = rpc.header(block).timestampS();
    byBlock.put(block, timeS);
    return timeS;
  }

  /** The last block up to {@code top} that is older than this time; -1 if there is none. */
  long lastBefore(long timeS, BlockHeader top) {
    if (top.timestampS() < timeS) {
      return top.number();
    }
    long before = -1;
    long notBefore = top.number();
    for (Map.Entry<Long, Long> known : byBlock.headMap(notBefore, false).reversed().entrySet()) {
      if (known.getValue() < timeS) {
        before = known.getKey();
        break;
      }
      notBefore = known.getKey();
    }
    while (notBefore - before > 1) {
      long middle = before + (notBefore - before) / 2;
      if (of(middle) < timeS) {
        before = middle;
      } else {
        notBefore = middle;
      }
    }
    return before;
  }

  void dropAbove(long block) {
    byBlock.tailMap(block, false).clear();
  }
}
