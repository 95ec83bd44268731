package network.assay.coordinator.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.AnswerRouterV2Abi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelAnswer.Status;
import network.assay.contracts.protocol.answers.ModelQuestion.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The explorer follows both routers on a real chain. */
@Tag("integration")
class QuestionExplorerTest {
  private static final String MARKUP = "<script>alert(1)</script>";

  /** Stands for bytes that are not UTF-8, which a Java string cannot hold. */
  private static final String INVALID = "@@@@";

  private static final String HOSTILE = MARKUP + "\0\u202e" + INVALID;
  private static final String SHOWN =
      "&lt;script&gt;alert(1)&lt;/script&gt;&lt;U+0000&gt;&lt;U+202E&gt;";
  private static final Address ASKER = TestNetwork.key("asker").address();
  private static final Address RECEIVER = TestNetwork.key("receiver").address();
  private static final Address PROVIDER = TestNetwork.key("provider").address();
  private static final String REVERT = "0x60006000fd";
  private static final String STOP = "0x00";

  @TempDir Path folder;
  private TestNetwork network;
  private AnswerCalls first;
  private AnswerCalls second;

  @BeforeEach
  void start() throws Exception {
    network = new TestNetwork(folder);
    first = AnswerCalls.of(network.contracts).orElseThrow();
    second = AnswerCalls.second(network.contracts).orElseThrow();
    BigInteger funds = TestNetwork.DOLLAR.multiply(BigInteger.TEN);
    network.send(network.contracts.money().faucet(network.id(), ASKER, funds));
    for (AnswerCalls router : List.of(first, second)) {
      TxIntent approval = network.contracts.money().approve(network.id(), router.address(), funds);
      network.anvil.as(ASKER, network.at.token(), approval.data());
    }
    network.anvil.ask("anvil_setCode", RECEIVER.hex(), REVERT);
  }

  @AfterEach
  void stop() {
    network.close();
  }

  @Test
  void earlierQuestionsALaterRouterHostileTextsAndAReorganisationAreShown() throws Exception {
    AnswerCalls.Asked old = ask(first, question(Kind.INTEGER, "How cold is it?", -50, 50), 0);
    deliver(first, new ModelAnswer(old.id(), Status.DECIDED, -7, "", Address.ZERO));
    AnswerCalls.Asked text = ask(second, question(Kind.TEXT, "Name a city.", 0, 64), 0);
    deliver(second, new ModelAnswer(text.id(), Status.CUT, 0, HOSTILE, PROVIDER));
    AnswerCalls.Asked choice =
        ask(second, question(Kind.CHOICE, HOSTILE + "x".repeat(4_000), 0, 0), 2_197);

    try (CoordinatorNode node = coordinator(withoutSecondRouter());
        Http http = new Http(node.httpPort())) {
      assertThat(awaitTotal(http, "decided", 1).path("asked").asInt()).isEqualTo(1);
      assertThat(page(http, old))
          .contains(">-7<", "An integer from -50 to 50", "The oracles; no provider")
          .contains("this router cannot repeat it");
    }

    try (CoordinatorNode node = coordinator(network.at);
        Http http = new Http(node.httpPort())) {
      JsonNode totals = awaitTotal(http, "asked", 3);
      assertThat(totals.path("fees").asString())
          .isEqualTo(old.fee().add(text.fee()).add(choice.fee()).toString());
      assertThat(page(http, text)).contains(">cut<", SHOWN, PROVIDER.hex(), "anyone can repeat");
      assertThat(page(http, choice)).contains(">open<", SHOWN + "\ufffd", "2.197 logits");
      assertThat(page(http, "/explorer/questions")).contains(SHOWN, old.id().hex());
      assertThat(page(http, "/explorer/accounts/" + old.asker())).contains(text.id().hex());
      String transaction = second.delivered(text.id(), 0).orElseThrow().transaction();
      assertThat(page(http, "/explorer/transactions/" + transaction)).contains(text.id().hex());
      assertThat(http.get("/explorer/search?q=" + transaction).status()).isEqualTo(302);

      aReorganisationUndoesEveryStep(http, text, choice);

      network.anvil.pass(second.timeoutS() + 1);
      awaitPage(http, choice, ">expired<");
      send(second, AnswerRouterAbi.refund(choice.id()).data());
      assertThat(awaitTotal(http, "refunded", 1).path("feesRefunded").asString())
          .isEqualTo(choice.fee().toString());
      awaitPage(http, choice, "The fee was refunded.");
      searchInABrowser(node, choice, text);
    }
  }

