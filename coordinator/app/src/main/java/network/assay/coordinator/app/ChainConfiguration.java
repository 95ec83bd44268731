package network.assay.coordinator.app;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.JournalHome;
import network.assay.contracts.client.send.RevertReasons;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.network.CommitteePins;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.agents.OracleDirectory;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.CommitteeViews;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.explorer.DaySpending;
import network.assay.coordinator.app.faucet.Faucet;
import network.assay.coordinator.app.gas.Allowances;
import network.assay.coordinator.app.gas.GasBound;
import network.assay.coordinator.app.gas.GasPrices;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import network.assay.coordinator.app.monitoring.GovernanceStatus;
import network.assay.coordinator.app.scheduling.PeriodicTask;
import network.assay.coordinator.app.scheduling.PeriodicTasks;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.LeaseManager;
import network.assay.coordinator.app.store.NotifyingTransactions;
import network.assay.coordinator.app.wallet.SmartWallets;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Reads from the chain and the oracles, and sends the coordinator's transactions. */
@Configuration(proxyBeanMethods = false)
class ChainConfiguration {
  private final CoordinatorConfig config;
  private final Deployment at;
  private final Secp256k1.PrivateKey key;
  private final RevertReasons reasons = AssayErrors.reasons();

  ChainConfiguration(CoordinatorConfig config, Deployment at, Secp256k1.PrivateKey key) {
    this.config = config;
    this.at = at;
    this.key = key;
  }

  @Bean
  RpcEndpoints rpc(CoordinatorHealth health) {
    RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(config.rpcUrls(), at.chainId()));
    rpc.heads().allowIdle();
    health.add("chain", rpc::health);
    return rpc;
  }

  @Bean
  AssayContracts contracts(RpcEndpoints rpc) {
    return new AssayContracts(rpc, at);
  }

  @Bean
  TransactionSender sender(
      RpcEndpoints rpc, Database database, LeaseManager leases, CoordinatorHealth health) {
    Lease lease = leases.lease("sender");
    var journal =
        new JournalHome(
            "database", new NotifyingTransactions(database), lease.transactions(), lease::held);
    var sender = new TransactionSender(rpc, KeySigner.of(key), journal, senderConfig(), reasons);
    health.add("sender", sender::health);
    health.add("gas", sender::gasHealth);
    return sender;
  }

  private SenderConfig senderConfig() {
    SenderConfig defaults = SenderConfig.standard();
    return new SenderConfig(
        defaults.priorityFeePerGas(),
        defaults.maxFeePerGasCap(),
        defaults.gasMarginPercent(),
        defaults.confirmations(),
        defaults.finalityBlocks(),
        defaults.bumpAfter(),
        config.pollInterval(),
        defaults.inFlightMax(),
        defaults.tipFollowsChain());
  }

  @Bean
  Allowances allowances(RpcEndpoints rpc, Database database) {
    return new Allowances(
        database,
        GasPrices.of(rpc, key.address()),
        config.gasAllowance(),
        config.withdrawalsPerDay(),
        DaySpending::total);
  }

  @Bean
  ContractsChain chain(
      RpcEndpoints rpc,
      AssayContracts contracts,
      TransactionSender sender,
      Allowances allowances,
      LongSupplier clockMs) {
    GasBound bound = new GasBound(allowances.prices(), config.callbackGasMax());
    sender.limitGas(
        (intent, gas) -> bound.allows(intent, gas) && allowances.allows(intent.id(), gas));
    SmartWallets wallets =
        SmartWallets.of(contracts, sender, config.walletFactories(), bound, allowances, clockMs);
    return new ContractsChain(
        rpc, contracts, reasons, key.address(), wallets, allowances, sender::gas);
  }

  @Bean
  GovernanceStatus governanceStatus(
      Chain chain, AssayContracts contracts, CoordinatorHealth health, MeterRegistry meters) {
    var status = new GovernanceStatus(chain, contracts);
    health.add("pause", status::health);
    Gauge.builder(
            "assay.coordinator.paused.until.seconds",
            () -> status.pauses().map(Pauses::endS).orElse(0L))
        .register(meters);
    return status;
  }

  @Bean
  PeriodicTask governanceTask(PeriodicTasks tasks, GovernanceStatus status) {
    return tasks.background("governance", Duration.ofSeconds(5), status::refresh);
  }

  @Bean
  @Nullable Faucet faucet(
      AssayContracts contracts, TransactionSender sender, LongSupplier clockMs) {
    int perHour = Faucet.perHour(at, config.faucetPerHour());
    return perHour > 0
        ? new Faucet(
            at.chainId(), perHour, contracts.money()::faucet, sender::submit, sender::gas, clockMs)
        : null;
  }

  @Bean
  OracleDirectory oracleDirectory(RpcEndpoints rpc, AssayContracts contracts) {
    CommitteeCalls calls = contracts.committee();
    List<Address> source = List.of(at.committee());
    Supplier<Map<Address, Bytes32>> pins = rpc.watch(source, new CommitteePins(contracts));
    Path data = config.dataFolder();
    Path initial = data.resolve(NetworkDescription.FILE_NAME);
    return new OracleDirectory(
        new DescribedOracles(config.network(), initial, data, pins, OracleProbe::dial),
        pins,
        rpc.watch(source, () -> calls.committee(calls.currentEpoch())));
  }

  /** More often than other nodes, because they learn of a change from this one. */
  @Bean
  PeriodicTask descriptionTask(PeriodicTasks tasks, OracleDirectory directory) {
    return tasks.background("description", Duration.ofSeconds(5), directory.described()::refresh);
  }

  @Bean
  OracleClients oracles(OracleDirectory directory, CoordinatorHealth health) {
    var oracles = new OracleClients(directory);
    oracles.ask(config.oracles());
    health.add("committee", oracles::health);
    health.add("addresses", oracles::addressHealth);
    return oracles;
  }

  @Bean
  PeriodicTask committeeTask(PeriodicTasks tasks, OracleClients oracles) {
    return tasks.background("committee", Duration.ofSeconds(2), oracles::look);
  }

  @Bean
  CommitteeViews committee(Chain chain, OracleClients oracles) {
    return new CommitteeViews(chain, oracles::channels);
  }
}
