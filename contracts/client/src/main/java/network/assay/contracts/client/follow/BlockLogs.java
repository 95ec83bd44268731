package network.assay.contracts.client.follow;

import java.util.List;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;

/** A block's header and its matching logs, ready for delivery to the handler. */
record BlockLogs(BlockHeader header, List<ChainLog> logs) {
  BlockLogs {
    logs = List.copyOf(logs);
  }
}
