package network.assay.contracts.client.follow;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;

/**
 * Receives a chain's blocks in order, on one thread.
 *
 * <p>Heights strictly increase between rollbacks, and logs are ordered by index. Near the head of a
 * slow chain every block is delivered. While catching up, or on a fast chain, blocks without logs
 * may be skipped, except for the last block of each range.
 *
 * <p>Writes through {@code tx} commit together with the checkpoint, so they happen exactly once.
 * Other effects happen at least once, because a crash can lose the commit. Deduplicate them by
 * (blockHash, logIndex).
 *
 * <p>If a handler throws, its transaction is rolled back, the follower's health shows the error,
 * and the same blocks are delivered again later. A handler must not commit or keep the connection.
 */
public interface ChainHandler {

  /**
   * Processes one block and its matching logs.
   *
   * @param tx the checkpoint store's transaction
   */
  void onBlock(BlockHeader header, List<ChainLog> logs, Connection tx) throws SQLException;

  /**
   * Discards everything derived from blocks above {@code toBlock}, which a reorganisation has
   * removed. The new branch is delivered next.
   *
   * @param toBlock the highest delivered block that is still valid, or startBlock − 1 if none is
   */
  void onRollback(long toBlock, Connection tx) throws SQLException;
}
