package network.assay.coordinator.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.api.NetworkController.HealthView;
import network.assay.coordinator.app.chain.CommitteeViews;
import network.assay.coordinator.app.complaint.ResultChecks;
import network.assay.coordinator.app.flow.PayingChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.flow.UptoWallet;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.pay.Facilitator;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.PaymentFollower;
import network.assay.coordinator.app.pay.PaymentService;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.TransferAuthorization;
import network.assay.coordinator.pay.UptoPayment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** x402's facilitator interface as a gateway sees it, over a token in memory. */
@Tag("integration")
class FacilitatorTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final String HASH = "0x" + "cd".repeat(32);

  private final PayingChain chain = new PayingChain();
  private final HttpClient http = HttpClient.newHttpClient();
  @TempDir private Path folder;
  private Database database;
  private OfferService offers;
  private PaymentService paymentService;
  private ApiApplication.Running api;
  private boolean mining = true;

  /** The newest price, and all ways to pay. */
  private ObjectNode terms = JSON.createObjectNode();

  private JsonNode ways = JSON.createArrayNode();

  @BeforeEach
  void start() throws java.io.IOException {
    database = TestDatabase.empty();
    offers = new OfferService(database, chain, () -> 7L);
    TestParties.offers(chain, offers, 1, 10);
    OrderIntake intake = new OrderIntake(database, chain, offers, () -> 7L, () -> {});
    QuoteService quotes =
        new QuoteService(
            chain,
            offers,
            new QuoteService.Windows(600, 30, 60, 60),
            TestParties.COORDINATOR::sign);
    UnaryOperator<String> sentAs = key -> HASH;
    paymentService =
        new PaymentService(
            database, chain, chain, quotes, Keccak.hashUtf8("secret"), () -> 7L, this::mine);
    PaidRequests paid =
        new PaidRequests(
            paymentService,
            new PaymentFollower(
                database,
                chain,
                chain,
                intake,
                paymentService,
                new ResultChecks(
                    database,
                    new CommitteeViews(chain, Map::of),
                    paymentService::heldSecret,
                    () -> 7L),
                sentAs,
                () -> 7L),
            Optional.empty(),
            new Facilitator(
                database, chain, paymentService, sentAs, () -> 7L, this::mine, Duration.ZERO));
    api =
        ApiApplication.start(
            new ApiApplication.Parts(
                database,
                chain,
                offers,
                intake,
                quotes,
                new ChangeNotifier(database),
                TestObjects.in(folder, database, 1 << 20),
                false,
                () -> new HealthView("UP", Map.of()),
                Optional.of(paid),
                ""),
            "127.0.0.1",
            0);
  }

  @AfterEach
  void stop() {
    api.close();
    http.close();
  }

  /** The chain takes what is owed to it. */
  private void mine() {
    if (!mining) {
      return;
    }
    database.transaction(tx -> {
      for (Outbox.Claimed due : Outbox.claim(tx, "us", Duration.ofMinutes(1), 10)) {
        chain.executed.add(due.entry().key());
        Outbox.done(tx, List.of(new Outbox.Done(due, HASH)), 7);
      }
      return true;
    });
  }

  private record Answer(int status, JsonNode body) {}

  private Answer call(String method, String path, String body) throws Exception {
    HttpResponse<byte[]> response =
        http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port() + path))
                .header("Authorization", "Bearer " + TestParties.CONSUMER.address().hex())
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofByteArray());
    response
        .headers()
        .firstValue("PAYMENT-REQUIRED")
        .ifPresent(price -> {
          ways = JSON.readTree(Base64.getDecoder().decode(price)).path("accepts");
          terms = (ObjectNode) ways.path(0);
        });
    Contract.check(
        method,
        response.uri(),
        body,
        response.statusCode(),
        response.headers().firstValue("content-type").orElse(""),
        response.body());
    return new Answer(response.statusCode(), JSON.readTree(response.body()));
  }

  private Answer embed(String fields) throws Exception {
    return call(
        "POST",
        "/v1/embeddings",
        "{\"model\":\"%s\",%s}".formatted(TestParties.MODEL.hex(), fields));
  }

  @Test
  void embeddingsThatCannotBeServedAreRefusedBeforeThePrice() throws Exception {
    Map<String, String> messages =
        Map.of(
            "\"input\":\"a\",\"dimensions\":128",
            "384 dimensions",
            "\"input\":[[1,2]]",
            "check_embedding_ctx_length",
            "\"input\":\" \"",
            "blank",
            "\"input\":" + JSON.writeValueAsString(Collections.nCopies(1_366, "a")),
            "at most 1365 texts");
    for (Map.Entry<String, String> each : messages.entrySet()) {
      Answer answer = embed(each.getKey());
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.body().at("/error/message").asString()).contains(each.getValue());
    }
    assertThat(embed("\"input\":\"a\",\"dimensions\":384").status()).isEqualTo(402);
  }

  @Test
  void aLongTextIsNotPricedOnAnAgentThatWouldSplitIt() throws Exception {
    Answer answer = embed("\"input\":\"%s\"".formatted("a".repeat(601)));
    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.body().at("/error/message").asString())
        .contains("the most passage length on offer is 600 characters");
    assertThat(embed("\"input\":\"%s\"".formatted("a".repeat(600))).status()).isEqualTo(402);
  }

  @Test
  void anOpenAiRequestWithoutAFreeDeviceIsUnavailable() throws Exception {
    offers.hungUp(TestParties.key(1).address());
    Answer answer = embed("\"input\":\"a\"");
    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.body().at("/error/code").asString()).isEqualTo("NO_OFFER");
  }

  /** A price, as any client gets it. */
  private ObjectNode price(String text) throws Exception {
    String body = "{\"model\":\"%s\",\"input\":\"%s\"}".formatted(TestParties.MODEL.hex(), text);
    assertThat(call("POST", "/v1/embeddings", body).status()).isEqualTo(402);
    return terms.deepCopy();
  }

  private ObjectNode pay(ObjectNode price) {
    return pay(price, chain.deployment().tokenDomain(), TestParties.CONSUMER, 60);
  }

  /** What a gateway sends: the payment, and the price that it asked for. */
  private ObjectNode pay(
      ObjectNode price, Eip712Domain token, Secp256k1.PrivateKey signer, long holdsS) {
    TransferAuthorization transfer =
        new TransferAuthorization(
            TestParties.CONSUMER.address(),
            Address.fromHex(price.path("payTo").asString("")),
            new BigInteger(price.path("amount").asString("")),
            BigInteger.ZERO,
            BigInteger.valueOf(chain.nowS + holdsS),
            Keccak.hashUtf8("nonce"));
    ObjectNode out = JSON.createObjectNode();
    out.put("x402Version", 2);
    ObjectNode payment = out.putObject("paymentPayload");
    payment.put("x402Version", 2);
    payment.set("accepted", price);
    ObjectNode payload = payment.putObject("payload");
    payload.put("signature", transfer.sign(token, signer).hex());
    ObjectNode authorization = payload.putObject("authorization");
    transfer.toText().forEach(authorization::put);
    out.set("paymentRequirements", price);
    return out;
  }

  private Answer settle(ObjectNode payment) throws Exception {
    return call("POST", "/x402/settle", payment.toString());
  }

  /** Both must refuse it by this name, and nothing is sent. */
  private void refused(ObjectNode payment, String reason) throws Exception {
    Answer verified = call("POST", "/x402/verify", payment.toString());
    assertThat(verified.body().path("isValid").asBoolean(true)).isFalse();
    assertThat(verified.body().path("invalidReason").asString("")).isEqualTo(reason);
    Answer settled = settle(payment);
    assertThat(settled.status()).isEqualTo(200);
    assertThat(settled.body().path("success").asBoolean(true)).isFalse();
    assertThat(settled.body().path("errorReason").asString("")).isEqualTo(reason);
    assertThat(chain.executed).isEmpty();
  }

  @Test
  void aGoodPaymentIsMadeOnceHoweverOftenItIsSettled() throws Exception {
    JsonNode supported = call("GET", "/x402/supported", "").body();
    ObjectNode price = price("one");
    assertThat(supported.path("kinds").path(0).path("scheme")).isEqualTo(price.path("scheme"));
    assertThat(supported.path("kinds").path(0).path("network")).isEqualTo(price.path("network"));
    ObjectNode payment = pay(price);
    JsonNode verified = call("POST", "/x402/verify", payment.toString()).body();
    assertThat(verified.path("isValid").asBoolean(false)).as(verified.toString()).isTrue();
    assertThat(chain.executed).as("looked at, not made").isEmpty();

    Answer first = settle(payment);
    assertThat(first.status()).isEqualTo(200);
    assertThat(first.body().path("success").asBoolean(false)).isTrue();
    assertThat(first.body().path("transaction").asString("")).isEqualTo(HASH);
    chain.nowS += 1_000; // long expired, and long made
    assertThat(settle(payment)).isEqualTo(first);
    assertThat(chain.executed).hasSize(1);

    ObjectNode other = pay(price, chain.deployment().tokenDomain(), TestParties.key(9), 60);
    Answer forged = settle(other);
    assertThat(forged.status()).as("another's success is not his").isEqualTo(409);
    assertThat(forged.body().path("reason").asString("")).isEqualTo("OTHER_PAYMENT");
  }

  @Test
  void whatIsNoPaymentOfThisPriceIsRefusedByName() throws Exception {
    ObjectNode price = price("one");
    Eip712Domain token = chain.deployment().tokenDomain();
    refused(pay(price, token, TestParties.key(9), 60), "invalid_exact_evm_payload_signature");
    refused(
        pay(price, token, TestParties.CONSUMER, 0),
        "invalid_exact_evm_payload_authorization_valid_before");
    Eip712Domain elsewhere =
        new Eip712Domain(
            token.name(), token.version(), BigInteger.valueOf(8453), token.verifyingContract());
    refused(pay(price, elsewhere, TestParties.CONSUMER, 60), "invalid_exact_evm_payload_signature");
    refused(pay(price.deepCopy().put("network", "eip155:8453")), "invalid_network");
    String asset = TestParties.address(0xee).hex();
    refused(pay(price.deepCopy().put("asset", asset)), "invalid_payment_requirements");
    // A gateway that sells something dearer is not told that this pays for it.
    ObjectNode cheaper = pay(price);
    cheaper.set("paymentRequirements", price("two"));
    refused(cheaper, "invalid_payment_requirements");

    ObjectNode replayed = pay(price);
    chain.revert = Optional.of("FiatTokenV2: authorization is used or canceled");
    refused(replayed, "invalid_transaction_state");
    chain.revert = Optional.of("ERC20InsufficientBalance()");
    refused(replayed, "insufficient_funds");

    ((ObjectNode) price.path("extra")).put("mac", Bytes32.ZERO.hex());
    Answer foreign = settle(pay(price));
    assertThat(foreign.status()).isEqualTo(400);
    assertThat(foreign.body().path("reason").asString("")).isEqualTo("FOREIGN_PRICE");
  }

  @Test
  void aSettlementWhoseEndIsUnknownIsNamedByItsHash() throws Exception {
    mining = false;
    ObjectNode payment = pay(price("one"));
    Answer pending = settle(payment);
    assertThat(pending.status()).isEqualTo(202);
    assertThat(pending.body().path("transaction").asString("")).isEqualTo(HASH);
    assertThat(settle(payment)).as("again, and not twice").isEqualTo(pending);
    mining = true;
    mine();
    Answer done = settle(payment);
    assertThat(done.status()).isEqualTo(200);
    assertThat(done.body()).isEqualTo(pending.body());
    assertThat(chain.executed).hasSize(1);
  }

  /** Signs the maximum that the newest price names, as a wallet does. */
  private ObjectNode payAtMost(int nonce) {
    JsonNode price = ways.path(1);
    assertThat(price.path("scheme").asString("")).isEqualTo(UptoPayment.SCHEME);
    ObjectNode out = JSON.createObjectNode().put("x402Version", 2);
    out.set(
        "paymentPayload",
        UptoWallet.sign(price, TestParties.CONSUMER, BigInteger.valueOf(nonce), chain.nowS + 60));
    return out;
  }

  /** As a paid request does. */
  private BigInteger take(ObjectNode payment, String text) {
    byte[] header = JSON.writeValueAsBytes(payment.path("paymentPayload"));
    PaymentPayload paid = PaymentPayload.decode(Base64.getEncoder().encodeToString(header));
    Work work = Work.embeddings(TestParties.MODEL.hex(), List.of(text));
    Bytes32 order = paymentService.take(paid, work, "somebody").orderHash();
    assertThat(paymentService.take(paid, work, "somebody").orderHash())
        .as("the same again")
        .isEqualTo(order);
    return database
        .transaction(tx -> Outbox.find(tx, "pay/" + order.hex()))
        .flatMap(sent -> UptoPayment.moved(sent.call().data()))
        .orElseThrow();
  }

  @Test
  void ofAMaximumMovesWhatTheDeviceAsksThatIsFreeByThen() throws Exception {
    price("one");
    assertThat(ways.size()).as("no maximum without x402's proxy").isEqualTo(1);
    chain.contracts.addAll(List.of(UptoPayment.PROXY, UptoPayment.PERMIT2));
    price("one");
    assertThat(ways.path(1).path("amount").asString("")).isEqualTo("20");
    assertThat(take(payAtMost(1), "one")).isEqualTo(10);
    price("two");
    ObjectNode dearer = payAtMost(2);
    offers.hungUp(TestParties.key(1).address());
    TestParties.offers(chain, offers, 2, 21);
    assertThatThrownBy(() -> take(dearer, "two"))
        .isInstanceOfSatisfying(
            RefusedException.class, r -> assertThat(r.reason()).isEqualTo("NO_OFFER"));
    TestParties.offers(chain, offers, 3, 19);
    assertThat(take(dearer, "two")).isEqualTo(19);
    assertThat(chain.executed).hasSize(2);
  }

  @Test
  void aGatewaySettlesAllOfAMaximumOnce() throws Exception {
    chain.contracts.addAll(List.of(UptoPayment.PROXY, UptoPayment.PERMIT2));
    price("one");
    ObjectNode payment = payAtMost(1);
    JsonNode kinds = call("GET", "/x402/supported", "").body().path("kinds");
    assertThat(kinds.path(1).path("scheme").asString("")).isEqualTo(UptoPayment.SCHEME);
    Answer first = settle(payment);
    assertThat(first.body().path("success").asBoolean(false)).isTrue();
    assertThat(first.body().path("amount").asString("")).isEqualTo("20");
    assertThat(settle(payment)).isEqualTo(first);
    assertThat(chain.executed).hasSize(1);
    assertThat(settle(payAtMost(2)).status()).as("another one for the order").isEqualTo(409);

    price("two");
    ObjectNode refused = payAtMost(3);
    chain.revert = Optional.of("TRANSFER_FROM_FAILED");
    assertThat(settle(refused).body().path("errorReason").asString(""))
        .isEqualTo("insufficient_funds");
    chain.balances.put(TestParties.CONSUMER.address(), BigInteger.valueOf(100));
    assertThat(settle(refused).body().path("errorReason").asString(""))
        .isEqualTo("permit2_allowance_required");
    chain.contracts.clear();
    assertThat(settle(refused).body().path("errorReason").asString(""))
        .isEqualTo("unsupported_scheme");
    assertThat(chain.executed).hasSize(1);
  }
}
