package network.assay.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.agents.OracleEntry;
import network.assay.coordinator.app.agents.OracleTarget;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.chain.JournalledSender;
import network.assay.coordinator.app.chain.Sender;
import network.assay.coordinator.app.follower.OpenCalldata;
import network.assay.coordinator.app.prepaid.BatchingSender;
import network.assay.coordinator.app.store.Call;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * What a coordinator refuses before payment, and how it opens prepaid orders, on real contracts.
 */
@Tag("integration")
@TestMethodOrder(MethodOrderer.MethodName.class)
class PaymentGuardsTest {
  private static final Secp256k1.PrivateKey DEVICE = TestNetwork.key("device 1");
  private static final Secp256k1.PrivateKey MATCHER = TestNetwork.key("batch matcher");
  private static final Address CONSUMER = TestNetwork.CONSUMER.address();
  private static final BigInteger PRICE = TestNetwork.DOLLAR;

  @TempDir private static Path folder;
  private static TestOracle oracle;
  private static TestNetwork network;
  private static CoordinatorNode node;
  private static Http http;

  @BeforeAll
  static void start() throws Exception {
    oracle = new TestOracle();
    List<Bytes32> pins =
        IntStream.range(0, 4)
            .mapToObj(i -> i == 0 ? oracle.target().pin() : Keccak.hashUtf8("pin " + i))
            .toList();
    network = new TestNetwork(folder, pins, MarketParams.development());
    node = network.coordinator(folder.resolve("coordinator"));
    http = new Http(node.httpPort());
  }

  @AfterAll
  static void stop() {
    http.close();
    node.close();
    network.close();
    oracle.close();
  }

  private static void offer(Secp256k1.PrivateKey device, BigInteger price) {
    try (TestAgent agent =
        new TestAgent(node.grpcPort(), node.tlsPin(), network.at.marketDomain(), device)) {
      agent.putOffer(network.offer(device, price), TestNetwork.MODEL.hex());
    }
  }

  private static void awaitHealth(String component, String text) throws Exception {
    JsonNode _ =
        http.await(
            "/v1/health", a -> a.json().at("/components/" + component).asString("").contains(text));
  }

  private static List<OracleEntry> configured(String entry) throws IOException {
    String json =
        "{\"rpcUrls\": [], \"deploymentFile\": \"d\", \"dataFolder\": \"f\", \"oracles\": ["
            + entry
            + "]}";
    Path file = Files.writeString(folder.resolve("coordinator.json"), json);
    return CoordinatorConfig.read(file, Map.of()).oracles();
  }

  private static List<OracleEntry> byKey(String name) throws IOException {
    return configured(
        "{\"oracle\": \"%s\", \"address\": \"%s\"}"
            .formatted(TestNetwork.key(name).address(), oracle.target().target()));
  }

  @Test
  void healthIsUpOnlyWithAnOracleOfTheCommitteeInEitherForm() throws Exception {
    awaitHealth("committee", "DEGRADED: No oracle is configured");
    AtomicReference<List<OracleEntry>> written = new AtomicReference<>(byKey("an outsider"));
    node.followOracles(written::get);
    awaitHealth("committee", "is in the committee");
    written.set(byKey("oracle 0"));
    awaitHealth("committee", "UP: 1 of 1");
    written.set(byKey("oracle 1")); // Another member's pin does not match the server.
    awaitHealth("committee", "DEGRADED: 0 of 1");
    OracleTarget target = oracle.target();
    written.set(
        configured(
            "{\"target\": \"%s\", \"pin\": \"%s\"}".formatted(target.target(), target.pin())));
    awaitHealth("committee", "UP: 1 of 1");
    assertThatThrownBy(() -> configured("{\"address\": \"host:1\"}"))
        .hasMessageContaining("either \"oracle\" and \"address\"");
  }

  @Test
  void withoutGasOrdersAreRefusedBeforePaymentAndHealthSaysWhatToSend() throws Exception {
    offer(TestNetwork.key("device 2"), PRICE);
    Order order = network.order(PRICE, 1, 60);
    BigInteger before = network.contracts.money().tokenBalance(CONSUMER);
    node.close();
    // Enough for a plain transfer, but not for a contract call.
    network.anvil.ask(
        "anvil_setBalance", node.address().hex(), "0x" + Long.toHexString(100_000_000_000_000L));
    http.close();
    node = network.coordinator(folder.resolve("coordinator"));
    http = new Http(node.httpPort());

    awaitHealth("sender", " ETH to " + node.address());
    awaitHealth("gas", " ETH to " + node.address());
    assertThat(node.isUp()).isFalse();
    Http.Answer refused = http.post("/v1/jobs", network.body(order));
    assertThat(refused.status()).isEqualTo(503);
    assertThat(refused.text("reason")).isEqualTo("COORDINATOR_OUT_OF_GAS");
    assertThat(refused.text("detail")).contains("Send at least", node.address().toString());
    assertThat(network.contracts.money().tokenBalance(CONSUMER)).isEqualTo(before);

    String advised = refused.text("detail").replaceAll(".*Send at least (\\S+) ETH.*", "$1");
    BigInteger wei = new BigDecimal(advised).movePointRight(18).toBigIntegerExact();
    network.anvil.ask("anvil_setBalance", node.address().hex(), "0x" + wei.toString(16));
    network.anvil.mine(1);
    awaitHealth("gas", "UP");
    awaitHealth("sender", "UP");
    JsonNode _ =
        http.awaitState(http.post("/v1/jobs", network.body(order)).text("orderHash"), "ASSIGNED");
  }

