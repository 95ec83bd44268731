package network.assay.coordinator.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.coordinator.app.inference.InferenceRig.TIMEOUT;
import static network.assay.coordinator.app.inference.InferenceRig.WALLET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.inference.FakeDevice.Behaviour;
import network.assay.coordinator.app.inference.InferenceRig.Reply;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.TransferAuthorization;
import network.assay.coordinator.pay.X402;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** An x402 client on a workload's OpenAI route. */
@Tag("integration")
class PurchasesTest extends X402Test {
  private void assertRefundedExcept(Bytes32 session, long cost) {
    rig.awaitTransactions(session, "transfer", "open", "end");
    rig.module.keeper().advance(session).join();
    rig.market.charge(session, BigInteger.valueOf(cost));
    rig.market.time.addAndGet(ModelledMarket.NOTICE_S + 1);
    rig.awaitTransactions(session, "transfer", "open", "end", "close");
    assertThat(rig.market.tokenBalance(wallet.address()))
        .isEqualTo(WALLET.subtract(BigInteger.valueOf(cost)));
  }

  @Test
  void theMaximumIsPaidAndTheUnusedRestIsRefunded() {
    JsonNode quote = quote(WHOLE);
    assertThat(quote.path("amount").asString())
        .as("2 input and 100 output tokens")
        .isEqualTo("202");

    Reply reply = pay(WHOLE, sign(quote, wallet, 1));
    assertThat(reply.json().path("text").asString()).as(reply.raw().body()).isEqualTo("one two");
    assertThat(decode(reply.header(X402.RESPONSE)).path("transaction").asString()).startsWith("0x");
    JsonNode assay = reply.json().path("assay");
    assertThat(assay.path("cost").asString()).isEqualTo("6");
    assertThat(assay.path("audit").asString()).isEqualTo("pending");
    Reply receipt = rig.send(HttpRequest.newBuilder(URI.create(assay.path("receipt").asString())));
    assertThat(receipt.json().path("id")).isEqualTo(assay.path("id"));
    assertRefundedExcept(session(quote), 6);
  }

