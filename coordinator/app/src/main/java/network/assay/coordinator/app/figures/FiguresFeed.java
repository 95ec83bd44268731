package network.assay.coordinator.app.figures;

import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.AssayEvents;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.follow.ChainFollower;
import network.assay.contracts.client.follow.ChainHandler;
import network.assay.contracts.client.follow.FollowerConfig;
import network.assay.contracts.client.follow.JdbcCheckpointStore;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.stats.JobTally;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.NotifyingTransactions;
import network.assay.coordinator.app.store.Transaction;

/** Fills the statistics tables from the contracts' events, for the jobs of all coordinators. */
public final class FiguresFeed implements ChainHandler {
  private final AssayEvents events;
  private final Set<Address> inferenceMarkets;
  private final DueWork due = new DueWork();

  public FiguresFeed(Deployment at) {
    this.events = new AssayEvents(at);
    this.inferenceMarkets = inferenceMarkets(at);
  }

  /**
   * Returns the current inference market's address and that of its predecessor, which still settles
   * the sales made before the upgrade.
   */
  private static Set<Address> inferenceMarkets(Deployment at) {
    return Stream.of(InferenceCalls.CONTRACT, InferenceCalls.PREVIOUS)
        .flatMap(name -> at.find(name).stream())
        .collect(Collectors.toSet());
  }

  /** Creates a follower that reads all blocks since the deployment, then each new block. */
  public static ChainFollower follower(
      Lease lease,
      RpcEndpoints rpc,
      Deployment at,
      Duration pollInterval,
      ChangeNotifier notifier) {
    Set<Address> wanted = new HashSet<>(at.marketAddresses());
    wanted.addAll(Set.of(at.settlement(), at.devices()));
    wanted.addAll(inferenceMarkets(at));
    var feed = new FiguresFeed(at);
    var transactions =
        new NotifyingTransactions(lease.transactions(), () -> feed.due.publish(notifier));
    return new ChainFollower(
        rpc,
        new JdbcCheckpointStore("figures", transactions),
        feed,
        config("figures", wanted, at, pollInterval));
  }

  public static FollowerConfig config(
      String name, Set<Address> contracts, Deployment at, Duration pollInterval) {
    FollowerConfig defaults = FollowerConfig.of(name, contracts, at.deployBlock());
    return new FollowerConfig(
        name,
        contracts,
        defaults.startBlock(),
        defaults.windowBlocks(),
        defaults.rangeBlocksMax(),
        pollInterval,
        defaults.staleAfter().plus(pollInterval));
  }

  private record Step(long jobId, AssayEvent event, String tx) {}

  @Override
  public void onBlock(BlockHeader header, List<ChainLog> logs, Connection connection) {
    Transaction tx = Transaction.on(connection);
    List<Step> steps = new ArrayList<>();
    for (ChainLog log : logs) {
      if (inferenceMarkets.contains(Address.fromHex(log.address()))) {
        InferenceRows.add(tx, log, header.timestampS());
      }
      due.mark(tx, log);
      AssayEvent event = events.decode(log).orElse(null);
      if (event == null) {
        continue;
      }
      if (event instanceof AssayEvent.AboutJob job) {
        steps.add(new Step(job.jobId(), event, log.transactionHash()));
      } else {
        device(tx, event, header, log.transactionHash());
      }
    }
    if (!steps.isEmpty()) {
      tally(tx, header, steps);
    }
    through(tx, header.number(), header.timestampS());
  }

  private static void tally(Transaction tx, BlockHeader header, List<Step> steps) {
    Set<Long> jobs = steps.stream().map(Step::jobId).collect(Collectors.toSet());
    Map<Long, JobTally> tallies = TallyRows.load(tx, header.number(), jobs);
    for (Step step : steps) {
      Objects.requireNonNull(tallies.get(step.jobId()))
          .add(step.event(), header.timestampS(), step.tx());
    }
    TallyRows.save(tx, tallies.values());
  }

  private static void device(Transaction tx, AssayEvent event, BlockHeader at, String txHash) {
    switch (event) {
      case AssayEvent.DeviceRegistered e ->
          tx.sql(
                  "INSERT INTO network_devices(device, provider, device_class, registered_s,"
                      + " registered_tx, block) VALUES (?,?,?,?,?,?) ON CONFLICT DO NOTHING",
                  e.device(),
                  e.provider(),
                  e.deviceClass(),
                  at.timestampS(),
                  txHash,
                  at.number())
              .update();
      case AssayEvent.DeviceDeactivated e ->
          tx.sql(
                  "UPDATE network_devices SET retired_s=?, retired_tx=?, retired_block=?"
                      + " WHERE device=?",
                  at.timestampS(),
                  txHash,
                  at.number(),
                  e.device())
              .update();
      default -> {}
    }
  }

  private static void through(Transaction tx, long block, long atS) {
    tx.sql(
            "INSERT INTO network_through(block, at_s) VALUES (?,?)"
                + " ON CONFLICT (one) DO UPDATE SET block=excluded.block, at_s=excluded.at_s",
            block,
            atS)
        .update();
  }

  @Override
  public void onRollback(long toBlock, Connection connection) {
    Transaction tx = Transaction.on(connection);
    TallyRows.undoAbove(tx, toBlock);
    DueWork.markRemoved(tx, toBlock);
    tx.sql("DELETE FROM network_windows WHERE block>?", toBlock).update();
    tx.sql("DELETE FROM network_events WHERE block>?", toBlock).update();
    tx.sql("DELETE FROM network_devices WHERE block>?", toBlock).update();
    tx.sql(
            "UPDATE network_devices SET retired_s=NULL, retired_tx=NULL, retired_block=NULL"
                + " WHERE retired_block>?",
            toBlock)
        .update();
    tx.sql("UPDATE network_through SET block=least(block, ?)", toBlock).update();
  }
}
