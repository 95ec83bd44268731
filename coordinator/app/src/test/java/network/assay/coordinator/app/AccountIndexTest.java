package network.assay.coordinator.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.holdings.AccountHistory;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Holding;
import network.assay.contracts.service.holdings.Holdings;
import network.assay.contracts.service.holdings.RemoteIndex;
import network.assay.contracts.service.holdings.RemoteIndex.Candidate;
import network.assay.contracts.service.holdings.RemoteIndex.Candidates;
import network.assay.contracts.service.wallet.Chain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The account page and the wallet's commands find holdings without a search of the chain. */
@Tag("integration")
class AccountIndexTest {
  private static final KeySigner BUYER = KeySigner.of(TestNetwork.CONSUMER);
  private static final String ROUTE = "/v1/accounts/" + BUYER.address().hex();
  private static final BigInteger PRICE = BigInteger.valueOf(100_000);
  private static final Bytes32 HASH = Keccak.hashUtf8("anything");
  private static final int SETTLING_BLOCKS = RemoteIndex.UNSETTLED_BLOCKS + 1;

  @TempDir Path folder;
  private final List<String> notes = new ArrayList<>();
  private TestNetwork network;
  private FaultProxy proxy;
  private RpcEndpoints rpc;
  private CoordinatorNode node;
  private Http http;
  private int salt;

  /** The buyer has ended jobs and sessions, and one open holding of each kind. */
  @BeforeEach
  void start() throws Exception {
    network = new TestNetwork(folder);
    network.anvil.fund(BUYER.address());
    BigInteger credit = TestNetwork.DOLLAR.multiply(BigInteger.valueOf(5_000));
    send(network.contracts.money().faucet("-", BUYER.address(), credit));
    send(network.contracts.money().approve("-", network.at.vault(), credit));
    send(network.contracts.money().deposit("-", credit));
    network.send(network.contracts.money().faucet(network.id(), network.provider(), credit));
    network.send(network.contracts.money().approve(network.id(), network.at.vault(), credit));
    network.send(network.contracts.money().deposit(network.id(), credit));
    network.send(network.contracts.money().addStake(network.id(), credit));
    network.send(network.contracts.inference().join(network.id()));
    endPurchases();
    send(
        network
            .contracts
            .models()
            .register("-", new ModelCalls.Terms(HASH, HASH, HASH, "p", 1, 1)));
    var _ = fundJob();
    var _ = openSession();
    network.anvil.mine(SETTLING_BLOCKS);

    proxy = new FaultProxy(network.anvil.url());
    rpc = RpcEndpoints.open(RpcConfig.of(List.of(proxy.url()), network.at.chainId()));
    TestConfig config = new TestConfig(network.anvil.url(), folder.resolve("coordinator"));
    node =
        CoordinatorNode.start(config.onSharedServer().build(), network.at, TestNetwork.COORDINATOR);
    http = new Http(node.httpPort());
    awaitCandidates(3);
  }

  @AfterEach
  void stop() {
    http.close();
    node.close();
    rpc.close();
    proxy.close();
    network.close();
  }