  private void aReorganisationUndoesEveryStep(
      Http http, AnswerCalls.Asked text, AnswerCalls.Asked choice) throws Exception {
    String snapshot = network.anvil.ask("evm_snapshot").asString();
    deliver(second, new ModelAnswer(choice.id(), Status.DECIDED, 1, "", PROVIDER));
    network.anvil.ask("anvil_setCode", RECEIVER.hex(), STOP);
    send(second, AnswerRouterV2Abi.repeatCallback(text.id()).data());
    AnswerCalls.Asked dropped = ask(first, question(Kind.TEXT, "Dropped?", 0, 8), 0);
    awaitPage(http, text, "repeated with success");
    awaitPage(http, choice, ">decided<");
    awaitPage(http, dropped, ">open<");

    network.anvil.ask("evm_revert", snapshot);
    network.anvil.mine(8);

    awaitPage(http, text, "anyone can repeat");
    awaitPage(http, choice, "Not called yet");
    http.await(
        "/v1/network/questions",
        totals -> totals.text("asked").equals("3") && totals.text("open").equals("1"));
  }

  /** The story also checks that each page fits a desktop's and a phone's screen. */
  private void searchInABrowser(
      CoordinatorNode node, AnswerCalls.Asked choice, AnswerCalls.Asked text) throws Exception {
    Optional<Path> chromium =
        Stream.of("chromium", "chromium-browser", "google-chrome")
            .map(name -> Path.of("/usr/bin", name))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(chromium.isPresent(), "There is no browser. Install the package chromium.");
    Path output = folder.resolve("explorer.out");
    Process browser =
        new ProcessBuilder(
                "node",
                "story/explorer.mjs",
                "http://127.0.0.1:" + node.httpPort(),
                chromium.get().toString(),
                Path.of("target/browser-story").toAbsolutePath().toString(),
                "questions=/explorer/questions",
                "question-choice=" + choice.id(),
                "question-text=" + text.id())
            .directory(Path.of("web").toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(browser.waitFor(5, TimeUnit.MINUTES)).isTrue();
      assertThat(browser.exitValue()).as(Files.readString(output)).isZero();
      assertThat(output).content().contains("/explorer/questions/" + choice.id());
    } finally {
      browser.destroy();
    }
  }

  private CoordinatorNode coordinator(Deployment book) {
    TestConfig config = new TestConfig(network.anvil.url(), folder.resolve("coordinator"));
    return CoordinatorNode.start(config.onSharedServer().build(), book, TestNetwork.COORDINATOR);
  }

  private Deployment withoutSecondRouter() {
    Deployment at = network.at;
    Map<String, Deployment.Contract> contracts = new HashMap<>(at.contracts());
    contracts.remove(AnswerCalls.SECOND_CONTRACT);
    return new Deployment(
        at.chainId(),
        at.deployBlock(),
        at.token(),
        at.tokenName(),
        at.tokenVersion(),
        at.devices(),
        at.committee(),
        at.vault(),
        at.stake(),
        at.market(),
        at.settlement(),
        contracts);
  }

  private static Structs.Question question(Kind kind, String prompt, long min, long max) {
    return new Structs.Question(
        TestNetwork.MODEL,
        prompt,
        kind.code(),
        // The second router refuses a choice with a control byte.
        kind == Kind.CHOICE ? List.of("yes", HOSTILE.replace("\0", "")) : List.of(),
        BigInteger.valueOf(min),
        BigInteger.valueOf(max),
        RECEIVER,
        50_000);
  }

  private AnswerCalls.Asked ask(AnswerCalls router, Structs.Question question, int minLead)
      throws Exception {
    String data =
        router.isSecond()
            ? AnswerRouterV2Abi.askWithLead(question, minLead).data()
            : AnswerRouterAbi.ask(question).data();
    String invalid = data.replace(HexFormat.of().formatHex(INVALID.getBytes(UTF_8)), "ffeda080");
    send(router, invalid);
    LogFilter all = LogFilter.of(List.of(router.address()));
    return router.questionsIn(network.anvil.rpc().logs().all(all, 0)).getLast();
  }

  private void deliver(AnswerCalls router, ModelAnswer answer) throws Exception {
    Bytes32 digest = answer.digest(router.domain());
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i = 0; i < 3; i++) {
      signatures.put(i, TestNetwork.key("oracle " + i).sign(digest));
    }
    QuorumSignatures quorum = QuorumSignatures.pack(network.committee(), signatures);
    send(router, router.deliver(network.id(), answer, quorum).data());
  }

  /** The network's own sender would repeat a transaction that a reorganisation dropped. */
  private void send(AnswerCalls router, String data) {
    network.anvil.as(ASKER, router.address(), data);
  }

  private static JsonNode awaitTotal(Http http, String field, int count) throws Exception {
    return http.await(
        "/v1/network/questions", totals -> totals.json().path(field).asInt(-1) == count);
  }

  private static void awaitPage(Http http, AnswerCalls.Asked asked, String part) throws Exception {
    TestNetwork.await(part, () -> page(http, asked).contains(part));
  }

  private static String page(Http http, AnswerCalls.Asked asked) throws Exception {
    return page(http, "/explorer/questions/" + asked.id());
  }

  private static String page(Http http, String path) throws Exception {
    String page = new String(http.get(path).bytes(), UTF_8);
    assertThat(page).doesNotContain(MARKUP, "\0", "\u202e");
    return page;
  }
}
