package network.assay.testchain.acceptance;

import static network.assay.contracts.service.Amounts.dollars;
import static network.assay.testchain.acceptance.InferenceNetwork.FOUR_BIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ResponseFailed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionCharged;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionOpened;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCommitted;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowReleased;
import network.assay.contracts.bindings.abi.JobMarketAbi.JobReported;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A wallet of its own, whose purchases every command and page must show as the chain's logs do. */
final class MoneyStory {
  private static final Path SCREENSHOTS = Path.of("target/explorer-story").toAbsolutePath();
  private final Devnet devnet;
  private final MoneyViews views;
  private final Path folder;
  private final Secp256k1.PrivateKey key;
  private final BigInteger funds;
  private long jobId;

  MoneyStory(Devnet devnet) throws IOException {
    this.devnet = devnet;
    this.views = new MoneyViews(devnet);
    this.folder = Files.createDirectories(devnet.layout().folder().resolve("money-story"));
    this.key = KeyFiles.generate(keyFile(), Optional.empty());
    devnet.addProviders(List.of(), List.of(key.address()));
    this.funds = devnet.contracts().money().tokenBalance(key.address());
  }

  Path keyFile() {
    return folder.resolve("wallet.key");
  }

  Path proxyFolder() throws IOException {
    return Files.createDirectories(folder.resolve("proxy"));
  }

  InferenceClient client() throws IOException {
    return InferenceClient.builder(
            devnet.coordinatorUrl(),
            devnet.contracts().deployment(),
            KeySigner.of(key),
            folder.resolve("client"))
        .chain(devnet.contracts())
        .open();
  }

  void buyJob() throws IOException {
    Path text = Files.writeString(folder.resolve("text.txt"), "A passage to embed.");
    jobId =
        Long.parseUnsignedLong(
            views
                .consume(
                    keyFile(),
                    "job",
                    "submit",
                    "--text=" + text,
                    "--max-price=2",
                    "--orders=" + folder.resolve("orders"))
                .required("jobId")
                .asString());
  }

  /** The network's RPC plan is too narrow for a search of its logs. */
  void theAccountPageListsTheOpenSessions() {
    Steps.polling("the account page's sessions")
        .untilAsserted(() -> {
          JsonNode shown =
              JsonMapper.shared()
                  .readTree(views.page("/v1/accounts/" + key.address() + "/balance"));
          assertThat(
                  shown
                      .path("holdings")
                      .valueStream()
                      .filter(each -> each.path("kind").asString().equals("SESSION"))
                      .map(each -> each.path("id")))
              .isNotEmpty()
              .containsExactlyInAnyOrderElementsOf(
                  views.openSessions(key.address()).stream().map(each -> each.path("id")).toList());
        });
  }

  /** Call it once every session of the wallet has been asked to close. */
  void everyViewShowsTheChainsAmounts(Bytes32 failedRequest) throws Exception {
    List<Bytes32> sessions =
        events(SessionOpened.TYPE, opened -> opened.consumer().equals(key.address())).stream()
            .map(SessionOpened::id)
            .toList();
    Steps.polling("the wallet's sessions to close")
        .atMost(Duration.ofMinutes(5))
        .until(() ->
            sessions.stream()
                .allMatch(id ->
                    devnet.contracts().inference().session(id).phase()
                        == InferenceState.Phase.CLOSED));
    List<SessionCharged> charges =
        events(SessionCharged.TYPE, charge -> sessions.contains(charge.id()));
    Address cheat = devnet.providerAddress(FOUR_BIT);
    BigInteger refunded =
        sum(
            events(
                ResponseFailed.TYPE,
                failure ->
                    Files.exists(folder.resolve("client/receipts/" + failure.request() + ".json"))),
            ResponseFailed::refund);
    BigInteger inference = sum(charges, SessionCharged::amount).subtract(refunded);
    BigInteger job =
        sum(events(JobReported.TYPE, report -> report.jobId() == jobId), JobReported::paid);
    assertThat(List.of(refunded, inference, job)).allMatch(amount -> amount.signum() > 0);

    Steps.polling("every view to match the logs")
        .untilAsserted(() -> {
          theConsumerSees(inference, refunded, job);
          theProviderSees(FOUR_BIT);
          theProviderSees(InferenceNetwork.HONEST);
        });
    ResponseFailed failure =
        events(ResponseFailed.TYPE, each -> each.request().equals(failedRequest)).getFirst();
    theFailureCanBeLookedUp(failure);
    // Without a browser, the chat page's story reports the skip.
    Optional<Path> chromium = BrowserStoryTest.chromium();
    if (chromium.isPresent()) {
      theSearchFindsEverything(chromium.get(), failure, cheat);
    }
  }

  private void theConsumerSees(BigInteger inference, BigInteger refunded, BigInteger job)
      throws IOException {
    JsonNode balance = JsonMapper.shared().readTree(views.balance(key.address(), "--json"));
    assertThat(amount(balance, "/wallet").add(amount(balance, "/withdrawable")))
        .isEqualTo(funds.subtract(inference).subtract(job));
    assertThat(
            List.of(amount(balance, "/sessionEscrow/amount"), amount(balance, "/jobEscrow/amount")))
        .containsOnly(BigInteger.ZERO);
    JsonNode usage =
        views.consume(
            keyFile(), "usage", "--data=" + folder.resolve("client"), "--data=" + proxyFolder());
    assertThat(amount(usage, "/total/spent")).isEqualTo(inference.add(job));
    assertThat(amount(usage, "/total/refunded")).isEqualTo(refunded);
    assertThat(views.figures("/explorer/accounts/" + key.address()))
        .containsEntry("Spent on inference", dollars(inference))
        .containsEntry("Refunded after audits", dollars(refunded))
        .containsEntry("In escrow", "$0.00")
        .containsEntry("Spent on jobs", dollars(job));
    List<JsonNode> days =
        JsonMapper.shared()
            .readTree(views.page("/v1/accounts/" + key.address() + "/spending"))
            .required("days")
            .valueStream()
            .toList();
    assertThat(List.of(MoneyViews.sum(days, "inference"), MoneyViews.sum(days, "jobs")))
        .containsExactly(inference, job);
  }

