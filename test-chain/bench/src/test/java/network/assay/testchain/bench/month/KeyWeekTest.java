package network.assay.testchain.bench.month;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.KeyFiles;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.testchain.bench.busy.roles.AgentRole;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.bench.busy.roles.OracleRole;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import network.assay.testchain.bench.busy.standin.WordModel;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.KeyOwner;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.Waiting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** An application runs for a week of moved clocks on one hosted key. Its wallet has no ETH. */
@Tag("deep")
class KeyWeekTest {
  private static final String SECOND = WordCheckpoint.NAME + "-2";
  private static final long DOLLAR = 1_000_000;

  /** A window is committed after an hour, and its pay is held for another. */
  private static final Duration HOUR = Duration.ofMinutes(65);

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Testnet network;
  private Machines machines;
  private RoleProcess coordinator;
  private KeyOwner owner;
  private String secret;
  private Address account;

  @Test
  @Timeout(2_400)
  void oneKeyServesAnApplicationUntilItsWalletRevokesIt() throws Exception {
    assumeTrue(
        Files.exists(Path.of("/usr/bin/chromium")),
        "There is no browser. Install the package chromium.");
    try (Testnet started = new Testnet(folder, 2, 0, progress)) {
      start(started);
      account = Address.fromHex(owner.list().path("nextAccount").asString());
      secret = browser("create").path("secret").asString();
      aSealedOnlyModelNamesTheProxy();
      livesForAWeek();
      coordinator.run("coordinator backup --config coordinator.json ../backup.zip");
      runsEmptyAndIsRefilled();
      isRevokedFromANewProfile();
      aRestoredDatabaseLosesNoBalanceAndRevivesNoKey();
      aKeyPrepaysGasOnceNoneIsFree();
    }
  }

  private void start(Testnet started) throws IOException {
    network = started;
    Tools.Result installed =
        Tools.run(AssayHome.find().resolve("test-chain/acceptance/clients"), "node", "install.mjs");
    assertThat(installed.succeeded()).as(installed.output()).isTrue();
    machines = new Machines(folder, network.team().chain());
    coordinator = network.coordinator().process();
    machines.add(coordinator);
    AssayContracts contracts = network.team().contracts();
    var manifest = new ModelCatalog(contracts).find(WordCheckpoint.NAME).orElseThrow().manifest();
    network.team().list(manifest.named(SECOND));
    network.team().list(manifest.sealedOnly().named(SECOND + "-sealed"));
    for (OracleRole oracle : network.oracles()) {
      machines.add(oracle.process());
      oracle
          .process()
          .beforeStart(() -> oracle.process().editConfig("oracle.json", KeyWeekTest::auditBoth));
    }
    for (AgentRole agent : network.agents()) {
      machines.add(agent.process());
    }
    RoleProcess second = network.agents().getLast().process();
    second.beforeStart(() ->
        second.editConfig(
            "agent.json", config -> config.set("inference", renamed(config.path("inference")))));
    network.startRoles(progress);
    var wallet = KeyFiles.generate(folder.resolve("wallet.key"), Optional.empty());
    network.team().fundConsumer(wallet.address());
    owner = new KeyOwner(URI.create(network.coordinator().url()), contracts.deployment(), wallet);
  }

  private static void auditBoth(ObjectNode config) {
    ArrayNode servers = config.withArray("/inference/vllm");
    servers.add(renamed(servers.get(0)));
  }

  private static JsonNode renamed(JsonNode config) {
    return JsonMapper.shared()
        .readTree(config.toString().replace('"' + WordCheckpoint.NAME + '"', '"' + SECOND + '"'));
  }

  private void aSealedOnlyModelNamesTheProxy() {
    HttpResponse<String> response = longChat(secret, SECOND + "-sealed");
    assertThat(response.body()).contains("SEALED_ONLY", "assay proxy --sealed");
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(owner.receipts(account)).isEmpty();
  }

  private void livesForAWeek() throws IOException {
    for (int day = 1; day <= 7; day++) {
      progress.say("Day " + day + ".");
      allClientsAreServed();
      if (day == 3) {
        coordinator.stop();
        restart();
        allClientsAreServed();
      }
      awaitCharges();
      machines.advance(HOUR);
      Waiting.pause(Duration.ofSeconds(3));
      machines.advance(Duration.ofDays(1).minus(HOUR.multipliedBy(2)));
    }
  }

  /** The killed process leaves most of the balance in its sessions. */
  private void runsEmptyAndIsRefilled() throws IOException {
    allClientsAreServed();
    coordinator.kill();
    restart();
    HttpResponse<String> response;
    do {
      response = longChat(secret);
    } while (response.statusCode() == 200);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(402);
    assertThat(response.body()).contains("insufficient_quota", "/account");
    assertThat(owner.list().at("/keys/0/balance").asLong())
        .as("less than one such chat")
        .isLessThan(DOLLAR / 20);
    var _ = browser("refill");
    assertThat(longChat(secret).statusCode()).isEqualTo(200);
    allClientsAreServed();
  }

