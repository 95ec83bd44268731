package network.assay.oracle.node.app;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.internal.LogArchive;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.dispute.Retries;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.config.ConfiguredFiles;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.dispute.Disputes;
import network.assay.oracle.node.engine.OracleParts;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.node.inference.engines.ModelLoader;
import network.assay.oracle.node.keeper.Keeper;
import network.assay.oracle.node.operate.AccountMonitor;
import network.assay.oracle.node.operate.AppealMonitor;
import network.assay.oracle.node.peer.PeerAddresses;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.peer.PinnedTls;
import network.assay.oracle.node.peer.PublishedAddress;
import network.assay.oracle.node.program.Reruns;
import network.assay.oracle.node.store.GasStore;
import network.assay.oracle.node.store.SharedStore;
import network.assay.oracle.node.telemetry.TelemetryParts;
import network.assay.oracle.replay.OnnxModelRunner;
import network.assay.oracle.verify.EvidenceVerifier;
import network.assay.oracle.verify.attest.job.HardwareRules;

/**
 * The keys, database, chain client and models that a node opens from its configuration. The {@code
 * OracleEngine} closes the chain client and the database, and this record closes the rest.
 *
 * @param disputes empty if the network has no DisputeCourt contract
 */
public record NodeResources(
    OracleParts parts,
    RetryingSigner signer,
    PeerAddresses addresses,
    PublishedAddress published,
    Bytes32 pin,
    RpcEndpoints rpc,
    AssayContracts contracts,
    TransactionSender sender,
    LogArchive archive,
    OnnxModelRunner models,
    ExecutorService calls,
    AccountMonitor account,
    AppealMonitor appeals,
    Optional<InferenceResources> inference,
    Optional<Disputes> disputes,
    Optional<TelemetryParts> telemetry,
    Optional<Keeper> keeper)
    implements AutoCloseable {
  public static NodeResources open(OracleConfig config) {
    return open(config, UnaryOperator.identity(), AuditorFactory::open);
  }

  /** Opens all resources with a wrapper around the verifier and custom inference auditors. */
  public static NodeResources open(
      OracleConfig config, UnaryOperator<Judge> judge, ModelLoader.Opener auditors) {
    RetryingSigner key = new RetryingSigner(ConfiguredFiles.key(config), RetryingSigner.TIMEOUT);
    NodeCertificate tls = NodeCertificate.load(config.tlsFile());
    Deployment deployment = ConfiguredFiles.deployment(config);
    RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(config.rpcUrls(), deployment.chainId()));
    try {
      return open(config, key, tls, deployment, rpc, judge, auditors);
    } catch (RuntimeException e) {
      rpc.close();
      throw e;
    }
  }

  private static NodeResources open(
      OracleConfig config,
      RetryingSigner key,
      NodeCertificate tls,
      Deployment deployment,
      RpcEndpoints rpc,
      UnaryOperator<Judge> judge,
      ModelLoader.Opener auditors) {
    Store store = store(config);
    try {
      TxSigner payer = payer(config, key);
      TransactionSender sender =
          new TransactionSender(rpc, payer, store, sending(config.gas()), AssayErrors.reasons());
      AssayContracts contracts = new AssayContracts(rpc, deployment);
      LogArchive archive = new LogArchive(rpc);
      archive.keepIn(archiveFolder(config));
      ListedModels.log(contracts);
      store.migrate(GasStore.COMPONENT, GasStore.STEPS);
      AccountMonitor watch =
          new AccountMonitor(
              AccountMonitor.Queries.on(rpc, contracts, key.address(), sender),
              store,
              payer.address(),
              config.gas().perDayMaxGwei().map(NodeResources::wei),
              sender::health,
              sender::gas);
      FollowedChain chain =
          new FollowedChain(
              contracts,
              store,
              rpc,
              sender,
              config.confirmationsBlocks(),
              Duration.ofSeconds(config.confirmationsS()),
              watch);
      ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
      Optional<HardwareRules> hardware = ConfiguredFiles.hardware(config, deployment);
      OnnxModelRunner models = new OnnxModelRunner();
      Optional<Reruns> reruns =
          config.programs().map(programs -> new Reruns(programs, config.dataFolder(), contracts));
      PeerAddresses addresses = PeerAddresses.saved(config, contracts);
      PublishedAddress published =
          new PublishedAddress(
              () -> addresses.described().published(key.address()).map(Oracle::ingress),
              address -> OracleProbe.dial(address, tls.pin()));
      OracleParts parts =
          new OracleParts(
              key,
              store,
              chain,
              judge.apply(
                  new EvidenceVerifier(
                          reruns.map(each -> each.beside(models)).orElse(models), hardware)
                      ::assess),
              hardware,
              new PinnedTls(tls, calls, published),
              PeerLinks.endpoints(config.peers()),
              config.ingressListen(),
              config.peerListen(),
              config.openTimeoutMs(),
              config.openingWindowS(),
              config.timings(),
              config
                  .verifyThreads()
                  .orElse(Math.max(1, Runtime.getRuntime().availableProcessors() / 2)),
              config.retentionS(),
              config.challenges().stream().map(OracleConfig.Challenge::profile).toList(),
              reruns);
      reruns.ifPresent(each -> each.requireTimeForFiles(parts.openingWindow().lengthS()));
      AppealMonitor appeals =
          new AppealMonitor(
              chain::challenges, each -> contracts.panel().appeal(each, key.address()));
      Disputes.Parts disputes =
          new Disputes.Parts(
              config.disputes(),
              addresses::evidenceSources,
              chain,
              contracts,
              rpc,
              new Retries(sender),
              watch,
              tls.pin());
      return new NodeResources(
          parts,
          key,
          addresses,
          published,
          tls.pin(),
          rpc,
          contracts,
          sender,
          archive,
          models,
          calls,
          watch,
          appeals,
          InferenceResources.open(config, contracts, archive, store, sender, watch, auditors),
          deployment.find("DisputeCourt").map(_ -> new Disputes(parts, disputes)),
          TelemetryParts.open(config, contracts, archive, new Retries(sender), watch),
          Keeper.open(
              new Keeper.Parts(
                  config.keeper(),
                  key.address(),
                  store,
                  chain,
                  contracts,
                  rpc,
                  new Retries(sender),
                  watch)));
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Returns the folder that caches old chain events. It can be deleted safely. */
  public static Path archiveFolder(OracleConfig config) {
    return config.dataFolder().resolve("events");
  }

  /** Opens the SQLite store or, in a failover pair, waits for the shared store's lease. */
  private static Store store(OracleConfig config) {
    return config
        .pair()
        .<Store>map(pair -> PassiveNode.awaitTurn(config, pair))
        .orElseGet(() -> SqliteStore.open(config.dataFolder().resolve("oracle.db")));
  }

  /** Returns the account that pays for gas: the configured payer, or else the oracle's own key. */
  private static TxSigner payer(OracleConfig config, EcdsaSigner key) {
    return config
        .payer()
        .<TxSigner>map(other -> new RemoteTxSigner(other.signerUrl(), other.address()))
        .orElseGet(() -> new DigestTxSigner(key));
  }

  private static BigInteger wei(long gwei) {
    return BigInteger.valueOf(gwei).multiply(BigInteger.TEN.pow(9));
  }

  private static SenderConfig sending(OracleConfig.Gas gas) {
    SenderConfig standard = SenderConfig.standard();
    return new SenderConfig(
        standard.priorityFeePerGas().min(wei(gas.priceMaxGwei())),
        wei(gas.priceMaxGwei()),
        standard.gasMarginPercent(),
        standard.confirmations(),
        standard.finalityBlocks(),
        standard.bumpAfter(),
        standard.pollInterval(),
        standard.inFlightMax(),
        standard.tipFollowsChain());
  }

  public boolean isOneOfTwo() {
    return parts.store() instanceof SharedStore;
  }

  public boolean isLeaseLost() {
    return parts.store() instanceof SharedStore shared && shared.isLost();
  }

  /** Closes everything after a failed start, including the chain client and the store. */
  public void abandon() {
    parts.chain().close();
    parts.store().close();
    close();
  }

  @Override
  public void close() {
    models.close();
    calls.shutdownNow();
    rpc.close();
  }
}
