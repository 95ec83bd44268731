package network.assay.testchain.acceptance.rentals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import network.assay.agent.app.AgentNode;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.testchain.acceptance.rentals.BalancedReplicas.Replica;
import network.assay.testchain.acceptance.rentals.X402Buyer.Purchase;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetServices;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Answers, x402 purchases, a rental and a service go on while their coordinators are replaced. */
@Tag("integration")
@Tag("deep")
@Timeout(1_500)
class UpdateUnderLoadTest {
  private static final Duration STREAM_TIME = Duration.ofSeconds(90);
  private static final Duration RECOVERY_TIME = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String SHORT = chat("What is the capital of France?", 2);
  private static final String LONG = chat(SlowEngine.LONG_PROMPT, 30);
  private static final String PAGE = "Hello from a service";
  private static final int SLOTS = 16;
  private static final int PROXY_STREAMS = 3;

  private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();
  private static final AtomicInteger STORIES = new AtomicInteger();
  private static volatile Duration streamTime = STREAM_TIME;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static ContainerMarket market;
  private static BalancedReplicas replicas;
  private static String image;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private InferenceClient proxy;
  private X402Buyer x402;
  private ContainerMarket.Machine rental;
  private String serviceName;
  private String service;
  private BigInteger proxyFunds;
  private BigInteger x402Funds;
  private BigInteger renterFunds;

  private interface Request {
    void send() throws Exception;
  }

  @BeforeAll
  static void startNetwork() throws Exception {
    assumeTrue(DevnetServices.unfit().isEmpty(), "SKIPPED: " + DevnetServices.unfit());
    LocalModel model =
        HubModels.prepare(HubModels.CHAT, new Progress(new PrintWriter(System.out, true, UTF_8)));
    Path images = Files.createDirectories(folder.resolve("images"));
    image =
        Shell.run("../../docs/examples/image.sh", images.resolve("busybox").toString(), "/bin/sh")
            .strip();
    market =
        new ContainerMarket(
            folder,
            images,
            images,
            UnaryOperator.identity(),
            List.of(seller()),
            new ContainerMarket.Provider("first", 100 << 20, ports -> ports),
            new ContainerMarket.Provider("second", 100 << 20, ports -> ports));
    OPENED.push(market);
    Devnet devnet = market.devnet;
    replicas = new BalancedReplicas(folder, devnet);
    OPENED.push(replicas);
    for (int oracle = 0; oracle < devnet.oracleCount(); oracle++) {
      devnet.startOracle(oracle);
    }
    replicas.all.forEach(Replica::awaitReady);
    devnet.providers().forEach(provider -> devnet.startAgent(provider.name()));
    devnet.addProviders(List.of(), List.of(devnet.layout().key("x402").address()));
    devnet.list(model.manifest());
    try (InferenceClient client = devnet.inferenceClient("readiness").open()) {
      devnet.awaitTokenOffer(client, "seller", HubModels.CHAT);
    }
  }

  private static ProviderSetup seller() {
    TokenSales usual = TokenSales.honest();
    return ProviderSetup.honest("seller", "cpu", BigInteger.valueOf(800_000), 1)
        .selling(
            new TokenSales(
                usual.model(),
                usual.prices(),
                new EngineOptions(SLOTS, 1),
                usual.windowS(),
                0,
                (model, options) ->
                    new SlowEngine(AgentNode.openEngine(model, options), () -> streamTime)));
  }

  @AfterAll
  static void stopNetwork() throws Exception {
    for (AutoCloseable resource : OPENED) {
      resource.close();
    }
  }

  @BeforeEach
  void startBuyers() throws IOException {
    serviceName = "web" + STORIES.incrementAndGet();
    proxyFunds = balance("token-buyer");
    x402Funds = balance("x402");
    renterFunds = market.wealth();
    proxy = market.devnet.inferenceClient("buyer-" + STORIES.get()).open();
    x402 = new X402Buyer(market.devnet, market.devnet.layout().key("x402"));
    rental = market.rent("--image=" + image, "--disk=64Mi", "--time=30m");
    rental.ssh("echo alive >/tmp/mark");
    service = serve();
    await("the service", 2).untilAsserted(this::visitService);
  }

  private String serve() {
    return market
        .order(
            "serve "
                + serviceName
                + " --json --public --exit-when-ready --max-price=0.50/h --budget=5",
            "--image=" + image,
            "--port=8000",
            "--disk=64Mi",
            "--",
            "sh",
            "-c",
            "echo -n '%s' >/workspace/index.html; exec busybox httpd -f -p 8000 -h /workspace"
                .formatted(PAGE))
        .succeeded()
        .json()
        .path("address")
        .asString();
  }

  @AfterEach
  void stopBuyers() {
    threads.shutdownNow();
    x402.close();
    proxy.close();
  }

