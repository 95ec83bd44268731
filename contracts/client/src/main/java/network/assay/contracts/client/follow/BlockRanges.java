package network.assay.contracts.client.follow;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockRef;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogChecks;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.rpc.ScanProgress;
import org.jspecify.annotations.Nullable;

/**
 * Reads old blocks in ranges: first their logs, then the headers of the blocks that have logs. The
 * range is halved after very many logs, and doubled after few, up to the endpoint's limit.
 */
final class BlockRanges {
  /** The block count of the first query, which is enough to learn how dense the logs are. */
  private static final int FIRST_BLOCKS = 64;

  /** The target limit on logs per response: about 12 MB of JSON, well below the size limit. */
  private static final int LOGS_WANTED_MAX = 20_000;

  /** The most log queries per range. The check for a reorganisation runs once per range. */
  private static final int REQUESTS_MAX = 40;

  private static final int NARROW_BLOCKS = 500;

  private final FollowerConfig config;
  private final Set<String> addresses;
  private int size;
  private @Nullable ScanProgress progress;

  BlockRanges(FollowerConfig config) {
    this.config = config;
    this.addresses = config.addressTexts();
    this.size = Math.min(FIRST_BLOCKS, config.rangeBlocksMax());
  }

  /**
   * Reads a range from {@code from} to at most {@code endMax}, and returns its blocks that have
   * logs and its last block.
   */
  List<BlockLogs> read(RpcNode node, long from, long endMax, @Nullable BlockRef tip) {
    ScanProgress scan = progress == null ? new ScanProgress() : progress;
    int width = Math.min(size, node.logBlocksMax());
    BlockHeader end = require(node, Math.min(endMax, from + (long) REQUESTS_MAX * width - 1));
    List<ChainLog> logs = new ArrayList<>();
    long to = from - 1;
    while (to < end.number() && logs.size() < LOGS_WANTED_MAX / 2) {
      long first = to + 1;
      to = Math.min(end.number(), to + Math.min(size, node.logBlocksMax()));
      List<ChainLog> found = node.logs(first, to, addresses);
      adapt(found.size());
      logs.addAll(found);
      scan.advanced(to - first + 1, endMax - to, node.logBlocksMax() < NARROW_BLOCKS);
    }
    List<BlockLogs> blocks = blocks(node, logs, to == end.number() ? end : require(node, to));
    checkUnchanged(node, from, tip, end);
    progress = to == endMax ? null : scan;
    return blocks;
  }

  private void adapt(int logs) {
    if (logs > LOGS_WANTED_MAX) {
      size = Math.max(1, size / 2);
    } else if (logs <= LOGS_WANTED_MAX / 2) {
      size = Math.min(config.rangeBlocksMax(), size * 2);
    }
  }

  /** Groups the logs by block and adds the headers. Always includes the block {@code end}. */
  List<BlockLogs> blocks(RpcNode node, List<ChainLog> logs, BlockHeader end) {
    TreeMap<Long, List<ChainLog>> byBlock = new TreeMap<>();
    for (ChainLog log : logs) {
      byBlock.computeIfAbsent(log.blockNumber(), n -> new ArrayList<>()).add(log);
    }
    byBlock.computeIfAbsent(end.number(), n -> new ArrayList<>());
    Map<Long, BlockHeader> headers =
        headers(node, List.copyOf(byBlock.headMap(end.number()).keySet()));
    headers.put(end.number(), end);
    List<BlockLogs> blocks = new ArrayList<>();
    byBlock.forEach((number, own) -> {
      BlockHeader header = headers.get(number);
      if (header == null) {
        throw LogChecks.changed(node, number);
      }
      blocks.add(new BlockLogs(header, LogChecks.ofBlock(node, header, addresses, own)));
    });
    return blocks;
  }

  private static void checkUnchanged(
      RpcNode node, long from, @Nullable BlockRef tip, BlockHeader end) {
    if (!require(node, end.number()).hash().equals(end.hash())) {
      throw LogChecks.changed(node, end.number());
    }
    if (tip != null && !require(node, from).parentHash().equals(tip.hash())) {
      throw LogChecks.changed(node, from);
    }
  }

  private static Map<Long, BlockHeader> headers(RpcNode node, List<Long> numbers) {
    Map<Long, BlockHeader> headers = new HashMap<>();
    for (int i = 0; i < numbers.size(); i += RpcNode.BATCH_MAX) {
      for (Optional<BlockHeader> header :
          node.headers(numbers.subList(i, Math.min(numbers.size(), i + RpcNode.BATCH_MAX)))) {
        header.ifPresent(h -> headers.put(h.number(), h));
      }
    }
    return headers;
  }

  private static BlockHeader require(RpcNode node, long number) {
    return node.header(number).orElseThrow(() -> LogChecks.changed(node, number));
  }
}
