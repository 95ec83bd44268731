package network.assay.contracts.client.rpc;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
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

  private record Block(BlockHeader header, Set<String> addresses, List<ChainLog> logs) {}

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
      if (block == null) {
        Set<String> all = new TreeSet<>(followed);
        block = new Block(header, all, node.logs().ofBlock(header, all));
        keep(block);
      }
      return block.logs().stream().filter(log -> addresses.contains(log.address())).toList();
    } finally {
      reading.unlock();
    }
  }

  void follow(Collection<String> addresses) {
    followed.addAll(addresses);
  }

  /** Whether every block from {@code newest} down to, but without, {@code base} is known silent. */
  boolean areSilent(String newest, String base, Set<String> addresses) {
    String hash = newest;
    for (int i = 0; i < BLOCKS_MAX && !hash.equals(base); i++) {
      Block block = find(hash, addresses);
      if (block == null || block.logs().stream().anyMatch(l -> addresses.contains(l.address()))) {
        return false;
      }
      hash = block.header().parentHash();
    }
    return hash.equals(base);
  }

  private synchronized @Nullable Block find(String hash, Set<String> addresses) {
    Block block = byHash.get(hash);
    return block != null && block.addresses().containsAll(addresses) ? block : null;
  }

  private synchronized void keep(Block block) {
    byHash.putLast(block.header().hash(), block);
    while (byHash.size() > BLOCKS_MAX || (byHash.size() > BLOCKS_MIN && logCount() > LOGS_MAX)) {
      var _ = byHash.pollFirstEntry();
    }
  }

  private int logCount() {
    return byHash.values().stream().mapToInt(block -> block.logs().size()).sum();
  }
}
