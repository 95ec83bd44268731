package network.assay.agent.app.job;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import network.assay.agent.execute.Signed;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.protocol.payment.PaymentAuthorization;

/**
 * The real contracts on a real Anvil, and whoever else is needed: deployer, consumer, matcher,
 * reporter.
 */
public final class AnvilMarket implements AutoCloseable {
  final AnvilProcess anvil;
  final AssayContracts contracts;
  private final SqliteStore store;
  private final TransactionSender sender;
  private int intents;

  AnvilMarket(Path folder, List<Address> oracles, List<Bytes32> pins) throws IOException {
    anvil = AnvilProcess.start("--block-time", "1");
    store = SqliteStore.open(folder.resolve("market.db"));
    sender =
        new TransactionSender(
            anvil.rpc(),
            KeySigner.of(AnvilProcess.FUNDED_KEY),
            store,
            SenderConfig.standard(),
            AssayErrors.reasons());
    sender.start();
    DeploymentPlan plan =
        new DeploymentPlan(
            Optional.empty(),
            sender.address(),
            FakeNet.key("insurance").address(),
            FakeNet.key("treasury").address(),
            oracles,
            pins,
            86_400,
            MarketParams.development());
    contracts = new AssayContracts(anvil.rpc(), new Deployer(anvil.rpc(), sender).deploy(plan));
  }

  /** For tests in which no oracle runs. */
  public static AnvilMarket withTestOracles(Path folder) throws IOException {
    List<Address> oracles =
        IntStream.range(0, 4).mapToObj(i -> FakeNet.key("oracle " + i).address()).toList();
    return new AnvilMarket(folder, oracles, NetServers.oraclePins(NetServers.certificates()));
  }

  public URI url() {
    return anvil.url();
  }

  public Deployment deployment() {
    return contracts.deployment();
  }

  private String id() {
    return "market " + intents++;
  }

  private void send(TxIntent intent) throws Exception {
    var _ = sender.submit(intent).get(30, TimeUnit.SECONDS).requireIncluded();
  }

  void giveTokens(Address account, long units) throws Exception {
    send(contracts.money().faucet(id(), account, BigInteger.valueOf(units)));
  }

  /** Pays for the order with one wallet signature and joins the offer, as a coordinator does. */
  void open(Order order, Secp256k1.PrivateKey consumer, Signed<Offer> offer) throws Exception {
    long until = anvil.nowS() + 600;
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            order,
            order.digest(deployment().marketDomain()),
            deployment().vault(),
            BigInteger.ZERO,
            BigInteger.valueOf(until));
    MarketCalls.Payment payment =
        new MarketCalls.Payment(0, until, authorization.sign(deployment().tokenDomain(), consumer));
    send(contracts.market().open(id(), order, payment, offer.message(), offer.signature()));
  }

  Address matcher() {
    return sender.address();
  }

  /** Settles a verdict with the signatures of three oracles of four. */
  void report(PackedVerdict verdict, Committee committee, List<Secp256k1.PrivateKey> oracles)
      throws Exception {
    long now = anvil.nowS();
    Outcome outcome =
        new Outcome(
            committee.epoch(),
            1,
            now,
            now + 3600,
            List.of(new Outcome.Entry(verdict, EvidenceLeaf.TELEMETRY_VOID)));
    Bytes32 digest = outcome.report().digest(deployment().settlementDomain());
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i : List.of(0, 2, 3)) {
      signatures.put(i, oracles.get(i).sign(digest));
    }
    send(
        contracts
            .settlement()
            .settle(
                id(),
                outcome.report(),
                outcome.packedVerdicts(),
                List.of(contracts.market().shown(verdict.jobId()).card().orElseThrow()),
                QuorumSignatures.pack(committee, signatures)));
  }

  @Override
  public void close() {
    sender.close();
    store.close();
    anvil.close();
  }
}
