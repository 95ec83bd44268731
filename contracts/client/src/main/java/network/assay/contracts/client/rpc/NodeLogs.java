package network.assay.contracts.client.rpc;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;

/** Reads logs from one endpoint, within the range limit that it learns from refusals. */
final class NodeLogs {
  /** A wider request that gets no answer may have been too slow. The retry is narrower. */
  private static final int TIMEOUT_BLOCKS_MIN = 500;

  /** An endpoint that follows EIP-234 has only one in so many empty answers checked. */
  private static final int CHECK_EVERY = 64;

  private static final String NO_BLOCK = Keccak.hashUtf8("no such block").hex();

  private final RpcNode node;
  private final AdaptiveLimit limit = new AdaptiveLimit(WideRange.USUAL_BLOCKS);
  private final WideRange wide = new WideRange();
  private final AtomicInteger checkIn = new AtomicInteger();
  private volatile boolean unreliable;

  /** The logs of blocks from..to, in the chain's order. */
  record Page(long from, long to, List<ChainLog> logs) {
    long blocks() {
      return to - from + 1;
    }

    Page within(Page other) {
      return new Page(other.from, other.to, logs.stream().filter(other::covers).toList());
    }

    /** The blocks of this page that are within first..last. */
    Page part(long first, long last) {
      return within(new Page(Math.max(from, first), Math.min(to, last), List.of()));
    }

    private boolean covers(ChainLog log) {
      return log.blockNumber() >= from && log.blockNumber() <= to;
    }
  }

  NodeLogs(RpcNode node) {
    this.node = node;
  }

  int blocksMax() {
    return limit.size() < WideRange.USUAL_BLOCKS ? limit.size() : wide.size();
  }

  /**
   * Finds the range limit by bisection. Empty if the endpoint accepts {@code enough} blocks, or the
   * whole of a shorter chain. It is 0 if the endpoint refuses every log query.
   */
  OptionalInt limitBelow(int enough) {
    long head = node.headNumber();
    int refused = (int) Math.min(enough, head + 1);
    if (accepts(refused, head)) {
      return OptionalInt.empty();
    }
    int accepted = 0;
    while (refused - accepted > 1) {
      int middle = (accepted + refused) / 2;
      if (accepts(middle, head)) {
        accepted = middle;
      } else {
        refused = middle;
      }
    }
    return OptionalInt.of(accepted);
  }

  /** The zero address has no logs, so only the range can be too large. */
  private boolean accepts(int blocks, long head) {
    try {
      var _ = request(LogFilter.of(List.of(Address.ZERO)), head - blocks + 1, head);
      return true;
    } catch (RpcException e) {
      if (RpcConnection.mayBeTooLarge(e)) {
        return false;
      }
      throw e;
    }
  }

  List<ChainLog> between(LogFilter filter, long from, long to) {
    List<ChainLog> logs = new ArrayList<>();
    for (long next = from; next <= to; ) {
      Page page = page(filter, next, to, false);
      logs.addAll(page.logs());
      next = page.to() + 1;
    }
    return logs;
  }

  /** As much of one end of the range as one request gives. */
  Page page(LogFilter filter, long from, long to, boolean newestFirst) {
    int blocks = (int) Math.min(blocksMax(), to - from + 1);
    while (true) {
      long first = newestFirst ? to - blocks + 1 : from;
      try {
        Page page = request(filter, first, first + blocks - 1);
        limit.accepted(Math.min(blocks, WideRange.USUAL_BLOCKS));
        wide.accepted(blocks);
        return page;
      } catch (RpcException e) {
        boolean isRefusal = RpcConnection.mayBeTooLarge(e);
        if (blocks > WideRange.USUAL_BLOCKS) {
          wide.failed();
        } else if (isRefusal || blocks > TIMEOUT_BLOCKS_MIN) {
          limit.refused(blocks);
        }
        if (blocks == 1 || !isRefusal) {
          throw e;
        }
        blocks = Math.min(limit.size(), blocks - 1);
      }
    }
  }

  private Page request(LogFilter filter, long from, long to) {
    List<ChainLog> logs = node.call("eth_getLogs", List.of(filter.json(from, to)), Answers::logs);
    logs.sort(Comparator.comparingLong(ChainLog::blockNumber).thenComparingInt(ChainLog::logIndex));
    Page page = new Page(from, to, logs);
    for (ChainLog log : logs) {
      if (!page.covers(log)) {
        throw LogChecks.malformed(
            node, "a log of block %d for blocks %d to %d".formatted(log.blockNumber(), from, to));
      }
    }
    return page;
  }

  /** The logs of one block, by its hash, so that no reorganisation can substitute others. */
  List<ChainLog> ofBlock(BlockHeader header, Set<String> addresses) {
    LogBloom.Match match = LogBloom.match(header, addresses);
    if (match == LogBloom.Match.ABSENT) {
      return List.of();
    }
    List<ChainLog> logs = node.logsOf(header.hash(), addresses);
    if (logs.isEmpty() && match == LogBloom.Match.POSSIBLE && checkIn.decrementAndGet() < 0) {
      logs = recheck(header, addresses);
    }
    return LogChecks.ofBlock(node, header, addresses, logs);
  }

  /**
   * Some nodes answer "no logs" for a block that they do not have, although EIP-234 demands an
   * error. On a busy chain most blooms match, so checking every empty answer would triple the cost.
   */
  private List<ChainLog> recheck(BlockHeader header, Set<String> addresses) {
    checkIn.set(0);
    if (node.header(header.hash()).isEmpty()) {
      throw LogChecks.changed(node, header.number());
    }
    List<ChainLog> logs = node.logsOf(header.hash(), addresses);
    if (!logs.isEmpty()) {
      unreliable = true;
    } else if (!unreliable && refusesUnknownBlocks(addresses)) {
      checkIn.set(CHECK_EVERY);
    }
    return logs;
  }

  private boolean refusesUnknownBlocks(Set<String> addresses) {
    try {
      var _ = node.logsOf(NO_BLOCK, addresses);
      unreliable = true;
      return false;
    } catch (RpcException.ErrorAnswer e) {
      return !e.isRateLimit();
    }
  }
}
