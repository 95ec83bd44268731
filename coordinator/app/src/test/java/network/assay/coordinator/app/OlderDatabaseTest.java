package network.assay.coordinator.app;

import static network.assay.coordinator.app.TestNetwork.CONSUMER;
import static network.assay.coordinator.app.TestNetwork.COORDINATOR;
import static network.assay.coordinator.app.TestNetwork.DOLLAR;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState.Phase;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.Json;
import network.assay.coordinator.app.flow.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator goes back to a backup, which lacks later orders, sessions and transactions. */
@Tag("integration")
@Timeout(600)
class OlderDatabaseTest {
  private static final Secp256k1.PrivateKey DEVICE = TestNetwork.key("device 1");

  @TempDir private Path folder;

  @Test
  void itResumesOrdersAndRefundsOnlyItsOwnSessions() throws Exception {
    try (TestNetwork network = new TestNetwork(folder)) {
      InferenceCalls market = join(network);
      String backup = folder.resolve("backup").toString();
      Path first = configure(network, "first", TestDatabase.urlFor(folder));
      List<String> orders;
      try (CoordinatorNode node = start(network, first);
          Http http = new Http(node.httpPort());
          TestAgent agent =
              new TestAgent(node.grpcPort(), node.tlsPin(), network.at.marketDomain(), DEVICE)) {
        agent.putOffer(network.offer(DEVICE, DOLLAR), TestNetwork.MODEL.hex());
        String before = order(network, http, 1);
        run("backup", backup, "--config", first.resolve("coordinator.json").toString());
        orders = List.of(before, order(network, http, 2));
      }
      Bytes32 own = openSession(network, COORDINATOR.address(), 1);
      Bytes32 foreign = openSession(network, TestNetwork.key("other").address(), 2);

      Path second = configure(network, "second", TestDatabase.blank());
      run("restore", backup, "--folder", second.toString());
      try (CoordinatorNode node = start(network, second);
          Http http = new Http(node.httpPort())) {
        for (String order : orders) {
          http.awaitState(order, "ASSIGNED");
        }
        network.anvil.pass(60 + market.params().noticeS() + 1);

        TestNetwork.await("the refund", () -> market.session(own).phase() == Phase.CLOSED);
        assertThat(market.session(foreign).phase()).isEqualTo(Phase.OPEN);
        assertThat(http.get("/v1/inference/sessions/" + foreign.hex()).status()).isEqualTo(404);
      }
    }
  }

  private static InferenceCalls join(TestNetwork network) throws Exception {
    BigInteger stake = DOLLAR.multiply(BigInteger.valueOf(5_000));
    var money = network.contracts.money();
    network.send(money.faucet(network.id(), network.provider(), stake));
    network.send(money.approve(network.id(), network.at.vault(), stake));
    network.send(money.deposit(network.id(), stake));
    network.send(money.addStake(network.id(), stake));
    network.send(network.contracts.inference().join(network.id()));
    return network.contracts.inference();
  }

  private Path configure(TestNetwork network, String name, String url) throws Exception {
    Path home = Files.createDirectory(folder.resolve(name));
    Map<String, Object> config =
        Map.of(
            "rpcUrls",
            List.of(network.anvil.url()),
            "deploymentFile",
            "unused.json",
            "dataFolder",
            "data",
            "httpPort",
            0,
            "grpcPort",
            0,
            "databaseUrl",
            url,
            "databasePasswordFile",
            TestDatabase.passwordFile().toString());
    Files.writeString(home.resolve("coordinator.json"), Json.write(config));
    return home;
  }

  private static CoordinatorNode start(TestNetwork network, Path home) {
    var config = CoordinatorFolder.read(home, home.resolve("coordinator.json")).config();
    return CoordinatorNode.start(config, network.at, COORDINATOR);
  }

  private static void run(String command, String file, String option, String value) {
    assertThat(
            CoordinatorCommand.commandLine().execute("coordinator", command, file, option, value))
        .isZero();
  }

  private static String order(TestNetwork network, Http http, long salt) throws Exception {
    Order order = network.order(DOLLAR, salt, 300, 300);
    String hash = http.post("/v1/jobs", network.body(order)).text("orderHash");
    http.awaitState(hash, "ASSIGNED");
    return hash;
  }

  /** The consumer only signs, and has no ETH. */
  private static Bytes32 openSession(TestNetwork network, Address sender, long salt) {
    InferenceCalls market = network.contracts.inference();
    Address consumer = CONSUMER.address();
    long expiry = network.anvil.nowS() + 60;
    var terms =
        new InferenceSession(
            consumer,
            consumer,
            DEVICE.address(),
            TestNetwork.MODEL,
            1,
            1,
            DOLLAR,
            PaymentMethods.EIP3009,
            expiry,
            salt);
    Bytes32 id = terms.digest(market.domain());
    var pays =
        new PaymentAuthorization(
            consumer, network.at.vault(), DOLLAR, BigInteger.ZERO, BigInteger.valueOf(expiry), id);
    var payment = new MarketCalls.Payment(0, expiry, pays.sign(network.at.tokenDomain(), CONSUMER));
    var open = market.open("-", terms, payment);
    network.anvil.as(sender, open.to().orElseThrow(), open.data());
    assertThat(market.session(id).phase()).isEqualTo(Phase.OPEN);
    return id;
  }
}
