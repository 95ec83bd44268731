package network.assay.coordinator.app;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.follow.ChainFollower;
import network.assay.contracts.client.follow.FollowerConfig;
import network.assay.contracts.client.follow.JdbcCheckpointStore;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.wallet.Withdrawal;
import network.assay.coordinator.app.account.AccountFeed;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.figures.FiguresFeed;
import network.assay.coordinator.app.figures.QuestionFeed;
import network.assay.coordinator.app.follower.BlockListener;
import network.assay.coordinator.app.follower.ChangePublisher;
import network.assay.coordinator.app.follower.JobProjection;
import network.assay.coordinator.app.follower.LeasedFollower;
import network.assay.coordinator.app.follower.OrderRecovery;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.LeaseManager;
import network.assay.coordinator.app.store.NotifyingTransactions;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Renews the leases, and follows the chain while this coordinator holds them. */
@Configuration(proxyBeanMethods = false)
class FollowerConfiguration {
  private static final String NAME = "coordinator";

  private final Deployment at;
  private final Duration poll;

  FollowerConfiguration(CoordinatorConfig config, Deployment at) {
    this.at = at;
    this.poll = config.pollInterval();
  }

  @Bean
  @Primary
  LeasedFollower jobFollower(
      LeaseManager leases,
      RpcEndpoints rpc,
      ContractsChain chain,
      ChangeNotifier notifier,
      CoordinatorHealth health) {
    Lease lease = leases.lease("follower");
    var changes = new ChangePublisher(notifier);
    var follower = new LeasedFollower(lease, () -> follower(lease, rpc, chain, changes));
    health.add("follower", follower::health);
    return follower;
  }

  private ChainFollower follower(
      Lease lease, RpcEndpoints rpc, ContractsChain chain, ChangePublisher changes) {
    var transactions = new NotifyingTransactions(lease.transactions(), changes::committed);
    var projection = new JobProjection(changes, Optional.of(new OrderRecovery(chain)));
    return new ChainFollower(
        rpc,
        new JdbcCheckpointStore(NAME, transactions),
        new BlockListener(chain, projection),
        followerConfig());
  }

  private FollowerConfig followerConfig() {
    Set<Address> contracts = new HashSet<>(at.marketAddresses());
    contracts.add(at.settlement());
    contracts.add(at.vault());
    at.find(Withdrawal.CONTRACT).ifPresent(contracts::add);
    at.find("DisputeCourt").ifPresent(contracts::add);
    FollowerConfig defaults = FollowerConfig.of(NAME, contracts, at.deployBlock());
    return new FollowerConfig(
        NAME,
        contracts,
        defaults.startBlock(),
        defaults.windowBlocks(),
        defaults.rangeBlocksMax(),
        poll,
        defaults.staleAfter());
  }

  @Bean
  LeasedFollower figuresFollower(
      LeaseManager leases, RpcEndpoints rpc, ChangeNotifier notifier, CoordinatorHealth health) {
    Lease lease = leases.lease("figures");
    var follower =
        new LeasedFollower(
            lease, () -> FiguresFeed.follower(lease, rpc, at, poll.multipliedBy(4), notifier));
    health.add("index", follower::indexHealth);
    return follower;
  }

  @Bean
  LeasedFollower accountFollower(LeaseManager leases, RpcEndpoints rpc) {
    Lease lease = leases.lease("accounts");
    return new LeasedFollower(lease, () -> AccountFeed.follower(lease, rpc, at, poll));
  }

  @Bean
  @Nullable LeasedFollower firstRouterFollower(LeaseManager leases, RpcEndpoints rpc) {
    return AnswerCalls.of(new AssayContracts(rpc, at))
        .map(router -> questionFollower(router, leases, rpc))
        .orElse(null);
  }

  @Bean
  @Nullable LeasedFollower secondRouterFollower(LeaseManager leases, RpcEndpoints rpc) {
    return AnswerCalls.second(new AssayContracts(rpc, at))
        .map(router -> questionFollower(router, leases, rpc))
        .orElse(null);
  }

  private LeasedFollower questionFollower(
      AnswerCalls router, LeaseManager leases, RpcEndpoints rpc) {
    QuestionFeed feed = new QuestionFeed(router);
    Lease lease = leases.lease(feed.name());
    return new LeasedFollower(lease, () -> feed.follower(lease, rpc, at, poll.multipliedBy(4)));
  }

  @Bean
  PeriodicTask leaseTask(PeriodicTasks tasks, LeaseManager leases, List<LeasedFollower> followers) {
    return tasks.monitored(
        "seats",
        LeaseManager.TERM.dividedBy(5),
        () -> {
          leases.renew();
          followers.forEach(LeasedFollower::tend);
        });
  }

  /** Starts the background work while the servers still start, so that health is known by then. */
  @Bean
  InitializingBean backgroundWork(
      LeaseManager leases,
      TransactionSender sender,
      ChangeNotifier notifier,
      List<PeriodicTask> tasks) {
    return () -> {
      leases.renew();
      sender.start();
      notifier.start();
      tasks.forEach(PeriodicTask::start);
    };
  }
}
