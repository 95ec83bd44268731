package network.assay.testchain.devnet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Address;

/** Builds a development network's deployment plan, and funds its accounts. */
record DevnetSetup(DevnetLayout layout, DevnetFiles files, List<ProviderSetup> providers) {
  /** The waiting period for withdrawing stake. It exceeds the longest job plus its dispute. */
  private static final long UNBONDING_S = 6 * 3_600;

  void fund(RpcEndpoints rpc, AssayContracts contracts, TransactionSender sender) {
    DevnetPanel panel = new DevnetPanel(layout);
    ModelListing models = new ModelListing(contracts, sender);
    Funding funding = new Funding(sender);
    funding.submit(models.propose());
    List<Address> paying =
        new ArrayList<>(files.oracles().stream().map(DevnetFiles.OracleSeat::address).toList());
    paying.add(layout.key("coordinator").address());
    providers.forEach(p -> paying.add(providerAddress(p.name())));
    paying.addAll(panel.gasPayers());
    funding.gasMoney(paying);
    funding.dollars(
        contracts,
        List.of(
            layout.key("consumer").address(),
            layout.key(Devnet.TOKEN_BUYER).address(),
            layout.key("coordinator").address(),
            sender.address()),
        Devnet.CONSUMER_DOLLARS);
    funding.dollars(
        contracts,
        providers.stream().map(p -> providerAddress(p.name())).toList(),
        Devnet.PROVIDER_DOLLARS);
    funding.bonds(
        contracts, files.oracleKeys(), rpc.read("the time", node -> node.head().timestampS()));
    funding.await();
    models.carryOut();
  }

  DeploymentPlan plan(Address account, MarketParams market) {
    return new DeploymentPlan(
        Optional.empty(),
        account,
        Address.ZERO, // zero selects the built-in insurance pool
        layout.key("treasury").address(),
        files.oracles().stream().map(DevnetFiles.OracleSeat::address).toList(),
        files.oracles().stream().map(DevnetFiles.OracleSeat::pin).toList(),
        UNBONDING_S,
        market);
  }

  static SenderConfig quickSender() {
    SenderConfig s = SenderConfig.standard();
    return new SenderConfig(
        s.priorityFeePerGas(),
        s.maxFeePerGasCap(),
        s.gasMarginPercent(),
        1,
        s.finalityBlocks(),
        s.bumpAfter(),
        Duration.ofMillis(100),
        32);
  }

  Address providerAddress(String name) {
    return layout.key("provider-" + name).address();
  }
}
