package network.assay.oracle.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentStep.Argument;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.Audit;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.ReducedSetups;
import network.assay.oracle.tools.InferenceVerdict.ChainFacts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class InferenceVerdictTest {
  private static final Secp256k1.PrivateKey SIGNER = key("signer");
  private static final Secp256k1.PrivateKey DEVICE = key("device");
  private static final Secp256k1.PrivateKey ORACLE = key("oracle");
  private static final Address MARKET = key("market").address();
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, MARKET);
  private static final InferenceReceipt PENDING = receipt(0);

  private final StringWriter out = new StringWriter();
  private final Path folder;

  InferenceVerdictTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  private static InferenceReceipt receipt(int flags) {
    BigInteger ten = BigInteger.TEN;
    var payload = new Payload(Bytes32.ZERO, "{}".getBytes(UTF_8));
    byte[] output = "yes".getBytes(UTF_8);
    var session =
        new InferenceSession(
            Address.ZERO,
            SIGNER.address(),
            DEVICE.address(),
            Bytes32.ZERO,
            1_000_000,
            2_000_000,
            ten,
            1,
            9,
            0);
    var request = new InferenceRequest(session.digest(DOMAIN), payload.hash(), ten, flags, 1);
    var response =
        new InferenceResponse(
            request.digest(DOMAIN),
            request.session(),
            payload.commit(output),
            Bytes32.ZERO,
            4,
            3,
            ten,
            BigInteger.ZERO);
    return InferenceReceipt.delivered(
            DOMAIN,
            session,
            new SignedMessage<>(request, request.sign(DOMAIN, SIGNER)),
            new SignedMessage<>(response, response.sign(DOMAIN, DEVICE)),
            Optional.empty())
        .withContent(new InferenceReceipt.Content(payload, output));
  }

  private static InferenceReceipt passedBy(Secp256k1.PrivateKey oracle) {
    var result = new AuditResult(PENDING.id(), Bytes32.ZERO, AuditResult.PASSED);
    var signed = new SignedMessage<>(result, result.sign(DOMAIN, oracle));
    return PENDING.withAudit(new Audit(AuditState.PASSED, List.of(signed)));
  }

  static Deployment book(Address... newestFirst) {
    Address none = Address.ZERO;
    var keys = new Argument("keys", List.of(ORACLE.address()).toString(), "", "");
    Map<String, Deployment.Contract> contracts = new HashMap<>();
    contracts.put(
        "OracleCommittee",
        new Deployment.Contract(none, Bytes32.ZERO, Bytes32.ZERO, "", List.of(keys)));
    for (int age = 0; age < newestFirst.length; age++) {
      contracts.put(
          Deployment.PREVIOUS.repeat(age) + InferenceCalls.CONTRACT,
          new Deployment.Contract(newestFirst[age], Bytes32.ZERO, Bytes32.ZERO, "", List.of()));
    }
    return new Deployment(1, 1, none, "Dollar", "1", none, none, none, none, none, none, contracts);
  }

  private int verify(byte[] receipt, Address market) throws IOException {
    Path file = Files.write(folder.resolve("receipt.json"), receipt);
    Path book = Files.write(folder.resolve("book.json"), book(market).toJson());
    out.getBuffer().setLength(0);
    var writer = new PrintWriter(out, true);
    return OracleToolsCommand.execute(
        writer, writer, "verify", file.toString(), "--deployment", book.toString());
  }

  private static Map<String, Object> onChain(
      InferenceReceipt receipt, boolean opened, boolean failed) {
    var facts =
        new ChainFacts(
            opened, List.of(ORACLE.address()), failed ? AuditFailure.SAMPLED : 0, Optional.empty());
    return InferenceVerdict.of(receipt, Optional.of(book(MARKET)), Optional.of(_ -> facts))
        .toJson();
  }

  @Test
  void offlineOnlyAnOracleOfTheAddressBookProvesAnAudit() throws IOException {
    assertThat(verify(passedBy(ORACLE).toJson(), MARKET)).isZero();
    assertThat(out.toString()).contains("AUDITED: it passed", "for $0.00001\n", "ACCEPTED");
    assertThat(verify(passedBy(DEVICE).toJson(), MARKET)).isEqualTo(2);
    assertThat(out.toString()).contains("AUDIT NOT CONFIRMED", "--rpc");
    assertThat(verify(PENDING.toJson(), MARKET)).isEqualTo(2);
    assertThat(out.toString()).contains("NOT AUDITED YET");
    assertThat(verify(passedBy(ORACLE).toJson(), Address.ZERO)).isEqualTo(1);
    assertThat(out.toString()).contains("REJECTED: network");
  }

  @Test
  void aRequestThatIsDatedLongBeforeItsSessionIsUndecided() {
    assertThat(ChainFacts.isTimely(PENDING, 86_400)).isTrue();
    InferenceSession was = PENDING.session();
    var later =
        new InferenceSession(
            was.consumer(),
            was.signer(),
            was.device(),
            was.model(),
            1,
            1,
            was.budget(),
            1,
            3 * 86_400,
            0);
    var backdated =
        InferenceReceipt.delivered(
            DOMAIN, later, PENDING.request(), PENDING.response(), Optional.empty());
    assertThat(ChainFacts.isTimely(backdated, 86_400)).isFalse();

    var facts = new ChainFacts(true, List.of(), 0, Optional.empty(), false, false);
    assertThat(
            InferenceVerdict.of(PENDING, Optional.of(book(MARKET)), Optional.of(_ -> facts))
                .exitCode())
        .isEqualTo(2);
  }

  @Test
  void aReceiptOfAReplacedMarketIsLookedUpInThatMarket() throws IOException {
    Path file = Files.write(folder.resolve("receipt.json"), PENDING.toJson());
    Path book = Files.write(folder.resolve("book.json"), book(DEVICE.address(), MARKET).toJson());
    List<String> called = new CopyOnWriteArrayList<>();
    HttpServer chain =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    chain.createContext("/", exchange -> answerAsAnEmptyChain(exchange, called));
    chain.start();
    try {
      var writer = new PrintWriter(out, true);
      String rpc = "--rpc=http://localhost:" + chain.getAddress().getPort();
      assertThat(
              OracleToolsCommand.execute(
                  writer, writer, "verify", file.toString(), "--deployment=" + book, rpc))
          .isOne();
    } finally {
      chain.stop(0);
    }

    assertThat(out.toString()).contains("REJECTED: session");
    assertThat(called).containsExactly(MARKET.hex());
  }

  private static void answerAsAnEmptyChain(HttpExchange exchange, List<String> called)
      throws IOException {
    try (exchange) {
      JsonNode request = JsonMapper.shared().readTree(exchange.getRequestBody());
      Optional<String> contract = request.at("/params/0/to").stringValueOpt();
      contract.ifPresent(called::add);
      ObjectNode reply = JsonMapper.shared().createObjectNode().put("jsonrpc", "2.0");
      reply.set("id", request.path("id"));
      reply.put("result", contract.isPresent() ? "0x" + "00".repeat(5 * 32) : "0x1");
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(JsonMapper.shared().writeValueAsBytes(reply));
    }
  }

  private static Map<String, Object> offline(InferenceReceipt receipt, Optional<Deployment> book) {
    return InferenceVerdict.of(receipt, book, Optional.empty()).toJson();
  }

  @Test
  void offlineAnUnauditedReceiptIsNeitherAProblemNorAccepted() throws IOException {
    for (var state : List.of(AuditState.PENDING, AuditState.NOT_SAMPLED, AuditState.UNCLAIMED)) {
      InferenceReceipt receipt = PENDING.withAudit(new Audit(state, List.of()));

      assertThat(verify(receipt.toJson(), MARKET)).isEqualTo(2);
      assertThat(out.toString())
          .contains("SIGNED, NOT AUDITED: ", "--rpc")
          .doesNotContain("UNDECIDED", "FAIL", "ACCEPTED");
      assertThat(offline(receipt, Optional.of(book(MARKET))))
          .containsEntry("signedNotAudited", true)
          .containsEntry("accepted", false)
          .containsEntry("audited", false)
          .containsKey("undecided");
    }
  }

  @Test
  void anUnconfirmedAuditOrNetworkStaysUndecided() throws IOException {
    InferenceReceipt failed = PENDING.withAudit(new Audit(AuditState.FAILED, List.of()));
    for (InferenceReceipt receipt : List.of(passedBy(DEVICE), failed)) {
      assertThat(verify(receipt.toJson(), MARKET)).isEqualTo(2);
      assertThat(out.toString()).contains("UNDECIDED").doesNotContain("NOT AUDITED");
    }
    assertThat(offline(PENDING, Optional.empty()))
        .containsKey("undecided")
        .doesNotContainKey("signedNotAudited");
  }

  @Test
  void anEditedReceiptIsRefused() throws IOException {
    assertThat(verify(PENDING.toTree().put("output", "bm8=").toString().getBytes(UTF_8), MARKET))
        .isEqualTo(1);
    assertThat(out.toString()).contains("not the one that the device signed");
    assertThat(verify(PENDING.toTree().put("cost", "1").toString().getBytes(UTF_8), MARKET))
        .isEqualTo(3);
    assertThat(out.toString()).contains("/cost");
  }

  @Test
  void theChainDecidesOnSessionCommitteeAndFailure() {
    assertThat(onChain(PENDING, true, false))
        .containsEntry("accepted", true)
        .containsEntry("audited", false);
    assertThat(onChain(passedBy(ORACLE), true, false)).containsEntry("auditResult", "passed");
    assertThat(onChain(PENDING, false, false)).containsEntry("failed", "session");
    assertThat(onChain(passedBy(DEVICE), true, false))
        .containsEntry("failed", "oracles")
        .containsEntry("audited", false);
    assertThat(onChain(passedBy(ORACLE), true, true))
        .containsEntry("accepted", false)
        .containsEntry("auditResult", "failed");
    assertThat(onChain(PENDING.withAudit(new Audit(AuditState.FAILED, List.of())), true, false))
        .containsEntry("failed", "audit")
        .containsEntry("audited", false);
  }

  private static InferenceReceipt measured(
      int outcome, long thousandths, Secp256k1.PrivateKey measurer) {
    var result = new AuditResult(PENDING.id(), Bytes32.ZERO, outcome);
    var ratio = new AuditRatio(PENDING.id(), Bytes32.ZERO, thousandths, 80);
    return PENDING.withAudit(
        new Audit(
            outcome == AuditResult.PASSED ? AuditState.PASSED : AuditState.FAILED,
            List.of(new SignedMessage<>(result, result.sign(DOMAIN, ORACLE))),
            List.of(new SignedMessage<>(ratio, ratio.sign(DOMAIN, measurer)))));
  }

  private static String withLimits(InferenceReceipt receipt, int failure) {
    var model =
        new Manifest(
            "model",
            ModelKind.CHECKPOINT.id(),
            "bf16",
            4_096,
            new Manifest.Source("", "", List.of()),
            Map.of(),
            Map.of(),
            new RatioLimits(0.1, 1.6, 5.5, true).toBands(),
            Map.of(ReducedSetups.ENTRY, "FP8 weights"));
    var facts = new ChainFacts(true, List.of(ORACLE.address()), failure, Optional.of(model));
    return InferenceVerdict.of(receipt, Optional.of(book(MARKET)), Optional.of(_ -> facts))
        .toJson()
        .toString();
  }

  @Test
  void aRatioRulesSomethingOutOnlyWithTheModelsLimitsAndWithoutAFailure() throws IOException {
    InferenceReceipt receipt = measured(AuditResult.PASSED, 1_040, ORACLE);

    assertThat(verify(receipt.toJson(), MARKET)).isZero();
    assertThat(out.toString()).contains("Over 80 tokens", "1.04 times").doesNotContain("bits");
    assertThat(withLimits(receipt, 0))
        .contains(
            "limit=1.6",
            "rulesOut=weights reduced to 4 bits, and the measured set-ups (FP8 weights)");
    assertThat(withLimits(receipt, AuditFailure.SAMPLED)).doesNotContain("rulesOut");
  }

  @Test
  void aRefundForALessPreciseAnswerIsNamedSo() {
    assertThat(withLimits(measured(AuditResult.FAILED, 3_000, ORACLE), AuditFailure.UNJUDGED))
        .contains("The response was less precise")
        .doesNotContain("wrong", "no clear result");
  }

  @Test
  void aRatioThatNoAuditorSignedIsRefused() throws IOException {
    assertThat(verify(measured(AuditResult.PASSED, 1_040, DEVICE).toJson(), MARKET)).isEqualTo(1);
    assertThat(out.toString()).contains("A ratio is not signed").doesNotContain("1.04");

    ObjectNode edited = measured(AuditResult.PASSED, 3_000, ORACLE).toTree();
    edited.withObject("audit").put("ratio", "1.000");
    assertThat(verify(edited.toString().getBytes(UTF_8), MARKET)).isEqualTo(3);
    assertThat(out.toString()).contains("/audit/ratio");
  }

  @Test
  void aCheckpointsTierIsNotWhereRelease040RejectsIt() {
    ObjectNode tree =
        receipt(new InferenceRules(InferenceRules.RATIOS, InferenceTier.REDUCED).flags()).toTree();

    assertThat(tree.has("tier")).isFalse();
    assertThat(tree.at("/audit/tier").asString()).isEqualTo("reduced");
    assertThat(InferenceReceipt.parse(tree).tier()).isEqualTo(InferenceTier.REDUCED);
    assertThat(receipt(InferenceRules.FULL.flags()).toTree().path("tier").asString())
        .isEqualTo("full");
  }

  @Test
  void failuresOfMoreThanFOraclesRejectAReceiptWithoutARefund() {
    var result = new AuditResult(PENDING.id(), Bytes32.ZERO, AuditResult.FAILED);
    var first = new SignedMessage<>(result, result.sign(DOMAIN, ORACLE));
    var second = new SignedMessage<>(result, result.sign(DOMAIN, SIGNER));

    assertThat(beforeFourOracles(List.of(first, first)))
        .containsEntry("auditResult", "inconclusive");
    assertThat(beforeFourOracles(List.of(first, second)))
        .containsEntry("auditResult", "failed")
        .containsEntry("accepted", false);
  }

  private static Map<String, Object> beforeFourOracles(List<SignedMessage<AuditResult>> results) {
    List<Address> oracles = List.of(ORACLE.address(), SIGNER.address(), DEVICE.address(), MARKET);
    var facts = new ChainFacts(true, oracles, 0, Optional.empty());
    return InferenceVerdict.of(
            PENDING.withAudit(new Audit(AuditState.INCONCLUSIVE, results)),
            Optional.of(book(MARKET)),
            Optional.of(_ -> facts))
        .toJson();
  }
}
