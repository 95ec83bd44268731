package network.assay.testchain.acceptance;

import static network.assay.testchain.acceptance.InferenceNetwork.CHAT;
import static network.assay.testchain.acceptance.InferenceNetwork.EMBEDDINGS;
import static network.assay.testchain.acceptance.InferenceNetwork.ENCLAVE;
import static network.assay.testchain.acceptance.InferenceNetwork.FOUR_BIT;
import static network.assay.testchain.acceptance.InferenceNetwork.HONEST;
import static network.assay.testchain.acceptance.InferenceNetwork.INFLATING;
import static network.assay.testchain.acceptance.InferenceNetwork.SURCHARGED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.testing.FreePlans;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Real models on the real engine, sold per token by honest and dishonest providers. */
@Tag("integration")
@Tag("sharedInference")
@ExtendWith(InferenceNetwork.Shared.class)
class InferenceTest extends ConsumerStories {
  @AutoClose private static final FreePlans HOSTED = new FreePlans();

  private final Devnet devnet;
  private final InferenceCalls market;
  private final MoneyViews views;

  InferenceTest(InferenceNetwork network) {
    super(network);
    devnet = network.devnet();
    market = devnet.contracts().inference();
    views = new MoneyViews(devnet);
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(5));
  }

  private ApiRequest chat(String provider, String question) {
    Map<String, Object> body =
        Map.of(
            "model",
            CHAT,
            "messages",
            List.of(Map.of("role", "user", "content", question)),
            "max_tokens",
            32,
            "temperature",
            0.3,
            "seed",
            1,
            "stream",
            true);
    return ApiRequest.of("/v1/chat/completions", JsonMapper.shared().writeValueAsString(body))
        .pinnedTo(devnet.deviceAddress(provider));
  }

  private static InferenceResponse bill(Completion answer) {
    return answer.receipt().response().message();
  }

  private static InferenceReceipt audited(InferenceClient client, Completion answer) {
    return await("the audit state of a receipt")
        .ignoreException(RequestRefused.class)
        .until(
            () -> client.receipt(bill(answer).request()),
            receipt -> receipt.audit().state() != AuditState.PENDING);
  }

  private String verify(InferenceReceipt receipt) throws IOException {
    Path file = Files.write(devnet.layout().folder().resolve("receipt.json"), receipt.toJson());
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    int code =
        OracleToolsCommand.execute(
            to,
            to,
            "verify",
            file.toString(),
            "--deployment",
            devnet.layout().deployment().toString(),
            "--rpc",
            HOSTED.of(devnet.chain().rpc()).toString());
    assertThat(code).as(out.toString()).isZero();
    return out.toString();
  }

  @Test
  void anHonestProviderIsPaidPerTokenAndTheRestOfTheBudgetReturnsToTheWallet() throws IOException {
    Address provider = devnet.providerAddress(HONEST);
    BigInteger credit = devnet.contracts().money().credit(provider);
    BigInteger spent = BigInteger.ZERO;
    List<Bytes32> sessions = new ArrayList<>();
    try (InferenceClient client = devnet.inferenceClient("paying").open()) {
      List<String> deltas = new ArrayList<>();
      Completion chat =
          client.complete(
              chat(HONEST, "What is the capital of France?").audited(),
              event -> deltas.add(event.at("/choices/0/delta/content").asString("")));
      assertThat(String.join("", deltas)).contains("Paris");
      assertThat(deltas.stream().filter(delta -> !delta.isEmpty())).hasSizeGreaterThan(3);
      assertThat(bill(chat).auditFee()).isEqualTo(bill(chat).amount().multiply(BigInteger.TWO));
      Completion vectors =
          client.complete(
              ApiRequest.of(
                      "/v1/embeddings",
                      "{\"model\":\"" + EMBEDDINGS + "\",\"input\":[\"Grüße\",\"你好 🌍\"]}")
                  .audited());
      assertThat(vectors.response().at("/data/1/embedding")).hasSize(384);
      String pairs =
          "\"query\":\"Which is a fruit?\",\"documents\":[\"A hammer is a tool.\",\"An apple is a fruit.\"]";
      Completion ranked =
          client.complete(
              ApiRequest.of(
                      "/v1/rerank", "{\"model\":\"" + HubModels.RERANKER + "\"," + pairs + "}")
                  .audited());
      assertThat(ranked.response().at("/results/0/index").asInt()).isEqualTo(1);

      for (Completion answer : List.of(chat, vectors, ranked)) {
        InferenceReceipt receipt = audited(client, answer);
        assertThat(receipt.audit().state()).isEqualTo(AuditState.PASSED);
        assertThat(verify(receipt)).containsIgnoringCase("passed");
        sessions.add(bill(answer).session());
        spent = spent.add(bill(answer).total());
      }
      theWalletShowsTheEscrow(chat);
    }
    BigInteger total = spent;
    later(() -> {
      assertThat(
              sessions.stream()
                  .map(id -> closed(id).charged())
                  .reduce(BigInteger.ZERO, BigInteger::add))
          .as("the paying client's sessions")
          .isEqualTo(total);
      await("the provider's pay")
          .until(() -> devnet.contracts().money().credit(provider).compareTo(credit) > 0);
      assertThat(market.account(provider).debt()).as("the honest provider's debt").isZero();

      assertThat(market.clearing().coordinator(devnet.deviceAddress(HONEST)).payee())
          .isEqualTo(devnet.layout().key("coordinator").address());
      await("the oracles' fees")
          .until(() ->
              !devnet
                  .rpc()
                  .logs()
                  .all(
                      LogFilter.of(List.of(market.domain().verifyingContract()))
                          .events(InferenceMarketAbi.OracleFeesPaid.TYPE),
                      0)
                  .isEmpty());
      theStatisticsCountTheTokens();
    });
  }

  @Test
  void aConversationPaysTheCachedPriceForWhatItRepeatsAndPassesItsAudits() throws IOException {
    ObjectNode request =
        JsonMapper.shared().createObjectNode().put("model", CHAT).put("max_tokens", 8);
    ArrayNode messages = request.putArray("messages");
    messages
        .addObject()
        .put("role", "system")
        .put("content", "Answer in one short sentence. ".repeat(12));
    List<Completion> turns = new ArrayList<>();
    try (InferenceClient client = devnet.inferenceClient("conversing").open()) {
      for (String question : List.of("Name a river.", "And another?", "Which is longer?")) {
        messages.addObject().put("role", "user").put("content", question);
        turns.add(
            client.complete(
                ApiRequest.of("/v1/chat/completions", request.toString())
                    .pinnedTo(devnet.deviceAddress(HONEST))
                    .audited()));
        messages.add(turns.getLast().response().at("/choices/0/message"));
      }
      InferenceResponse last = bill(turns.getLast());
      long cached =
          turns.getLast().response().at("/usage/prompt_tokens_details/cached_tokens").asLong();
      assertThat(turns.getFirst().receipt().cachedTokens()).hasValue(0);
      assertThat(cached).isBetween(bill(turns.get(1)).inputTokens() - 15, last.inputTokens());
      assertThat(last.amount())
          .isEqualTo(
              Math.ceilDiv(
                  10 * (last.inputTokens() - cached) + cached + 40 * last.outputTokens(), 100));
      assertThat(
              InferenceReceipt.parse(turns.getLast().receipt().toJson())
                  .toTree()
                  .path("cachedTokens")
                  .asLong())
          .isEqualTo(cached);
      for (Completion turn : turns) {
        InferenceReceipt receipt = audited(client, turn);
        assertThat(receipt.audit().state()).isEqualTo(AuditState.PASSED);
        assertThat(verify(receipt)).containsIgnoringCase("passed");
      }
    }
    try (var page = devnet.coordinatorUrl().resolve("/market").toURL().openStream()) {
      assertThat(page).asString(StandardCharsets.UTF_8).contains("Cached input", ">$0.01<");
    }
    later(() ->
        assertThat(closed(bill(turns.getFirst()).session()).charged())
            .isEqualTo(
                turns.stream()
                    .map(turn -> bill(turn).total())
                    .reduce(BigInteger.ZERO, BigInteger::add)));
  }

  @Test
  void anX402DepositGetsTheDiscountToo(@TempDir Path folder) throws Exception {
    JsonNode cached = runX402Client(devnet, folder, "conversation.mjs");

    assertThat(cached.path(0).asInt()).isGreaterThanOrEqualTo(48);
    assertThat(cached.path(1).asInt()).isGreaterThanOrEqualTo(64);
  }

  private void theWalletShowsTheEscrow(Completion answer) {
    Address consumer = answer.receipt().session().consumer();
    Bytes32 session = bill(answer).session();
    await("the wallet's escrow to match the market's")
        .untilAsserted(() ->
            assertThat(views.openSessions(consumer))
                .filteredOn(each -> each.path("id").asString().equals(session.hex()))
                .extracting(each -> each.path("balance").asString())
                .containsExactly(market.session(session).balance().toString()));
    assertThat(views.balance(consumer))
        .containsPattern("escrow +\\$[0-9.]+ in [1-9][0-9]* inference session");
    assertThat(views.openSessions(devnet.providerAddress(HONEST))).isEmpty();
  }

  /** The command compares the coordinator's figures with the chain. */
  private void theStatisticsCountTheTokens() throws IOException {
    StringWriter out = new StringWriter();
    int code =
        OracleToolsCommand.execute(
            new PrintWriter(out, true),
            new PrintWriter(System.err, true, StandardCharsets.UTF_8),
            "stats",
            "recompute",
            "--json",
            "--network=" + devnet.layout().description(),
            "--compare=" + devnet.coordinatorUrl());
    assertThat(code).as("%s", out).isZero();
    assertThat(JsonMapper.shared().readTree(out.toString()).path("inference"))
        .hasSize(5)
        .allMatch(figure -> figure.asLong() > 0);
    try (var page = devnet.coordinatorUrl().resolve("/network").toURL().openStream()) {
      assertThat(page).asString(StandardCharsets.UTF_8).contains("Tokens sold");
    }
  }

  @Test
  void fourBitWeightsAreRefundedAndTheirOfferIsPausedAfterAProbe() throws IOException {
    Address provider = devnet.providerAddress(FOUR_BIT);
    try (InferenceClient client = story.client()) {
      story.buyJob();
      List<Completion> answers =
          Stream.of("rivers", "bread")
              .map(topic ->
                  client.complete(chat(FOUR_BIT, "Tell me about " + topic + ".").audited()))
              .toList();
      story.theAccountPageListsTheOpenSessions();

      for (Completion answer : answers) {
        assertThat(audited(client, answer).audit().state()).isEqualTo(AuditState.FAILED);
        assertThat(market.failure(bill(answer).request()))
            .isIn(AuditFailure.REQUESTED, AuditFailure.SAMPLED);
        assertThat(views.earnings(FOUR_BIT))
            .containsPattern(bill(answer).request() + " cost \\$[0-9.]+: it failed");
      }
      assertThat(MoneyViews.sum(views.history(FOUR_BIT, "days"), "lost"))
          .isGreaterThan(bill(answers.getFirst()).amount().add(bill(answers.getLast()).amount()));
      assertThat(views.history(INFLATING, "failures"))
          .noneMatch(each ->
              each.path("request").asString().equals(bill(answers.getFirst()).request().hex()));
      later(() -> story.everyViewShowsTheChainsAmounts(bill(answers.getFirst()).request()));
      await("the offer to be withdrawn")
          .until(() ->
              client.offers().stream()
                  .noneMatch(offer -> offer.device().equals(devnet.deviceAddress(FOUR_BIT))));
    }
    assertThat(market.account(provider).debt()).isPositive();
    assertThat(market.account(provider).reserve()).isZero();
    assertThat(market.account(provider).bonded()).isTrue();
  }

  @Test
  void anInflatedCountIsNotDeliveredAndSlashesTheBond() throws IOException {
    Address provider = devnet.providerAddress(INFLATING);
    BigInteger staked = devnet.contracts().money().stake(provider).staked();
    try (InferenceClient client = devnet.inferenceClient("overcharged").open()) {
      assertThatThrownBy(() -> client.complete(chat(INFLATING, "Hello!")))
          .isInstanceOfSatisfying(
              RequestRefused.class, refused -> assertThat(refused.status()).isEqualTo(502));
    }
    await("the slash").until(() -> !market.account(provider).bonded());
    assertThat(devnet.contracts().money().stake(provider).staked())
        .isEqualTo(staked.subtract(market.params().bond()));
  }

  @Test
  void aSealedPromptIsPaidWithoutCoordinatorOrOraclesReadingIt() throws IOException {
    String secret = "My locker code is aubergine-4711";
    try (InferenceClient client =
        devnet.inferenceClient("sealed").sealed(simulatorRules()).open()) {
      Completion answer = client.complete(chat(ENCLAVE, secret));
      assertThat(answer.response().at("/choices/0/message/content").asString()).isNotBlank();
      assertThat(answer.receipt().countersignature()).isPresent();
      assertThat(audited(client, answer).audit().state()).isEqualTo(AuditState.NOT_SAMPLED);
      assertThat(market.session(bill(answer).session()).charged()).isEqualTo(bill(answer).total());
      assertItsTeeIsProven(client.receiptFolder().resolve(answer.receipt().id() + ".json"));
    }
    for (Path role :
        List.of(
            devnet.layout().oracle(0), devnet.layout().oracle(1), devnet.layout().agent(ENCLAVE))) {
      try (Stream<Path> files = Files.walk(role)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(secret))
              .as(file.toString())
              .isFalse();
        }
      }
    }
  }

  @Test
  void aSealedConversationGetsTheCachedPriceInEveryApi() throws Exception {
    try (InferenceClient client =
            devnet.inferenceClient("sealed turns").sealed(simulatorRules()).open();
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      for (String route : ApiConversation.ROUTES) {
        InferenceReceipt turn =
            new ApiConversation(client, route, CHAT).secondTurn(proxy, "Sealed");

        InferenceResponse bill = turn.response().message();
        long cached = turn.cachedTokens().orElseThrow();
        assertThat(turn.request().message().sealed()).isTrue();
        assertThat(cached).as(route).isGreaterThan(bill.inputTokens() - 48);
        assertThat(bill.total())
            .isEqualTo(
                turn.session()
                    .prices()
                    .amount(bill.inputTokens(), bill.outputTokens(), cached, 20_000));
        later(() ->
            assertThat(closed(bill.session()).charged()).isGreaterThanOrEqualTo(bill.total()));
      }
    }
  }

  @Test
  void aModelsSurchargeIsChargedOnChainAndOnlyNewClientsSeeItsOffers() throws IOException {
    String body =
        "{\"model\":\"%s\",\"input\":\"%s\"}".formatted(SURCHARGED, "A long text. ".repeat(100));
    try (InferenceClient client = devnet.inferenceClient("surcharged").open()) {
      ApiRequest request = ApiRequest.of("/v1/embeddings", body);
      Completion usual = client.complete(request);
      Completion checked = client.complete(request.audited());

      long amount = bill(usual).amount().longValueExact();
      assertThat(bill(usual).auditFee()).isPositive().isEqualTo(amount * 40 / 100);
      assertThat(bill(checked).auditFee()).isEqualTo(2 * amount + amount * 40 / 100);
      assertThat(audited(client, checked).audit().state()).isEqualTo(AuditState.PASSED);
      assertThat(verify(audited(client, usual))).contains("ACCEPTED");
      later(() ->
          assertThat(closed(bill(usual).session()).charged())
              .isEqualTo(bill(usual).total().add(bill(checked).total())));
    }
    assertThat(page("/v1/inference/offers")).doesNotContain(SURCHARGED);
    assertThat(page("/v1/models")).contains("\"surchargePercent\":40");
    assertThat(page("/market")).contains("audits add 40 %");
  }

  private String page(String path) throws IOException {
    try (InputStream in = devnet.coordinatorUrl().resolve(path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void assertItsTeeIsProven(Path receipt) throws IOException {
    Path simulator = devnet.layout().folder().resolve("simulator");
    assertThat(
            verify(
                receipt,
                "--attestation-policy=" + simulator.resolve("policy.json"),
                "--attestation-simulator-root=" + simulator.resolve("root.pem"),
                "--attestation-simulator=" + Simulator.SENTENCE))
        .contains("TEE CHECKED", "SIMULATED TDX", "ACCEPTED");
    String rpc = "--rpc=" + devnet.chain().rpc();
    assertThat(verify(receipt, rpc)).contains("TEE CERTIFIED", "ACCEPTED");

    // The session and its window are real, and only the enclave is replaced.
    InferenceReceipt real = InferenceReceipt.parse(Files.readAllBytes(receipt));
    Secp256k1.PrivateKey key = Secp256k1.PrivateKey.of(Keccak.hashUtf8("no TEE").toArray());
    var ordinary =
        new Enclave(real.session().device(), real.session().model(), key.address(), Bytes32.ZERO);
    String forged =
        real.toTree()
            .put("enclave", Hex.encode(ordinary.words()))
            .put("enclaveSignature", real.response().message().sign(real.domain(), key).hex())
            .toString();
    assertThat(verify(Files.writeString(receipt.resolveSibling("forged"), forged), rpc))
        .contains("TEE NOT CHECKED", "UNDECIDED: No window");
  }

  private String verify(Path receipt, String... options) {
    List<String> words = new ArrayList<>(List.of("verify", receipt.toString()));
    words.add("--deployment=" + devnet.layout().deployment());
    words.addAll(List.of(options));
    var said = new StringWriter();
    var out = new PrintWriter(said, true);
    int _ = OracleToolsCommand.execute(out, out, words.toArray(String[]::new));
    return said.toString();
  }

  @Test
  void productionRootsRefuseTheSimulatedEnclave() throws IOException {
    try (InferenceClient client =
        devnet.inferenceClient("cautious").sealed(rules(TrustAnchors.production())).open()) {
      assertThatThrownBy(() -> client.complete(chat(ENCLAVE, "Hello!")))
          .isInstanceOf(RequestRefused.class);
      assertThat(client.spent()).isZero();
    }
  }

  private HardwareRules simulatorRules() throws IOException {
    Cert root =
        Cert.parseAll(Files.readAllBytes(devnet.layout().folder().resolve("simulator/root.pem")), 1)
            .getFirst();
    return rules(TrustAnchors.builder().trust(Anchor.INTEL_SGX, root).build());
  }

  private HardwareRules rules(TrustAnchors anchors) throws IOException {
    byte[] policy = Files.readAllBytes(devnet.layout().folder().resolve("simulator/policy.json"));
    return new DocumentRules(Verifiers.all(), anchors, PolicyParser.parse(policy));
  }
}