  @Test
  void anOfferNeedsAStandingBondOfThreeTimesItsPrice() {
    BigInteger third =
        network.contracts.money().stake(network.provider()).staked().divide(BigInteger.valueOf(3));
    assertThatThrownBy(() -> offer(DEVICE, third.add(BigInteger.ONE)))
        .hasMessageContaining("STANDING_BOND_TOO_SMALL");
    offer(DEVICE, third);
  }

  private static Order prepaid(long salt) {
    Map<String, String> members = new HashMap<>(network.order(PRICE, salt, 60).toText());
    members.put("lane", "0");
    members.put("matcher", MATCHER.address().hex());
    return Order.fromWords(Order.TYPE.wordsFromText(members));
  }

  private static Call opening(Chain chain, Order order, Offer offer) {
    Eip712Domain domain = network.at.marketDomain();
    Bytes32 hash = network.hash(order);
    Bytes32 input = TestNetwork.spec().inputRoot();
    Accept accept = new Accept(JobIds.of(hash, 1), hash, offer.digest(domain), input);
    MarketCalls.Payment signed = new MarketCalls.Payment(0, 0, TestNetwork.CONSUMER.sign(hash));
    return chain.openAccepted(order, signed, offer, input, accept.sign(domain, DEVICE));
  }

  @Test
  void concurrentCallersAllLearnThatAContractHasCode() throws Exception {
    ContractsChain chain =
        new ContractsChain(
            network.anvil.rpc(), network.contracts, AssayErrors.reasons(), MATCHER.address());
    Callable<Boolean> hasCode = () -> chain.hasCode(network.at.committee());
    try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
      assertThat(threads.invokeAll(Collections.nCopies(16, hasCode)))
          .map(Future::resultNow)
          .containsOnly(true);
    }
  }

  private static List<Sender.Sent> sendTogether(
      TransactionSender journal, ContractsChain chain, List<Call> calls) {
    List<Runnable> holds = new ArrayList<>();
    Sender sender =
        new BatchingSender(
            new JournalledSender(journal), chain, network.contracts.market(), holds::add);
    List<CompletableFuture<Sender.Sent>> sent =
        calls.stream().map(call -> sender.send(Keccak.hash(call.data()).hex(), call)).toList();
    holds.forEach(Runnable::run);
    return sent.stream().map(each -> each.orTimeout(3, TimeUnit.MINUTES).join()).toList();
  }

  @Test
  void prepaidOrdersOfOneOfferShareATransactionAndAreChargedOnce() {
    MoneyCalls money = network.contracts.money();
    BigInteger credit = PRICE.multiply(BigInteger.TEN);
    for (TxIntent intent :
        List.of(money.approve("-", network.at.vault(), credit), money.deposit("-", credit))) {
      network.anvil.as(CONSUMER, intent.to().orElseThrow(), intent.data());
    }
    network.anvil.fund(MATCHER.address());
    BigInteger before = money.credit(CONSUMER);
    RpcEndpoints rpc = network.anvil.rpc();
    ContractsChain chain =
        new ContractsChain(rpc, network.contracts, AssayErrors.reasons(), MATCHER.address());
    Offer forTwo = network.offer(DEVICE, PRICE);
    List<Order> orders = List.of(prepaid(11), prepaid(12), prepaid(13));
    List<Call> calls = orders.stream().map(order -> opening(chain, order, forTwo)).toList();
    try (SqliteStore store = SqliteStore.open(folder.resolve("matcher.db"));
        TransactionSender journal =
            new TransactionSender(
                rpc,
                KeySigner.of(MATCHER),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      journal.start();
      List<Sender.Sent> sent = sendTogether(journal, chain, calls);
      assertThat(sent.get(1)).isEqualTo(sent.get(0));
      assertThat(sent.get(2))
          .isInstanceOfSatisfying(
              Sender.Failed.class, failed -> assertThat(failed.reason()).isEqualTo("DeviceBusy"));
      assertThat(rpc.<Long>read("the nonce", n -> n.nonceLatest(MATCHER.address().hex()))).isOne();

      // A coordinator that lost its database finds the order in the batch.
      byte[] input = chain.input(((Sender.Included) sent.get(0)).txHash()).orElseThrow();
      Order second = orders.get(1);
      assertThat(
              OpenCalldata.parse(
                  input, network.hash(second), Optional.empty(), network.at.marketDomain()))
          .map(OpenCalldata::order)
          .contains(second);

      // After a crash, the outbox hands them over again in another order.
      assertThat(sendTogether(journal, chain, calls.reversed()).subList(1, 3))
          .hasOnlyElementsOfType(Sender.Included.class);
      assertThat(before.subtract(money.credit(CONSUMER))).isEqualTo(PRICE.shiftLeft(1));
    }
  }
}