  private void endPurchases() {
    InferenceCalls market = network.contracts.inference();
    List<Bytes32> sessions = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      cancel(fundJob());
      sessions.add(openSession());
    }
    network.anvil.pass(market.params().sessionMaxS() + market.params().noticeS() + 1);
    sessions.forEach(id -> send(market.close("-", id)));
  }

  private void send(TxIntent intent) {
    network.anvil.as(BUYER.address(), intent.to().orElseThrow(), intent.data());
  }

  private long fundJob() {
    Order order =
        new Order(
            BUYER.address(),
            HASH,
            Bytes32.ZERO,
            BUYER.address(),
            Bytes32.ZERO,
            0,
            3,
            0,
            PRICE,
            PRICE,
            0,
            1,
            network.anvil.nowS() + 600,
            30,
            60,
            60,
            HASH,
            Address.ZERO,
            0,
            ++salt);
    var payment = new MarketCalls.Payment(0, 0, BUYER.sign(network.hash(order)));
    send(network.contracts.market().fund("-", order, payment));
    return JobIds.of(network.hash(order), 1);
  }

  private void cancel(long jobId) {
    send(network.contracts.market().cancel("-", jobId, network.card(jobId)));
  }

  private Bytes32 openSession() {
    InferenceCalls market = network.contracts.inference();
    Address device = TestNetwork.key("device 1").address();
    long expiry = network.anvil.nowS() + market.params().sessionMaxS();
    var terms =
        new InferenceSession(
            BUYER.address(), device, device, HASH, 1, 1, TestNetwork.DOLLAR, 0, expiry, ++salt);
    Bytes32 id = terms.digest(market.domain());
    send(market.open("-", terms, new MarketCalls.Payment(0, 0, BUYER.sign(id))));
    return id;
  }

  private Candidates awaitCandidates(int count) throws Exception {
    long settled = network.anvil.rpc().heads().poll().number() - RemoteIndex.UNSETTLED_BLOCKS;
    JsonNode named =
        http.await(
            ROUTE + "/candidates",
            answer ->
                answer.json().path("candidates").size() == count
                    && answer.json().path("throughBlock").asLong(0) >= settled);
    return Json.read(named.toString(), Candidates.class, "the candidates");
  }

  private Chain chain(int port) {
    return new Chain(rpc, network.at, Optional.of(URI.create("http://127.0.0.1:" + port)));
  }

  private List<String> holdings(int port, boolean searchAll) {
    Balance balance =
        Balance.read(Holdings.of(chain(port), BUYER.address(), searchAll, notes::add));
    assertThat(balance.notSearched()).isEmpty();
    return balance.holdings().stream().map(AccountIndexTest::text).toList();
  }

  private static String text(Holding held) {
    return held.kind() + " " + held.id() + " " + held.amount();
  }

  /** The page's quota turns any log query into an entry of notSearched. */
  private void assertPageShows(List<String> expected) throws Exception {
    TestNetwork.await(
        "the page's holdings",
        () -> {
          JsonNode page = http.get(ROUTE + "/balance").json();
          List<String> shown =
              page.path("holdings")
                  .valueStream()
                  .map(each ->
                      "%s %s %s"
                          .formatted(
                              each.path("kind").asString(),
                              each.path("id").asString(),
                              each.path("amount").asString()))
                  .toList();
          return page.path("notSearched").isEmpty() && shown.equals(expected);
        });
  }

  @Test
  void theIndexFindsWhatASearchFindsAlsoAfterAReorganisation() throws Exception {
    List<String> queries = new CopyOnWriteArrayList<>();
    proxy.rule(question -> {
      queries.add(question);
      return new FaultProxy.Fate.Pass();
    });
    List<String> indexed = holdings(node.httpPort(), false);
    assertThat(proxy.totalCalls()).isLessThan(60);
    assertThat(queries.stream().filter(each -> each.contains("eth_getLogs")))
        .isNotEmpty()
        .allSatisfy(query -> assertThat(blocksOf(query)).isLessThanOrEqualTo(SETTLING_BLOCKS));
    assertThat(indexed).hasSize(4).isEqualTo(holdings(node.httpPort(), true));
    assertPageShows(indexed);
    var index =
        new RemoteIndex(chain(0), chain(node.httpPort()).coordinator().orElseThrow(), notes::add);
    assertThat(index.registrations().orElseThrow().logs()).hasSize(1);

    long jobId = fundJob();
    List<String> withJob = holdings(node.httpPort(), false);
    assertThat(withJob).hasSize(5);
    assertPageShows(withJob);

    String snapshot = network.anvil.ask("evm_snapshot").asString();
    cancel(jobId);
    network.anvil.mine(SETTLING_BLOCKS);
    var _ = awaitCandidates(3);
    network.anvil.ask("evm_revert", snapshot);
    network.anvil.mine(2 * SETTLING_BLOCKS);
    var _ = awaitCandidates(4);
    assertPageShows(withJob);
  }

  private static long blocksOf(String query) {
    JsonNode filter = Json.mapper().readTree(query).at("/params/0");
    return Long.decode(filter.path("toBlock").asString())
        - Long.decode(filter.path("fromBlock").asString());
  }

  @Test
  void aLaggingLyingOrOlderCoordinatorChangesNoAmount() throws Exception {
    Candidates honest = awaitCandidates(3);
    var _ = openSession();
    network.anvil.mine(2 * SETTLING_BLOCKS);
    List<String> truth = holdings(node.httpPort(), true);

    assertThat(answeredBy(200, Json.write(honest))).isEqualTo(truth);
    assertThat(notes.getLast()).contains("Using the coordinator's index");

    long through = honest.throughBlock();
    List<Candidate> invented = List.of(new Candidate(through, HASH));
    for (Candidates lie :
        List.of(
            new Candidates(through, honest.contracts(), invented),
            new Candidates(through + 1_000, honest.contracts(), List.of()),
            new Candidates(through, List.of(), List.of()),
            new Candidates(1, honest.contracts(), honest.candidates()))) {
      assertThat(answeredBy(200, Json.write(lie))).isEqualTo(truth);
      assertThat(notes.getLast()).contains("no usable index");
    }
    assertThat(answeredBy(404, "{}")).isEqualTo(truth);
    assertThat(answeredBy(200, "<html>")).isEqualTo(truth);
  }

  @Test
  void aLongListOfInventedCandidatesCostsOneQuery() throws Exception {
    Candidates honest = awaitCandidates(3);
    var _ = answeredBy(404, "{}");
    long ofSearch = proxy.calls("eth_getLogs");
    List<Candidate> invented =
        LongStream.range(0, honest.throughBlock()).mapToObj(at -> new Candidate(at, HASH)).toList();
    var lie = new Candidates(honest.throughBlock(), honest.contracts(), invented);
    var _ = answeredBy(200, Json.write(lie));
    assertThat(proxy.calls("eth_getLogs")).isEqualTo(2 * ofSearch + 1);
  }

  @Test
  void manySessionsDoNotPushOtherHoldingsOffThePage() throws Exception {
    IntStream.rangeClosed(0, AccountHistory.UNSEARCHED_EVENTS_MAX).forEach(_ -> openSession());
    JsonNode page =
        http.await(
            ROUTE + "/balance",
            answer -> answer.json().path("notSearched").toString().contains("before the newest"));
    assertThat(page.path("holdings").findValuesAsString("kind")).contains("JOB");
  }

  private List<String> answeredBy(int status, String body) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write(body.getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try {
      return holdings(server.getAddress().getPort(), false);
    } finally {
      server.stop(0);
    }
  }
}
