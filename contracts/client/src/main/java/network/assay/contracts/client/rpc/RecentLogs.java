package network.assay.contracts.client.rpc;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The logs of the newest blocks. One request for each block covers every contract that anything in
 * this process follows. Thread-safe.
 */
public final class RecentLogs {
  private static final int BLOCKS_MAX = 64;

  /**
   * About 3 MB. A busy chain keeps fewer blocks, but always enough for followers that lag a little.
   */
  private static final int LOGS_MAX = 4_096;

  private static final int BLOCKS_MIN = 4;

  /** Covers an idle step at 20 blocks a second. Longer steps are read as ranges of old blocks. */
  private static final int STEP_BLOCKS_MAX = 512;

  /** The logs after the block {@code base}, up to the header's: one block, or a step of several. */
  private record Block(
      BlockHeader header, String base, Set<String> addresses, List<ChainLog> logs) {
    List<ChainLog> logsOf(Set<String> wanted) {
      return logs.stream().filter(log -> wanted.contains(log.address())).toList();
    }
  }

  private final Set<String> followed = ConcurrentHashMap.newKeySet();
  private final LinkedHashMap<String, Block> byHash = new LinkedHashMap<>();

  /** Held during a request, because all followers want a new block at the same moment. */
  private final ReentrantLock reading = new ReentrantLock();

  RecentLogs() {}

  /** The block's logs of these contracts, in the order of their index. */
  public List<ChainLog> of(RpcNode node, BlockHeader header, Set<String> addresses) {
    follow(addresses);
    reading.lock();
    try {
      Block block = find(header.hash(), addresses);
      if (block == null || !block.base().equals(header.parentHash())) {
        Set<String> all = new TreeSet<>(followed);
        block = new Block(header, header.parentHash(), all, node.logs().ofBlock(header, all));
        var _ = keep(block);
      }
      return block.logsOf(addresses);
    } finally {
      reading.unlock();
    }
  }

  /**
   * The logs after {@code base} and up to {@code head}, in three calls however many blocks lie
   * between them. Empty if they are too far apart, or not both on the node's chain.
   */
  public Optional<List<ChainLog>> ofStep(
      RpcNode node, BlockRef base, BlockHeader head, Set<String> addresses) {
    long blocks = head.number() - base.number();
    if (blocks < 1 || blocks > STEP_BLOCKS_MAX) {
      return Optional.empty();
    }
    follow(addresses);
    reading.lock();
    try {
      Block known = find(head.hash(), addresses);
      return Optional.ofNullable(known)
          .filter(step -> step.base().equals(base.hash()))
          .or(() -> readStep(node, base, head).map(step -> known == null ? keep(step) : step))
          .map(step -> step.logsOf(addresses));
    } finally {
      reading.unlock();
    }
  }

  /** The head was read before the logs and is confirmed after them, so they are of its branch. */
  private Optional<Block> readStep(RpcNode node, BlockRef base, BlockHeader head) {
    Set<String> all = new TreeSet<>(followed);
    node.requireBlock(head.number());
    List<ChainLog> logs = node.logs(base.number() + 1, head.number(), all);
    List<BlockRef> ends =
        node.headers(List.of(base.number(), head.number())).stream()
            .flatMap(Optional::stream)
            .map(BlockHeader::ref)
            .toList();
    return Optional.of(new Block(head, base.hash(), all, logs))
        .filter(_ -> ends.equals(List.of(base, head.ref())));
  }

  void follow(Collection<String> addresses) {
    followed.addAll(addresses);
  }

  /** Whether every block from {@code newest} down to, but without, {@code base} is known silent. */
  boolean areSilent(String newest, String base, Set<String> addresses) {
    String hash = newest;
    for (int i = 0; i < BLOCKS_MAX && !hash.equals(base); i++) {
      Block block = find(hash, addresses);
      if (block == null || !block.logsOf(addresses).isEmpty()) {
        return false;
      }
      hash = block.base();
    }
    return hash.equals(base);
  }

  private synchronized @Nullable Block find(String hash, Set<String> addresses) {
    Block block = byHash.get(hash);
    return block != null && block.addresses().containsAll(addresses) ? block : null;
  }

  private synchronized Block keep(Block block) {
    byHash.putLast(block.header().hash(), block);
    while (byHash.size() > BLOCKS_MAX || (byHash.size() > BLOCKS_MIN && logCount() > LOGS_MAX)) {
      var _ = byHash.pollFirstEntry();
    }
    return block;
  }

  private int logCount() {
    return byHash.values().stream().mapToInt(block -> block.logs().size()).sum();
  }
}
