package network.assay.contracts.client.follow;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockRef;
import network.assay.contracts.client.rpc.LogChecks;
import network.assay.contracts.client.rpc.RecentLogs;
import network.assay.contracts.client.rpc.RpcNode;
import org.jspecify.annotations.Nullable;

/**
 * Reads blocks near the head one by one. It checks parent hashes and fetches logs by block hash, so
 * that a concurrent reorganisation cannot mix two branches.
 */
final class NearBlocks {
  /** The most blocks per poll, which bounds memory use and the length of a transaction. */
  private static final int BLOCKS_MAX = 32;

  private final Set<String> addresses;
  private final RecentLogs logs;

  NearBlocks(FollowerConfig config, RecentLogs logs) {
    this.addresses = config.addressTexts();
    this.logs = logs;
  }

  List<BlockLogs> read(RpcNode node, long from, long head, @Nullable BlockRef tip) {
    List<Long> numbers =
        LongStream.rangeClosed(from, Math.min(head, from + BLOCKS_MAX - 1)).boxed().toList();
    List<BlockLogs> blocks = new ArrayList<>();
    @Nullable String parent = tip == null ? null : tip.hash();
    for (Optional<BlockHeader> found : node.headers(numbers)) {
      if (found.isEmpty()) {
        break; // The block is missing: a reorganisation shortened the chain.
      }
      BlockHeader header = found.get();
      if (parent != null && !header.parentHash().equals(parent)) {
        throw LogChecks.changed(node, header.number());
      }
      blocks.add(read(node, header));
      parent = header.hash();
    }
    return blocks;
  }

  BlockLogs read(RpcNode node, BlockHeader header) {
    return new BlockLogs(header, logs.of(node, header, addresses));
  }
}
