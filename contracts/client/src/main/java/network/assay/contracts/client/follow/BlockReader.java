package network.assay.contracts.client.follow;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockRef;
import network.assay.contracts.client.rpc.RecentLogs;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import org.jspecify.annotations.Nullable;

/**
 * Queries one endpoint for the blocks that follow the delivered ones. Blocks near the head are read
 * one by one ({@link NearBlocks}), and older ones in ranges ({@link BlockRanges}).
 */
final class BlockReader {
  private final FollowerConfig config;
  private final RecentLogs logs;
  private final NearBlocks near;
  private final BlockRanges ranges;

  BlockReader(FollowerConfig config, RecentLogs logs) {
    this.config = config;
    this.logs = logs;
    this.near = new NearBlocks(config, logs);
    this.ranges = new BlockRanges(config);
  }

  /**
   * Compares the endpoint's chain with the delivered blocks, and reads any new ones.
   *
   * @param window the recently delivered blocks in ascending order; empty at the start
   * @throws RpcException.Unavailable if the chain changed during the read; the caller should retry
   * @throws FollowException if a reorganisation is deeper than the window
   */
  LookAhead readAhead(RpcNode node, List<BlockRef> window) {
    long head = node.headNumber();
    if (window.isEmpty()) {
      return head < config.startBlock() ? new LookAhead.Idle(head) : next(node, head, null);
    }
    BlockRef tip = window.getLast();
    if (head < tip.number()) {
      return isOurs(node, window, head)
          ? new LookAhead.Behind(head)
          : reorganised(node, window, head);
    }
    if (!hashAt(node, tip.number()).equals(Optional.of(tip.hash()))) {
      return reorganised(node, window, head);
    }
    return head == tip.number() ? new LookAhead.Idle(head) : next(node, head, tip);
  }

  /** Reads a head block whose parent is the last delivered block, with at most one request. */
  LookAhead child(RpcNode node, BlockHeader head) {
    return new LookAhead.Next(head.number(), List.of(near.read(node, head)));
  }

  /**
   * Reads the logs of all blocks after {@code tip} up to {@code head} at once, for fast chains. The
   * result has the head and the blocks with logs. It is empty if this shortcut cannot be used.
   */
  Optional<LookAhead> step(RpcNode node, BlockRef tip, BlockHeader head) {
    return logs.ofStep(node, tip, head, config.addressTexts())
        .map(found -> new LookAhead.Next(head.number(), ranges.blocks(node, found, head)));
  }

  private LookAhead next(RpcNode node, long head, @Nullable BlockRef tip) {
    long from = tip == null ? config.startBlock() : tip.number() + 1;
    long farEnd = head - config.windowBlocks();
    List<BlockLogs> blocks =
        from <= farEnd ? ranges.read(node, from, farEnd, tip) : near.read(node, from, head, tip);
    return blocks.isEmpty() ? new LookAhead.Idle(head) : new LookAhead.Next(head, blocks);
  }

  private static boolean isOurs(RpcNode node, List<BlockRef> window, long head) {
    // The stored blocks can have gaps, so compare the highest one at or below the head.
    for (BlockRef ref : window.reversed()) {
      if (ref.number() <= head) {
        return hashAt(node, ref.number()).equals(Optional.of(ref.hash()));
      }
    }
    // The node's head is older than every stored block, so assume that it is still syncing.
    return true;
  }

  private LookAhead reorganised(RpcNode node, List<BlockRef> window, long head) {
    for (BlockRef ref : window.reversed()) {
      if (ref.number() <= head && hashAt(node, ref.number()).equals(Optional.of(ref.hash()))) {
        return new LookAhead.Reorganised(head, ref.number());
      }
    }
    if (window.getFirst().number() <= config.startBlock()) {
      return new LookAhead.Reorganised(head, config.startBlock() - 1);
    }
    throw new FollowException(
        config.name()
            + ": none of the stored blocks "
            + window.getFirst().number()
            + " to "
            + window.getLast().number()
            + " is on the chain of "
            + node.name()
            + " any more: the reorganisation is deeper than the window of "
            + config.windowBlocks()
            + " blocks, or this is another chain. "
            + config.remedy());
  }

  private static Optional<String> hashAt(RpcNode node, long number) {
    return node.header(number).map(BlockHeader::hash);
  }
}
