package network.assay.contracts.client.rpc;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Validates the logs that an RPC node returns before they are used. */
public final class LogChecks {
  private LogChecks() {}

  /** Sorts a block's logs by index, rejecting other addresses, other blocks and duplicates. */
  public static List<ChainLog> ofBlock(
      RpcNode node, BlockHeader header, Set<String> addresses, List<ChainLog> logs) {
    List<ChainLog> sorted = new ArrayList<>(logs);
    sorted.sort(Comparator.comparingInt(ChainLog::logIndex));
    int last = -1;
    for (ChainLog log : sorted) {
      if (!log.blockHash().equals(header.hash()) || log.blockNumber() != header.number()) {
        throw changed(node, header.number());
      }
      if (!addresses.contains(log.address())) {
        throw malformed(node, "a log of " + log.address() + ", which was not requested");
      }
      if (log.logIndex() <= last) {
        throw malformed(node, "log index " + log.logIndex() + " twice in block " + header.number());
      }
      last = log.logIndex();
    }
    return sorted;
  }

  /** Creates the exception for a block that a reorganisation replaced between two requests. */
  public static RpcException.Unavailable changed(RpcNode node, long number) {
    return new RpcException.Unavailable(
        node.name() + " changed block " + number + " while it was read", null);
  }

  static RpcException.Malformed malformed(RpcNode node, String what) {
    return new RpcException.Malformed(node.name() + " answered eth_getLogs with " + what, null);
  }
}