  private void isRevokedFromANewProfile() throws IOException {
    int shown = browser("revoke").path("receipts").asInt();
    assertThat(clients())
        .hasSize(8)
        .allSatisfy(call -> {
          assertThat(call.path("status").asInt()).isEqualTo(401);
          assertThat(call.path("message").asString()).contains("revoked");
        });
    List<JsonNode> receipts = owner.receipts(account);
    assertThat(shown).isEqualTo(Math.min(20, receipts.size()));
    long cost =
        receipts.stream().mapToLong(each -> owner.receipt(each).cost().longValueExact()).sum();
    awaitCharges();
    awaitSpent(cost);
    assertThat(owner.list().at("/keys/0/spent").asLong()).isEqualTo(cost);
    progress.say(
        "The wallet is down by its %d receipts, %d base units.".formatted(receipts.size(), cost));
  }

  private void aRestoredDatabaseLosesNoBalanceAndRevivesNoKey() throws IOException {
    long spent = network.team().spentBy(owner.wallet().address());
    Address later = owner.create("after the backup", 2 * DOLLAR).account();
    coordinator.stop();
    Files.move(coordinator.folder().resolve("data/postgres"), folder.resolve("lost-postgres"));
    coordinator.run("coordinator restore ../backup.zip --folder .");
    restart();
    assertThat(longChat(secret).body()).contains("revoked");
    JsonNode lost = owner.list().at("/keys/0");
    assertThat(lost.path("state").asString()).isEqualTo("LOST");
    assertThat(lost.path("balance").asLong()).isEqualTo(2 * DOLLAR);
    owner.revoke(later);
    awaitSpent(spent);

    // Money that arrives after a revocation follows, as a late refund does.
    network.team().fundConsumer(later);
    awaitSpent(spent - 100 * DOLLAR);
  }

  private void aKeyPrepaysGasOnceNoneIsFree() {
    var newcomer = new KeyOwner(owner.coordinator(), owner.deployment(), KeyFiles.random());
    network.team().fundConsumer(newcomer.wallet().address());
    KeyOwner.Key key = newcomer.create("unattended", DOLLAR);
    coordinator.stop();
    coordinator.editConfig(
        "coordinator.json",
        config -> config.withObject("/gasAllowance").put("newWalletsPercent", 0));
    restart();

    HttpResponse<String> response = longChat(key.secret());

    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    assertThat(newcomer.receipts(key.account()))
        .extracting(each -> each.path("model").asString())
        .containsExactlyInAnyOrder(WordCheckpoint.NAME, "(prepaid gas)");
    JsonNode listed = newcomer.list().at("/keys/0");
    assertThat(listed.path("balance").asLong() + listed.path("spent").asLong()).isEqualTo(DOLLAR);
  }

  private void awaitSpent(long amount) {
    await("the wallet's balance")
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(
            () -> assertThat(network.team().spentBy(owner.wallet().address())).isEqualTo(amount));
  }

  private void awaitCharges() {
    int answers = owner.receipts(account).size();
    machines.advance(HOUR);
    await("the windows")
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(5))
        .until(() -> network.team().windowSizes().getSum() >= answers);
  }

  private void restart() {
    coordinator.startAgain();
    awaitOffers();
  }

  private void awaitOffers() {
    await("both offers")
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(5))
        .until(() ->
            LocalHttp.get(network.coordinator().port(), "/v1/inference/offers")
                .map(JsonMapper.shared()::readTree)
                .filter(market -> market.path("timeS").asLong() > now().getEpochSecond() - 60)
                .filter(market -> market.path("offers").size() == 2)
                .isPresent());
  }

  private Instant now() {
    return Instant.now().plus(machines.ahead());
  }

  private void allClientsAreServed() throws IOException {
    awaitOffers();
    assertThat(clients())
        .hasSize(8)
        .allSatisfy(
            call -> assertThat(call.path("characters").asInt(0)).as("%s", call).isPositive());
  }

  private JsonNode clients() throws IOException {
    return node(
        "test-chain/acceptance/clients",
        "hosted.mjs",
        network.coordinator().url(),
        secret,
        WordCheckpoint.NAME,
        SECOND);
  }

  private JsonNode browser(String part) throws IOException {
    return node(
        "coordinator/app/web",
        "story/keys.mjs",
        part,
        network.coordinator().url(),
        network.team().chain().rpc().toString(),
        folder.resolve("wallet.key").toString(),
        Path.of("target/screenshots").toAbsolutePath().toString(),
        Long.toString(now().toEpochMilli()));
  }

  private static JsonNode node(String place, String... words) throws IOException {
    String[] command = Stream.concat(Stream.of("node"), Stream.of(words)).toArray(String[]::new);
    Tools.Result result = Tools.run(AssayHome.find().resolve(place), command);
    assertThat(result.succeeded()).as(result.output()).isTrue();
    return JsonMapper.shared().readTree(result.output());
  }

  /** Costs about three cents. */
  private HttpResponse<String> longChat(String key) {
    return longChat(key, WordCheckpoint.NAME);
  }

  private HttpResponse<String> longChat(String key, String model) {
    ObjectNode body =
        JsonMapper.shared().createObjectNode().put("model", model).put("max_tokens", 16);
    body.putArray("messages")
        .addObject()
        .put("role", "user")
        .put("content", WordModel.randomText(new Random(), 100_000));
    HttpRequest request =
        LocalHttp.request(network.coordinator().port(), "/v1/chat/completions")
            .timeout(Duration.ofMinutes(5))
            .header("Authorization", "Bearer " + key)
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
  }
}
