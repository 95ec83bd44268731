package network.assay.testchain.bench.busy.roles;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.TestChain;
import tools.jackson.databind.JsonNode;

/** Deploys the testnet template, lists the model, funds the participants and reads the chain. */
public final class ProtocolTeam implements AutoCloseable {
  static final int CONSUMER_DOLLARS = 100;

  private static final BigInteger CONSUMER_FUNDS =
      BigInteger.valueOf(CONSUMER_DOLLARS * 1_000_000L);
  private static final BigInteger OPERATOR_FUNDS = BigInteger.valueOf(1_000_000_000);
  private static final BigInteger ETHER = BigInteger.TEN.pow(18);

  private final RoleProcess process;
  private final TestChain chain;
  private final Path deployments;
  private final RpcEndpoints rpc;
  private final SqliteStore journal;
  private final TransactionSender sender;
  private final AssayContracts contracts;

  ProtocolTeam(
      RoleProcess process,
      Secp256k1.PrivateKey key,
      TestChain chain,
      List<JsonNode> committee,
      List<String> panel,
      String coordinator)
      throws IOException {
    this.process = process;
    this.chain = chain;
    deploy(key, committee, panel, coordinator);
    deployments = process.folder().resolve("deployments");
    rpc = RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID));
    contracts =
        new AssayContracts(
            rpc, DeploymentFile.read(deployments.resolve(TestChain.CHAIN_ID + ".json")));
    journal = SqliteStore.open(process.folder().resolve("funding.db"));
    sender =
        new TransactionSender(
            rpc, KeySigner.of(key), journal, SenderConfig.standard(), AssayErrors.reasons());
    sender.start();
  }

  /** Fills in only what the template leaves open. */
  private void deploy(
      Secp256k1.PrivateKey key, List<JsonNode> committee, List<String> panel, String coordinator)
      throws IOException {
    Files.writeString(
        process.folder().resolve("network.jsonc"),
        NetworkFile.template(NetworkFile.Template.TESTNET));
    process.editConfig(
        "network.jsonc",
        network -> {
          network.put("chainId", TestChain.CHAIN_ID);
          network.putArray("rpc").add(chain.rpc().toString());
          network.put("coordinator", coordinator);
          network.putArray("committee").addAll(committee);
          panel.forEach(network.putArray("panel")::add);
        });
    process.setVariable("ASSAY_DEPLOYER_KEY", Hex.encode(key.secretBytes()));
    process.run("deploy --network network.jsonc --yes");
  }

  public RoleProcess process() {
    return process;
  }

  public TestChain chain() {
    return chain;
  }

  public AssayContracts contracts() {
    return contracts;
  }

  public Path description() {
    return deployments.resolve(TestChain.CHAIN_ID + "-network.json");
  }

  public void list(Manifest model) {
    if (!new Deployer(rpc, sender)
        .listFirst(
            contracts.deployment(), ModelRegistration.terms(model), ManifestJson.write(model))) {
      throw new DevnetException("The network no longer lists a model without a proposal.");
    }
  }

  /** Gives operators the amounts of docs/operate/independent.md. */
  void fund(Address... accounts) {
    List<TxIntent> transfers = new ArrayList<>();
    for (Address account : accounts) {
      transfers.add(TxIntent.pay("gas " + account, account, ETHER));
      transfers.add(contracts.money().faucet("dollars " + account, account, OPERATOR_FUNDS));
    }
    send(transfers);
  }

  public void fundConsumer(Address... wallets) {
    send(
        Stream.of(wallets)
            .map(wallet -> contracts.money().faucet("dollars " + wallet, wallet, CONSUMER_FUNDS))
            .toList());
  }

  private void send(List<TxIntent> transfers) {
    for (var outcome : transfers.stream().map(sender::submit).toList()) {
      var _ =
          outcome
              .orTimeout(RoleProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              .join()
              .requireIncluded();
    }
  }

  /** What is missing from a consumer's wallet, in token base units. */
  public long spentBy(Address wallet) {
    return CONSUMER_FUNDS.subtract(contracts.money().tokenBalance(wallet)).longValueExact();
  }

  /** The numbers of responses in the committed windows. */
  public LongSummaryStatistics windowSizes() {
    var committed = InferenceMarketAbi.WindowCommitted.TYPE;
    LogFilter filter =
        LogFilter.of(List.of(contracts.inference().domain().verifyingContract())).events(committed);
    return rpc.logs().between(filter, 0, rpc.heads().poll().number()).stream()
        .mapToLong(log -> log.decode(committed).orElseThrow().count())
        .summaryStatistics();
  }

  @Override
  public void close() {
    sender.close();
    journal.close();
    rpc.close();
  }
}