  @Test
  void theSamePaymentIsChargedOnceAndAlwaysGetsTheSameAnswer() throws Exception {
    JsonNode quote = quote(WHOLE);
    String payment = sign(quote, wallet, 1);
    Set<String> answers = ConcurrentHashMap.newKeySet();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, 6)
          .forEach(_ -> clients.execute(() -> answers.add(pay(WHOLE, payment).raw().body())));
    }
    pay(WHOLE, sign(quote, wallet, 2)).assertError(409, "OTHER_PAYMENT");
    assertRefundedExcept(session(quote), 6);
    rig.clockMs.addAndGet(600_000);
    answers.add(pay(WHOLE, payment).raw().body());

    assertThat(answers).singleElement().asString().contains("one two");
    assertThat(device.stored).hasSize(1);
  }

  @Test
  void aStreamHasOneEventForEachTokenAndEndsWithTheReceipt() {
    Reply reply = pay(STREAMED, sign(quote(STREAMED), wallet, 1));

    assertThat(reply.events())
        .extracting(event -> event.path("text").asString())
        .containsExactly("one ", "two", "");
    assertThat(reply.events().getLast().at("/assay/cost").asString()).isEqualTo("6");
    assertThat(reply.events().getLast().at("/usage/cost").decimalValue())
        .isEqualByComparingTo("0.000006");
    assertThat(reply.fields("data")).endsWith("[DONE]");
  }

  @Test
  void usageHasTheCostInDollarsAndNoCachedTokensAtTheFullPrice() {
    JsonNode usage = pay(WHOLE, sign(quote(WHOLE), wallet, 1)).json().path("usage");
    assertThat(usage.path("cost").decimalValue()).isEqualByComparingTo("0.000006");
    assertThat(usage.at("/prompt_tokens_details/cached_tokens").asInt(-1)).isZero();
  }

  @Test
  void aModelIsSoldUnderAnySpellingOfItsName() {
    byte[] body = new String(WHOLE, UTF_8).replace("acme/echo", "ACME/Echo").getBytes(UTF_8);
    JsonNode quote = quote(body);

    assertThat(terms(quote).model()).isEqualTo(EchoWorkload.MODEL.id());
    assertThat(pay(body, sign(quote, wallet, 1)).json().path("text").asString())
        .isEqualTo("one two");
  }

  @Test
  void theProxysRoutesNameThoseThatCanBeBought() {
    for (String path : List.of("/v1/responses", "/v1/messages")) {
      Reply reply = rig.post(path, Map.of("model", EchoWorkload.NAME));
      reply.assertError(404, "NO_SUCH_PAGE");
      assertThat(reply.error().path("message").asString())
          .contains("assay proxy", EchoWorkload.ROUTE);
      assertThat(reply.json().path("reason").asString()).isEqualTo("NO_SUCH_PAGE");
    }
  }

  @Test
  void aRequestedAuditIsPricedAndSigned() {
    JsonNode quote = quote(WHOLE, "Assay-Audit", "always");
    assertThat(quote.path("amount").asString()).isEqualTo("1010");
    String payment = sign(quote, wallet, 1);
    pay(WHOLE, payment).assertError(400, "OTHER_REQUEST");

    Reply reply = rig.send(request(WHOLE, X402.SIGNATURE, payment, "Assay-Audit", "always"));
    assertThat(reply.json().at("/assay/cost").asString()).isEqualTo("30");
  }

  @Test
  void whatCanBeRefusedIsRefusedBeforeThePrice() {
    Reply empty = rig.send(request(EchoWorkload.body("", false)));
    empty.assertError(400, "INVALID_REQUEST");
    assertThat(empty.error().path("param").asString()).isEqualTo("text");
    rig.send(request(WHOLE, "Assay-Audit", "maybe")).assertError(400, "INVALID_REQUEST");
    rig.send(request("{".getBytes(UTF_8))).assertError(400, "MALFORMED_JSON");

    rig.disconnectAll();
    Reply away = rig.send(request(WHOLE));
    away.assertError(503, "DEVICE_UNAVAILABLE");
    assertThat(away.header("Retry-After")).isEqualTo("2");
  }

  @Test
  void aFullDeviceQueuesRequestsAndAFullQueueIsBusyBeforeThePrice() throws Exception {
    device.behaviour = Behaviour.ENDLESS;
    HttpRequest endless =
        request(STREAMED, X402.SIGNATURE, sign(quote(STREAMED), wallet, 1)).build();
    CompletableFuture<Reply> queued;
    try (Stream<String> _ = rig.http.send(endless, HttpResponse.BodyHandlers.ofLines()).body()) {
      queued = CompletableFuture.supplyAsync(() -> pay(WHOLE, sign(quote(WHOLE), wallet, 2)));
      await("the queue").atMost(TIMEOUT).until(() -> rig.module.offers().router().waiting() == 1);
      Reply busy = rig.send(request(WHOLE));
      busy.assertError(503, "BUSY");
      assertThat(busy.header("Retry-After")).isEqualTo("2");
      device.behaviour = Behaviour.HONEST;
    }
    assertThat(queued.join().json().path("text").asString()).isEqualTo("one two");
  }

  @Test
  void aDepositOutlastsTheOutageOfTheOnlyDevice() {
    String payment = sign(quote(WHOLE, "Assay-Deposit", "5000"), wallet, 1);
    String key =
        rig.send(request(WHOLE, "Assay-Deposit", "5000", X402.SIGNATURE, payment))
            .header("Assay-Api-Key");
    HttpRequest.Builder next = request(WHOLE).setHeader("Authorization", "Bearer " + key);

    device.behaviour = Behaviour.UNAVAILABLE;
    rig.send(next).assertError(503, "DEVICE_UNAVAILABLE");
    device.behaviour = Behaviour.HONEST;
    assertThat(rig.send(next).status()).isEqualTo(200);

    device.behaviour = Behaviour.UNAVAILABLE;
    FakeDevice _ = rig.device(false);
    Reply ended = rig.send(next);
    ended.assertError(402, "PAYMENT_REQUIRED");
    assertThat(ended.raw().body()).contains("This API key is closed");
  }

  @Test
  void aDepositPaysForLaterRequestsWithoutTransactions() {
    JsonNode quote = quote(WHOLE, "Assay-Deposit", "5000");
    assertThat(quote.path("amount").asString()).isEqualTo("5000");
    assertThat(quote.at("/extra/paymentFlow").asString()).isEqualTo("upfront");
    String key =
        "Bearer "
            + rig.send(
                    request(WHOLE, "Assay-Deposit", "5000", X402.SIGNATURE, sign(quote, wallet, 1)))
                .header("Assay-Api-Key");
    for (int i = 0; i < 3; i++) {
      assertThat(
              rig.send(request(WHOLE).setHeader("Authorization", key))
                  .json()
                  .at("/assay/cost")
                  .asString())
          .isEqualTo("6");
    }
    assertThat(device.stored).hasSize(4);
    rig.awaitTransactions(session(quote), "transfer", "open");
    rig.send(
            request(WHOLE)
                .setHeader("Authorization", "Bearer assay-" + session(quote) + "-" + Bytes32.ZERO))
        .assertError(401, "WRONG_API_KEY");
    assertThat(
            rig.send(
                    rig.to("/v1/inference/keys/close")
                        .header("Authorization", key)
                        .POST(HttpRequest.BodyPublishers.noBody()))
                .json()
                .path("spent")
                .asString())
        .isEqualTo("24");
    assertRefundedExcept(session(quote), 24);
    rig.send(request(WHOLE).setHeader("Authorization", key)).assertError(402, "PAYMENT_REQUIRED");
  }

  @Test
  void receiptsAreFetchedInBatchesAndExpireOnlyWhenFinal() {
    JsonNode quote = quote(WHOLE);
    List<String> id = List.of(pay(WHOLE, sign(quote, wallet, 1)).json().at("/assay/id").asString());
    Supplier<JsonNode> decided =
        () ->
            rig.post("/v1/inference/receipts", Map.of("decided", id, "any", List.of()))
                .json()
                .path("receipts");
    assertRefundedExcept(session(quote), 6);
    rig.module.keeper().advance(session(quote)).join();
    rig.module.receipts().prune(0);
    assertThat(decided.get()).isEmpty();
    assertThat(
            rig.post("/v1/inference/receipts", Map.of("any", id, "decided", List.of()))
                .json()
                .path("receipts"))
        .hasSize(1);
    rig.module.sweepReceipts();
    rig.module.receipts().prune(86_400);
    assertThat(decided.get()).hasSize(1);
    rig.module.receipts().prune(0);
    assertThat(decided.get()).isEmpty();
    rig.get("/v1/inference/sessions/" + session(quote)).assertError(404, "SESSION_UNKNOWN");
  }

  @Test
  void aPaidRequestWaitsForABusyDevice() {
    String payment = sign(quote(WHOLE), wallet, 1);
    device.behaviour = Behaviour.BUSY_ONCE;
    assertThat(pay(WHOLE, payment).json().path("text").asString()).isEqualTo("one two");
  }

  @Test
  void aWrongPaymentIsNeverSent() {
    JsonNode quote = quote(WHOLE);
    pay(STREAMED, sign(quote, wallet, 1)).assertError(400, "OTHER_REQUEST");
    assertUnpaid(sign(quote, rig.newKey(), 1), "payer_mismatch");
    assertUnpaid(
        sign(((ObjectNode) quote.deepCopy()).put("amount", "1"), wallet, 1),
        "invalid_payment_requirements");
    rig.market.balances.remove(wallet.address());
    assertUnpaid(sign(quote, wallet, 1), "insufficient_funds");
    rig.market.time.addAndGet(240);
    assertUnpaid(sign(quote, wallet, 1), "invalid_payment_requirements");
    assertThat(rig.market.transactions(session(quote))).isEmpty();
  }

  private void assertUnpaid(String payment, String reason) {
    Reply reply = pay(WHOLE, payment);
    reply.assertError(402, "PAYMENT_REQUIRED");
    assertThat(decode(reply.header(X402.RESPONSE)).path("errorReason").asString())
        .isEqualTo(reason);
  }

  @Test
  void aPaidRequestThatFailsIsRefundedAndNotRetriedByClients() {
    JsonNode quote = quote(WHOLE);
    device.behaviour = Behaviour.DIES_MID_STREAM;

    Reply reply = pay(WHOLE, sign(quote, wallet, 1));
    reply.assertError(503, "DEVICE_UNAVAILABLE");
    assertThat(reply.header("X-Should-Retry")).isEqualTo("false");
    assertThat(decode(reply.header(X402.RESPONSE)).path("success").asBoolean()).isTrue();
    assertRefundedExcept(session(quote), 0);
  }

  @Test
  void aDeviceThatFailedIsQuotedOnlyIfNoOtherIsFree() {
    FakeDevice other = rig.device(false);
    JsonNode quote = quote(WHOLE);
    assertThat(quote.path("amount").asString()).as("this market takes no spare").isEqualTo("202");
    device.behaviour = Behaviour.ASKS_FOR_PAYMENT;
    other.behaviour = Behaviour.ASKS_FOR_PAYMENT;
    pay(WHOLE, sign(quote, wallet, 1)).assertError(502, "DEVICE_ERROR");

    assertThat(terms(quote(WHOLE)).device()).isNotEqualTo(terms(quote).device());
  }

  @Test
  void aStreamThatFailsItsChecksEndsWithAnErrorInsteadOfDone() {
    String payment = sign(quote(STREAMED), wallet, 1);
    device.behaviour = Behaviour.STREAMS_OTHER_TEXT;

    Reply reply = pay(STREAMED, payment);
    reply.assertError(200, "INVALID_RESPONSE");
    assertThat(reply.fields("data")).doesNotContain("[DONE]");
  }

  @Test
  void aPauseRefusesQuotesPaymentsAndSessionsWithItsEndAndTakesNoMoney() {
    String payment = sign(quote(WHOLE), wallet, 1);
    var buyer =
        rig.new Buyer(device, FakeDevice.PRICES, BigInteger.valueOf(1_000), PaymentMethods.EIP3009);
    rig.market.pauseSessions();
    String end = "paused until " + Instant.ofEpochSecond(rig.market.nowS() + 7 * 86_400);

    List<Reply> replies =
        List.of(pay(WHOLE, payment), rig.send(request(WHOLE)), buyer.open(buyer.signer));
    rig.market.resumeSessions(); // The other tests share this market.

    for (Reply reply : replies) {
      reply.assertError(409, "SESSION_REFUSED");
      assertThat(reply.error().path("message").asString()).contains(end);
    }
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
  }

  @Test
  void aDepositWhoseSessionCannotOpenIsReturned() {
    JsonNode quote = quote(WHOLE);
    rig.market.suspend(device.key.address());

    pay(WHOLE, sign(quote, wallet, 1)).assertError(409, "SESSION_REFUSED");
    rig.market.time.addAndGet(240);
    rig.awaitTransactions(session(quote), "transfer", "refund");
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
  }

  @Test
  void modelsAreListedWithPricesAndFoundByHubIdOrId() {
    JsonNode entry = rig.get("/v1/models").json().at("/data/0");
    assertThat(entry.path("id").asString()).isEqualTo(EchoWorkload.NAME);
    assertThat(entry.path("outputPrice").asString()).isEqualTo("2000000");
    assertThat(entry.path("contextTokens").asInt()).isEqualTo(128);
    for (String id : List.of("acme/echo-1", "acme%2Fecho-1", EchoWorkload.MODEL.id().hex())) {
      assertThat(rig.send(rig.to("/v1/models/" + id)).json()).isEqualTo(entry);
    }
    assertThat(
            rig.send(rig.to("/v1/models/sentence-transformers/all-MiniLM-L6-v2"))
                .json()
                .path("id")
                .asString())
        .isEqualTo("all-MiniLM-L6-v2");
    rig.get("/v1/models/nothing").assertError(404, "UNKNOWN_MODEL");
  }

  private HttpRequest.Builder keyless(String... headers) {
    return request(WHOLE, headers).setHeader("Authorization", "Bearer sk-unused");
  }

  private JsonNode keylessQuote() {
    return decode(rig.send(keyless()).header(X402.REQUIRED)).at("/accepts/0");
  }

  private static Bytes32 sessionOf(JsonNode quote, Address payer) {
    return new PurchaseQuotes.Quote(terms(quote), BigInteger.ZERO, 0)
        .paidBy(payer)
        .session()
        .digest(ModelledMarket.DOMAIN);
  }

  @Test
  void withoutAnApiKeyTheWalletThatSignedPaysOnceAndGetsTheRefund() {
    JsonNode quote = keylessQuote();
    String payment = sign(quote, wallet, 1);
    for (int i = 0; i < 2; i++) {
      Reply reply = rig.send(keyless(X402.SIGNATURE, payment));
      assertThat(reply.json().path("text").asString()).as(reply.raw().body()).isEqualTo("one two");
    }
    Bytes32 session = sessionOf(quote, wallet.address());
    rig.awaitTransactions(session, "transfer", "forward", "open", "end");
    rig.module.keeper().advance(session).join();
    rig.market.charge(session, BigInteger.valueOf(6));
    rig.market.time.addAndGet(ModelledMarket.NOTICE_S + 1);
    rig.awaitTransactions(session, "transfer", "forward", "open", "end", "close");
    assertThat(rig.market.tokenBalance(wallet.address()))
        .isEqualTo(WALLET.subtract(BigInteger.valueOf(6)));
    assertThat(rig.market.tokenBalance(Requirements.read(quote).payTo())).isZero();
  }

  @Test
  void aForwardedPaymentWhoseSessionCannotOpenReturnsToTheWalletThatSigned() {
    JsonNode quote = keylessQuote();
    rig.market.suspend(device.key.address());
    rig.send(keyless(X402.SIGNATURE, sign(quote, wallet, 1))).assertError(409, "SESSION_REFUSED");

    rig.market.time.addAndGet(240);
    rig.awaitTransactions(sessionOf(quote, wallet.address()), "transfer", "forward", "refund");
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
  }

  @Test
  void aPriceForAnyWalletCannotBePaidToAnotherAddressOrForLess() {
    JsonNode quote = keylessQuote();
    ObjectNode elsewhere =
        ((ObjectNode) quote.deepCopy())
            .put("payTo", Requirements.read(keylessQuote()).payTo().hex());
    for (JsonNode changed :
        List.of(elsewhere, ((ObjectNode) quote.deepCopy()).put("amount", "1"))) {
      rig.send(keyless(X402.SIGNATURE, sign(changed, wallet, 1)))
          .assertError(402, "PAYMENT_REQUIRED");
    }
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
  }

  private static TransferAuthorization transferOf(String payment) {
    return ExactPayment.of(PaymentPayload.decode(payment)).authorization();
  }

  private void assertKeylessServed(String payment) {
    Reply reply = rig.send(keyless(X402.SIGNATURE, payment));
    assertThat(reply.json().path("text").asString()).as(reply.raw().body()).isEqualTo("one two");
  }

  private Reply assertKeylessUnpaid(String payment, String reason) {
    Reply reply = rig.send(keyless(X402.SIGNATURE, payment));
    reply.assertError(402, "PAYMENT_REQUIRED");
    assertThat(decode(reply.header(X402.RESPONSE)).path("errorReason").asString())
        .isEqualTo(reason);
    return reply;
  }

  /** Another wallet claims the price, and is emptied before its transfer is mined. */
  private Bytes32 claimWithoutPaying(JsonNode quote) {
    Secp256k1.PrivateKey other = rig.newKey();
    rig.market.emptiedBeforeMining.add(other.address());
    rig.send(keyless(X402.SIGNATURE, sign(quote, other, 1))).assertError(409, "INSUFFICIENT_FUNDS");
    return sessionOf(quote, other.address());
  }

  @Test
  void aPaymentThatWaitsAtItsForwardingAddressBuysOnlyForItsPayer() {
    JsonNode quote = keylessQuote();
    String payment = sign(quote, wallet, 1);
    rig.market.execute(transferOf(payment));

    Secp256k1.PrivateKey empty = rig.newKey();
    rig.market.balances.remove(empty.address());
    assertKeylessUnpaid(sign(quote, empty, 1), "insufficient_funds");
    String cancelled = sign(quote, rig.newKey(), 1);
    rig.market.cancel(transferOf(cancelled));
    assertKeylessUnpaid(cancelled, "invalid_transaction_state");
    Secp256k1.PrivateKey reusing = rig.newKey();
    rig.market.execute(
        transferOf(sign(((ObjectNode) quote.deepCopy()).put("amount", "1"), reusing, 1)));
    assertKeylessUnpaid(sign(quote, reusing, 1), "invalid_transaction_state");

    assertKeylessServed(payment);
    rig.awaitTransactions(sessionOf(quote, wallet.address()), "forward", "open", "end");
  }

  @Test
  void aWalletThatIsEmptiedAfterItsSimulationNeitherTakesNorLocksAnotherPayment() {
    JsonNode quote = keylessQuote();
    String payment = sign(quote, wallet, 1);
    rig.market.execute(transferOf(payment));

    Bytes32 claimed = claimWithoutPaying(quote);
    assertKeylessServed(payment);
    assertThat(rig.market.transactions(claimed)).isEmpty();
  }

  @Test
  void aSecondPayerIsNotChargedAndGetsAPriceOfItsOwn() {
    JsonNode quote = keylessQuote();
    assertKeylessServed(sign(quote, rig.newKey(), 1));

    Reply refused = assertKeylessUnpaid(sign(quote, wallet, 1), "price_taken");
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
    JsonNode own = decode(refused.header(X402.REQUIRED)).at("/accepts/0");
    assertThat(terms(own).consumer()).isEqualTo(wallet.address());
    assertKeylessServed(sign(own, wallet, 2));
  }

  @Test
  void aSecondPayerIsServedOnceSomebodyHasSubmittedItsTransfer() {
    JsonNode quote = keylessQuote();
    var _ = claimWithoutPaying(quote);
    String payment = sign(quote, wallet, 1);
    assertKeylessUnpaid(payment, "price_taken");

    rig.market.execute(transferOf(payment));
    assertKeylessServed(payment);
  }

  @Test
  void aSecondPayersTransferThatArrivesLateIsRefundedToIt() {
    JsonNode quote = keylessQuote();
    Bytes32 claimed = claimWithoutPaying(quote);
    rig.market.time.addAndGet(150);
    String payment = sign(quote, wallet, 1);
    assertKeylessUnpaid(payment, "price_taken");

    rig.market.time.addAndGet(100);
    rig.market.execute(transferOf(payment));
    rig.module.keeper().advance(claimed).join();
    awaitForwardedRefund(sessionOf(quote, wallet.address()));
    assertThat(rig.market.transactions(claimed)).isEmpty();
  }

  @Test
  void aTransferThatFailedAndArrivesLateIsRefunded() {
    JsonNode quote = keylessQuote();
    Bytes32 session = sessionOf(quote, wallet.address());
    rig.market.time.addAndGet(150);
    String payment = sign(quote, wallet, 1);
    rig.market.emptiedBeforeMining.add(wallet.address());
    rig.send(keyless(X402.SIGNATURE, payment)).assertError(409, "INSUFFICIENT_FUNDS");

    rig.market.time.addAndGet(100);
    rig.module.keeper().advance(session).join();
    rig.market.balances.put(wallet.address(), WALLET);
    rig.market.execute(transferOf(payment));
    awaitForwardedRefund(session);
  }

  private void awaitForwardedRefund(Bytes32 session) {
    await("the refund")
        .atMost(TIMEOUT)
        .until(() -> {
          rig.market.time.addAndGet(SessionKeeper.RETRY_S);
          rig.module.keeper().sweep();
          return rig.market.transactions(session).equals(List.of("forward", "refund"));
        });
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
  }

  @Test
  void moneyThatIsLeftAtAForwardingAddressDoesNotBlockARefund() {
    JsonNode quote = keylessQuote();
    rig.market.suspend(device.key.address());
    rig.send(keyless(X402.SIGNATURE, sign(quote, wallet, 1))).assertError(409, "SESSION_REFUSED");
    rig.market.execute(transferOf(sign(quote, rig.newKey(), 1)));

    rig.market.time.addAndGet(240);
    rig.awaitTransactions(sessionOf(quote, wallet.address()), "transfer", "forward", "refund");
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
  }

  @Test
  void aPaymentThatHasArrivedIsRefundedIfItsDeviceHasLeft() {
    JsonNode quote = keylessQuote();
    String payment = sign(quote, wallet, 1);
    rig.market.execute(transferOf(payment));
    rig.market.suspend(device.key.address());
    rig.disconnectAll();
    rig.send(keyless(X402.SIGNATURE, payment)).assertError(409, "SESSION_REFUSED");

    rig.market.time.addAndGet(240);
    rig.awaitTransactions(sessionOf(quote, wallet.address()), "forward", "refund");
    assertThat(rig.market.tokenBalance(wallet.address())).isEqualTo(WALLET);
  }
}