  @Test
  void noRequestFailsWhileBothReplicasAreUpdated() throws Exception {
    streamTime = STREAM_TIME;
    Path nextBuild = replicas.oneMoreMigration();
    AtomicBoolean updating = new AtomicBoolean(true);
    List<Future<?>> load = new ArrayList<>();
    shortRequests().forEach(request -> load.add(start(() -> repeat(request, updating))));

    for (Replica replica : replicas.all) {
      load.addAll(startProxyStreams());
      for (Purchase purchase : beginPurchasesUntilOneIsAt(replica)) {
        load.add(start(() -> x402.finish(purchase)));
      }
      replica.process().terminate();
      await("the hand-over", 1).until(() -> replica.log().contains("Stopping after"));
      assertRentalLives();
      await("the exit", 5).until(() -> !replica.process().isAlive());
      assertThat(replica.log()).contains("Answers that are still running: 0.");
      replica.process().restartWith(nextBuild);
      replica.awaitReady();
    }
    assertRentalLives();
    updating.set(false);

    assertThat(load).allSatisfy(each -> assertThat(each).succeedsWithin(TIMEOUT));
    assertThat(replicas.hasThatMigration()).isTrue();
    assertWalletsEqualTheirReceipts();
  }

  @Test
  void afterAKillNewRequestsSucceedAndNoLostAnswerIsCharged() throws Exception {
    for (Replica replica : replicas.all) {
      streamTime = STREAM_TIME;
      List<Future<?>> streams = startProxyStreams();
      List<Purchase> purchases = beginPurchasesUntilOneIsAt(replica);
      Purchase lost = purchases.removeLast();

      replica.process().kill();
      Thread.sleep(RECOVERY_TIME);
      for (Future<?> request : shortRequests().stream().map(this::start).toList()) {
        assertThat(request).succeedsWithin(TIMEOUT);
      }

      streamTime = Duration.ZERO;
      purchases.forEach(x402::finish);
      await("the proxy's streams", 2).until(() -> streams.stream().allMatch(Future::isDone));
      assertThatThrownBy(() -> x402.finish(lost)).isInstanceOf(UncheckedIOException.class);
      // Its payment still buys the answer. Otherwise it would be refunded after an hour.
      x402.finish(x402.send(lost.paid()));
      assertRentalLives();
      replica.process().restart();
      replica.awaitReady();
    }
    assertWalletsEqualTheirReceipts();
  }

  private List<Request> shortRequests() {
    return List.of(
        () -> proxy.complete(ApiRequest.of("/v1/chat/completions", SHORT)),
        () -> x402.finish(x402.begin(SHORT)),
        this::visitService);
  }

  private void visitService() {
    assertThat(Shell.curl(replicas.certificate(), service).output()).isEqualTo(PAGE);
  }

  private static void repeat(Request request, AtomicBoolean goesOn) throws Exception {
    while (goesOn.get()) {
      request.send();
      Thread.sleep(500);
    }
  }

  private Future<?> start(Request request) {
    return threads.submit(() -> {
      request.send();
      return true;
    });
  }

  /** Returns once each has its first token. */
  private List<Future<?>> startProxyStreams() {
    List<Future<?>> streams = new ArrayList<>();
    for (int i = 0; i < PROXY_STREAMS; i++) {
      AtomicBoolean streaming = new AtomicBoolean();
      ApiRequest request = ApiRequest.of("/v1/chat/completions", LONG);
      streams.add(start(() -> proxy.complete(request, _ -> streaming.set(true))));
      await("the first token", 2).until(() -> streaming.get() || streams.getLast().isDone());
      assertThat(streams.getLast()).isNotDone();
    }
    return streams;
  }

  private List<Purchase> beginPurchasesUntilOneIsAt(Replica replica)
      throws IOException, InterruptedException {
    List<Purchase> purchases = new ArrayList<>();
    do {
      purchases.add(x402.begin(LONG));
      // Otherwise round robin could send every quote to this replica, and no payment.
      if (purchases.size() % 2 == 1) {
        market.get("/v1/network");
      }
    } while (!replica.sent(purchases.getLast().response()));
    return purchases;
  }

  /** SSH may have to connect again. */
  private void assertRentalLives() {
    await("SSH", 1).untilAsserted(() -> assertThat(rental.ssh("cat /tmp/mark")).contains("alive"));
  }

  private void assertWalletsEqualTheirReceipts() throws IOException {
    proxy.close();
    market.assay("rent stop --wait-refund", rental.name()).succeeded();
    BigInteger rent = new BigInteger(market.receipt(rental).path("paid").asString());
    Receipts ofService = Receipts.ofStoppedService(market, serviceName);
    assertThat(ofService.count()).as("the service's machines").isOne();
    market.assertPaid(renterFunds, rent.add(ofService.paid()));
    await("the refunds", 3)
        .untilAsserted(() -> {
          assertThat(proxyFunds.subtract(balance("token-buyer"))).isEqualTo(proxy.spent());
          assertThat(x402Funds.subtract(balance("x402"))).isEqualTo(x402.spent());
        });
  }

  private static BigInteger balance(String wallet) {
    Devnet devnet = market.devnet;
    return devnet.contracts().money().tokenBalance(devnet.layout().key(wallet).address());
  }

  private static String chat(String prompt, int tokensMax) {
    return """
    {"model": "%s", "messages": [{"role": "user", "content": "%s"}], "max_tokens": %d, "temperature": 0, "stream": true}
    """
        .formatted(HubModels.CHAT, prompt, tokensMax);
  }
}
