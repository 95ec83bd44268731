package network.assay.contracts.client.follow;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cross-checks delivered logs against two endpoints after a delay. A follower reads from a single
 * endpoint, which could hide or invent logs without changing the block hashes. This class does
 * nothing if only one endpoint is configured.
 */
final class CrossCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CrossCheck.class);

  /** The minimum depth of compared blocks, so that short reorganisations cause no mismatch. */
  static final int DEPTH_BLOCKS = 16;

  private static final Duration DEPTH = Duration.ofSeconds(32);

  private static final Duration PAUSE = Duration.ofSeconds(15);
  private static final int PAUSE_BLOCKS = 50;

  /** The limit on blocks with logs that await comparison. The oldest are dropped beyond it. */
  private static final int WAITING_MAX = 50_000;

  /** A short summary of the logs in a block range, for comparisons and error messages. */
  private record Events(int blocks, Bytes32 digest) {
    static Events of(SortedMap<Long, Bytes32> byBlock) {
      return new Events(byBlock.size(), Keccak.hashUtf8(byBlock.toString()));
    }

    @Override
    public String toString() {
      return "events in " + blocks + " blocks (" + digest + ")";
    }
  }

  private final RpcEndpoints rpc;
  private final FollowerConfig config;
  private final TreeMap<Long, Bytes32> delivered = new TreeMap<>();
  private long from;
  private long tip;
  private int rollbacks;
  private volatile @Nullable String lastError;

  /** Creates a checker for the blocks above {@code tip}, the last height already delivered. */
  CrossCheck(RpcEndpoints rpc, FollowerConfig config, long tip) {
    this.rpc = rpc;
    this.config = config;
    this.from = tip + 1;
    this.tip = tip;
  }

  private static Bytes32 digest(List<ChainLog> ofBlock) {
    return Keccak.hashUtf8(
        ofBlock.stream().sorted(Comparator.comparingInt(ChainLog::logIndex)).toList().toString());
  }

  synchronized void delivered(List<BlockLogs> blocks) {
    if (rpc.size() == 1) {
      return;
    }
    for (BlockLogs block : blocks) {
      tip = block.header().number();
      if (!block.logs().isEmpty()) {
        delivered.put(tip, digest(block.logs()));
      }
    }
    while (delivered.size() > WAITING_MAX) {
      from = delivered.pollFirstEntry().getKey() + 1;
    }
  }

  synchronized void rolledBack(long toBlock) {
    delivered.tailMap(toBlock, false).clear();
    tip = toBlock;
    from = Math.min(from, toBlock + 1);
    rollbacks++;
  }

  /** Returns a description of the current mismatch, or null if none is known. */
  @Nullable String lastError() {
    return lastError;
  }

  void run() {
    try {
      while (true) {
        if (!poll()) {
          Duration blocks = rpc.heads().interval().multipliedBy(PAUSE_BLOCKS);
          Thread.sleep(blocks.compareTo(PAUSE) > 0 ? blocks : PAUSE);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Compares the next range of blocks, and returns whether another range is ready. */
  boolean poll() {
    long depth = rpc.heads().blocksIn(DEPTH, DEPTH_BLOCKS);
    long first;
    long last;
    int before;
    Events ours;
    synchronized (this) {
      first = from;
      last = Math.min(tip - depth, from + config.rangeBlocksMax() - 1);
      before = rollbacks;
      if (last < first) {
        return false;
      }
      ours = Events.of(delivered.headMap(last, true));
    }
    String what = config.name() + ": events of blocks " + first + " to " + last;
    try {
      Events theirs = rpc.compareRead(what, question -> read(question, first, last));
      if (!theirs.equals(ours)) {
        say(
            what
                + ": two endpoints say "
                + theirs
                + ", and delivered were "
                + ours
                + ": an endpoint lied or was broken, and events are missing here or were never there");
        return false;
      }
    } catch (RpcException.Disagreement e) {
      say(e.getMessage() + ". One of them lies or is broken: ask a third, and take it out");
      return false;
    } catch (RpcException e) {
      LOG.debug("{} were not compared: {}", what, e.getMessage());
      return false;
    }
    lastError = null;
    synchronized (this) {
      if (before == rollbacks) {
        delivered.headMap(last, true).clear();
        from = last + 1;
      }
      return from <= tip - depth;
    }
  }

  private Events read(RpcEndpoints.Question question, long first, long last) {
    if (question.blockNumber() < last) {
      throw new RpcException.Unavailable(question.node().name() + " is behind block " + last, null);
    }
    SortedMap<Long, List<ChainLog>> byBlock =
        question.node().logs(first, last, config.addressTexts()).stream()
            .collect(
                Collectors.groupingBy(ChainLog::blockNumber, TreeMap::new, Collectors.toList()));
    SortedMap<Long, Bytes32> digests = new TreeMap<>();
    byBlock.forEach((block, logs) -> digests.put(block, digest(logs)));
    return Events.of(digests);
  }

  private void say(String now) {
    if (!now.equals(lastError)) {
      LOG.error("{}", now);
    }
    lastError = now;
  }
}
