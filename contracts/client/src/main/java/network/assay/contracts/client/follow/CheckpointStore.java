package network.assay.contracts.client.follow;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import network.assay.contracts.client.rpc.BlockRef;

/** Stores the blocks that a follower has recently delivered. The last one is the checkpoint. */
public interface CheckpointStore {

  /** The handler's database work, which runs in the checkpoint's transaction. */
  @FunctionalInterface
  interface Work {
    void run(Connection tx) throws SQLException;
  }

  /** Returns the stored blocks in ascending order; empty before the first delivery. */
  List<BlockRef> window();

  /**
   * Runs the work, adds the blocks and prunes old ones, all in one durable transaction. Pruning
   * keeps the highest block at or below {@code keepFrom}, and all later ones.
   */
  void append(List<BlockRef> blocks, long keepFrom, Work work);

  /** Runs the work and deletes all blocks above {@code toBlock}, in one durable transaction. */
  void rollback(long toBlock, Work work);
}
