package network.assay.coordinator.app.follower;

import java.sql.Connection;
import java.util.List;
import network.assay.contracts.client.follow.ChainHandler;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Transaction;
import network.assay.coordinator.app.withdrawals.CreditMoves;

/** Hands the follower's blocks to the {@link JobProjection} and to {@link CreditMoves}. */
public final class BlockListener implements ChainHandler {
  private final ContractsChain chain;
  private final JobProjection feed;

  public BlockListener(ContractsChain chain, JobProjection feed) {
    this.chain = chain;
    this.feed = feed;
  }

  @Override
  public void onBlock(BlockHeader header, List<ChainLog> logs, Connection connection) {
    List<JobEvent> events = logs.stream().flatMap(log -> chain.event(log).stream()).toList();
    if (!events.isEmpty()) {
      chain.keepAwake();
    }
    Transaction tx = Transaction.on(connection);
    feed.onBlock(events, header.timestampS(), tx);
    logs.forEach(log -> CreditMoves.take(tx, log, header.timestampS()));
  }

  @Override
  public void onRollback(long toBlock, Connection connection) {
    feed.onRollback(toBlock, Transaction.on(connection));
  }
}