  private void theProviderSees(String name) throws IOException {
    Address provider = devnet.providerAddress(name);
    BigInteger released =
        sum(
            events(WindowReleased.TYPE, window -> window.provider().equals(provider)),
            WindowReleased::paid);
    BigInteger lost =
        sum(
            events(ResponseFailed.TYPE, failure -> failure.provider().equals(provider)),
            ResponseFailed::forfeit);
    List<JsonNode> days = views.history(name, "days");
    assertThat(MoneyViews.sum(days, "inference")).isEqualTo(released);
    assertThat(MoneyViews.sum(days, "lost")).isEqualTo(lost);
    assertThat(views.figures("/explorer/accounts/" + provider))
        .containsEntry("Inference pay", dollars(released))
        .containsEntry("Lost", dollars(lost))
        .containsEntry("Held", dollars(MoneyViews.sum(views.history(name, "held"), "pay")));
    assertThat(views.figures("/network"))
        .containsEntry(
            "Refunded for inference",
            dollars(sum(events(ResponseFailed.TYPE, _ -> true), ResponseFailed::refund)));
  }

  private void theFailureCanBeLookedUp(ResponseFailed failure) throws IOException {
    assertThat(views.page("/explorer/receipts/" + failure.request()))
        .containsSubsequence(
            "into a session",
            "signed a request",
            "signed its response",
            "The device claimed",
            "failed its audit",
            "refunded with %s, and cost its provider %s"
                .formatted(dollars(failure.refund()), dollars(failure.forfeit())))
        .contains("/explorer/windows/" + failure.window())
        .doesNotContain("Tell me about");
    WindowCommitted window =
        events(WindowCommitted.TYPE, each -> each.id().equals(failure.window())).getFirst();
    assertThat(views.figures("/explorer/windows/" + window.id()))
        .containsEntry("Claimed", dollars(window.pay()))
        .containsEntry(
            "Refunded",
            dollars(
                sum(
                    events(ResponseFailed.TYPE, each -> each.window().equals(window.id())),
                    ResponseFailed::refund)));
    assertThat(views.page("/explorer/windows/" + window.id()))
        .contains("/explorer/receipts/" + failure.request());
    assertThat(views.page("/explorer/audits?show=failed")).contains(failure.request().hex());
    assertThat(views.page("/explorer/committee").split(">answering<", -1))
        .hasSize(devnet.oracleCount() + 1);
  }

  private void theSearchFindsEverything(Path chromium, ResponseFailed failure, Address cheat)
      throws Exception {

    String tx = logs(ResponseFailed.TYPE).getFirst().transactionHash();
    JsonNode found =
        new PublicClients(folder, Map.of())
            .node(
                AssayHome.find().resolve("coordinator/app/web"),
                "story/explorer.mjs",
                devnet.coordinatorUrl().toString(),
                chromium.toString(),
                SCREENSHOTS.toString(),
                "start=/explorer",
                "committee=/explorer/committee",
                "network=/network",
                "receipt=" + failure.request(),
                "window=" + failure.window(),
                "transaction=" + tx,
                "provider=" + cheat,
                "wallet=" + key.address(),
                "device=" + devnet.deviceAddress(FOUR_BIT),
                "job=" + JobIds.text(jobId),
                "model=" + InferenceNetwork.CHAT);
    assertThat(found.path("receipt").asString())
        .isEqualTo("/explorer/receipts/" + failure.request());
    assertThat(found.path("window").asString()).isEqualTo("/explorer/windows/" + failure.window());
    assertThat(found.path("transaction").asString()).isEqualTo("/explorer/transactions/" + tx);
    assertThat(found.path("provider").asString()).isEqualTo("/explorer/accounts/" + cheat);
    assertThat(found.path("device").asString())
        .isEqualTo("/nodes/" + devnet.deviceAddress(FOUR_BIT));
    assertThat(found.path("job").asString()).startsWith("/jobs/0x");
    assertThat(views.page(found.path("model").asString()))
        .containsPattern("[0-9]+ tokens/s")
        .containsPattern("Uptime\"[^>]*>[0-9.]+ %");
  }

  private List<ChainLog> logs(EventType<?> type) {
    List<Address> markets =
        List.of(
            devnet.contracts().inference().domain().verifyingContract(),
            devnet.contracts().deployment().market());
    return devnet.rpc().logs().all(LogFilter.of(markets).events(type), 0);
  }

  private <E> List<E> events(EventType<E> type, Predicate<E> wanted) {
    return logs(type).stream().map(log -> log.decode(type).orElseThrow()).filter(wanted).toList();
  }

  private static <E> BigInteger sum(List<E> events, Function<E, BigInteger> amount) {
    return events.stream().map(amount).reduce(BigInteger.ZERO, BigInteger::add);
  }

  private static BigInteger amount(JsonNode json, String pointer) {
    return new BigInteger(json.requiredAt(pointer).asString());
  }
}
