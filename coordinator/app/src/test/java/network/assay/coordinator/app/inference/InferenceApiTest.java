package network.assay.coordinator.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.coordinator.app.inference.InferenceRig.TIMEOUT;
import static network.assay.coordinator.app.inference.InferenceRig.WALLET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.math.BigInteger;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.SaleStatus;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.contracts.wire.InferenceResult;
import network.assay.coordinator.app.figures.DueWork;
import network.assay.coordinator.app.inference.FakeDevice.Behaviour;
import network.assay.coordinator.app.inference.InferenceRig.Buyer;
import network.assay.coordinator.app.inference.InferenceRig.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Offers, sessions and requests, with honest and dishonest devices. */
@Tag("integration")
class InferenceApiTest extends RigTest {
  private static final Bytes32 MODEL = EchoWorkload.MODEL.id();

  @Test
  void offersAreListedWithTheMarketsTermsAndUnlistedModelsAreLeftOut() {
    FakeDevice device = rig.connect();
    device.hello(
        device.key,
        device.offer(Keccak.hashUtf8("unlisted"), device.key, false),
        device.offer(MODEL, device.key, true));
    await("the offer").atMost(TIMEOUT).until(() -> rig.isOffered(device));

    JsonNode market = rig.get("/v1/inference/offers").json();
    assertThat(market.path("depositMin").asString()).isEqualTo("50");
    assertThat(market.path("offers")).hasSize(1);
    assertThat(market.at("/offers/0/route").asString()).isEqualTo(EchoWorkload.ROUTE);
    assertThat(market.at("/offers/0/evidence").binaryValue()).isEqualTo("quote".getBytes(UTF_8));
    assertThat(rig.get("/v1/inference/offers?model=acme/echo-1").json()).isEqualTo(market);
    assertThat(rig.get("/v1/inference/offers?model=ACME/Echo-1").json()).isEqualTo(market);
    rig.get("/v1/inference/offers?model=other").assertError(404, "UNKNOWN_MODEL");
  }

  private Address offering(String version) {
    FakeDevice device = rig.connect();
    device.hello(
        device.key, device.offer(MODEL, device.key, false).toBuilder().setVersion(version).build());
    await("the offer").atMost(TIMEOUT).until(() -> rig.isOffered(device));
    return device.key.address();
  }

  private SaleStatus status() {
    return Json.read(
        rig.get(SaleStatus.PATH).raw().body().getBytes(UTF_8), SaleStatus.class, "the status");
  }

  @Test
  void theStatusNamesNodesOfRelease040AndNeverRepeatsTheirText() {
    rig.oracles.get(0).version = AssayVersion.NUMBER;
    rig.oracles.get(1).version = AssayVersion.NUMBER;
    rig.oracles.get(2).version = "<script>";
    var _ = offering(AssayVersion.NUMBER);
    List<Address> old = List.of(offering(""), offering("<script>"));

    assertThat(rig.get(SaleStatus.PATH).raw().body()).doesNotContain("script");
    assertThat(status().version()).contains(AssayVersion.NUMBER);
    SaleStatus named = status();
    assertThat(named.oraclesUpTo040().orElseThrow())
        .containsExactlyInAnyOrder(FakeOracle.pin(2), FakeOracle.pin(3));
    assertThat(named.devicesUpTo040().orElseThrow()).containsExactlyInAnyOrderElementsOf(old);

    IntStream.range(0, SaleStatus.DEVICES_MAX).forEach(_ -> offering(""));
    SaleStatus many = status();
    assertThat(many.devicesUpTo040().orElseThrow()).hasSize(SaleStatus.DEVICES_MAX);
    assertThat(many.deviceCountUpTo040()).contains(SaleStatus.DEVICES_MAX + 2);
  }

  @Test
  void aStreamWithoutAValidHelloIsEnded() {
    Map<String, Consumer<FakeDevice>> openings =
        Map.of(
            "NO_HELLO",
                device -> device.send(InferenceEvent.newBuilder().setDelta(ByteString.EMPTY)),
            "WRONG_SIGNATURE", device -> device.hello(rig.newKey()),
            "INVALID_OFFER",
                device -> device.hello(device.key, device.offer(MODEL, rig.newKey(), false)),
            "TOO_MANY_OFFERS",
                device ->
                    device.hello(
                        device.key,
                        Collections.nCopies(65, device.offer(MODEL, device.key, false))
                            .toArray(InferenceOfferMessage[]::new)),
            "NOT_SELLING",
                device -> {
                  rig.market.suspend(device.key.address());
                  rig.module
                      .offers()
                      .standings()
                      .onChange(DueWork.STANDING_TOPIC, device.key.address().hex());
                  device.hello(device.key);
                });
    openings.forEach((reason, opening) -> {
      FakeDevice device = rig.connect();
      opening.accept(device);
      assertThat(device.ended)
          .succeedsWithin(TIMEOUT)
          .extracting(Status::getDescription)
          .asString()
          .contains(reason);
    });
  }

  @Test
  void onlyAnAuthenticatedDeviceMaySendALargeMessage() {
    InferenceEvent.Builder large =
        InferenceEvent.newBuilder().setDelta(ByteString.copyFrom(new byte[5 << 20]));
    FakeDevice anonymous = rig.connect();
    anonymous.send(large);
    Status status = Futures.await(anonymous.ended, TIMEOUT).orElseThrow();
    assertThat(status.toString())
        .as("reset before the message is parsed")
        .doesNotContain("NO_HELLO");
    assertThat(status.isOk()).isFalse();

    FakeDevice device = rig.device(false);
    device.send(large);
    assertThat(rig.buyer(device).ask("still here").receipt().cost()).isEqualTo(6);
  }

  @Test
  void aSuspendedProviderLosesItsOffersAndGetsNoRequests() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    rig.market.suspend(device.key.address());
    rig.module.offers().standings().onChange(DueWork.STANDING_TOPIC, device.key.address().hex());
    rig.module.offers().refresh();

    assertThat(rig.isOffered(device)).isFalse();
    buyer.ask("hello").assertError(503, "DEVICE_UNAVAILABLE");
  }

  @Test
  void aSessionIsOpenedOnceAndRefundedAfterItsConsumerClosesIt() {
    Buyer buyer = rig.buyer(rig.device(false));
    assertThat(buyer.open(buyer.wallet).json().path("state").asString()).isEqualTo("open");
    Map<String, String> answered = buyer.request("one two", 0);
    InferenceReceipt receipt = buyer.send(answered).receipt();
    rig.market.charge(buyer.id, receipt.cost());

    buyer.close(rig.newKey()).assertError(400, "WRONG_SIGNATURE");
    assertThat(buyer.close(buyer.signer).json().path("state").asString()).isEqualTo("ending");
    assertThat(buyer.close(buyer.wallet).status()).isEqualTo(200);
    buyer.ask("more").assertError(409, "SESSION_ENDED");
    assertThat(buyer.send(answered).receipt()).as("a repeated request").isEqualTo(receipt);

    rig.market.time.addAndGet(ModelledMarket.NOTICE_S + 1);
    rig.awaitTransactions(buyer.id, "open", "end", "close");
    assertThat(rig.market.tokenBalance(buyer.wallet.address()))
        .isEqualTo(WALLET.subtract(receipt.cost()));
    await("closed")
        .atMost(TIMEOUT)
        .until(() -> buyer.view().path("state").asString().equals("closed"));
    assertThat(buyer.view().path("spent").asString()).isEqualTo("6");
  }

  @Test
  void anExpiredSessionIsRefundedUnattended() {
    Buyer buyer =
        rig
        .new Buyer(
            rig.device(false),
            FakeDevice.PRICES,
            BigInteger.valueOf(500),
            PaymentMethods.PRIOR_BALANCE);
    assertThat(buyer.open(buyer.wallet).status()).isEqualTo(200);

    rig.market.time.set(buyer.session.expiry() + ModelledMarket.NOTICE_S + 1);
    rig.awaitTransactions(buyer.id, "open", "close");
    assertThat(rig.market.tokenBalance(buyer.wallet.address())).isEqualTo(WALLET);
  }

  @Test
  void aSessionThatWasStoredBeforeACrashIsStillOpened() {
    Buyer buyer =
        rig
        .new Buyer(
            rig.device(false), FakeDevice.PRICES, BigInteger.valueOf(500), PaymentMethods.EIP3009);
    var payment = new MarketCalls.Payment(0, 0, Signature.NONE);
    new SessionStore(rig.database.jdbc())
        .add(StoredSession.opening(buyer.id, buyer.session, payment, Optional.empty()), 0);

    buyer.ask("early").assertError(503, "SESSION_OPENING");
    rig.awaitTransactions(buyer.id, "open");
  }

  @Test
  void noGasIsSpentOnASessionThatCannotWork() {
    FakeDevice device = rig.device(false);
    BigInteger budget = BigInteger.valueOf(500);
    assertRefused(
        rig.new Buyer(device, FakeDevice.PRICES, BigInteger.TEN, PaymentMethods.EIP3009),
        400,
        "DEPOSIT_TOO_SMALL");
    assertRefused(
        rig.new Buyer(device, FakeDevice.PRICES, budget, PaymentMethods.DEPOSIT),
        400,
        "UNSUPPORTED_LANE");
    assertRefused(
        rig.new Buyer(device, new TokenPrices(1, 1), budget, PaymentMethods.EIP3009),
        409,
        "PRICE_TOO_LOW");
    assertRefused(
        rig.new Buyer(device, FakeDevice.PRICES, WALLET.add(budget), PaymentMethods.EIP3009),
        409,
        "INSUFFICIENT_FUNDS");
    assertRefused(
        rig.new Buyer(rig.connect(), FakeDevice.PRICES, budget, PaymentMethods.EIP3009),
        503,
        "DEVICE_UNAVAILABLE");
    Buyer buyer = rig.new Buyer(device, FakeDevice.PRICES, budget, PaymentMethods.EIP3009);
    buyer.open(buyer.signer).assertError(400, "WRONG_SIGNATURE");
    buyer.ask("hello").assertError(404, "SESSION_UNKNOWN");
  }

  private void assertRefused(Buyer buyer, int status, String code) {
    buyer.open(buyer.wallet).assertError(status, code);
    assertThat(rig.market.transactions(buyer.id)).isEmpty();
  }

  @Test
  void aResponseIsStreamedAndItsReceiptIsStoredWithoutTheText() {
    Reply reply = rig.buyer(rig.device(false)).ask("secret 秘密 words");

    assertThat(reply.fields("event")).containsExactly("delta", "delta", "delta", "result");
    assertThat(reply.events().get(1).path("text").asString()).isEqualTo("秘密 ");
    assertThat(reply.events().getLast().path("output").binaryValue())
        .isEqualTo("secret 秘密 words".getBytes(UTF_8));
    assertThat(InferenceReceiptCheck.problems(reply.receipt())).isEmpty();
    InferenceReceipt stored =
        InferenceReceipt.parse(rig.get("/v1/inference/receipts/" + reply.receipt().id()).json());
    assertThat(stored).isEqualTo(reply.receipt());
    assertThat(stored.content()).isEmpty();
  }

  @Test
  void aRequestThatItsSignerDidNotAuthoriseNeverReachesTheDevice() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    Map<String, String> other = buyer.request("other", 0);
    Map.of("signature", "WRONG_SIGNATURE", "payload", "INVALID_REQUEST")
        .forEach((field, code) -> {
          Map<String, String> request = buyer.request("hello", 0);
          request.put(field, other.getOrDefault(field, ""));
          buyer.send(request).assertError(400, code);
        });
    buyer
        .send(buyer.request("hello", InferenceRequest.AUDIT | InferenceRequest.SEALED))
        .assertError(400, "INVALID_REQUEST");
    assertThat(device.stored).isEmpty();
  }

  @Test
  void aSealedResponseNeedsTheEnclavesSignature() {
    Buyer buyer = rig.buyer(rig.device(true));
    Reply reply = buyer.send(buyer.request("opaque", InferenceRequest.SEALED));
    assertThat(reply.events().getFirst().path("sealed").binaryValue())
        .isEqualTo("opaque".getBytes(UTF_8));
    assertThat(reply.events().getLast().has("transcript")).isTrue();
    assertThat(reply.receipt().countersignature()).isPresent();

    Buyer plain = rig.buyer(rig.device(false));
    plain
        .send(plain.request("opaque", InferenceRequest.SEALED))
        .assertError(200, "INVALID_RESPONSE");
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "INFLATES_COUNTS",
        "OVERCHARGES",
        "ADDS_AUDIT_FEE",
        "STREAMS_OTHER_TEXT",
        "SENDS_OTHER_OUTPUT",
        "SIGNS_WITH_OTHER_KEY"
      })
  void aDishonestResponseEndsInAnErrorAndHidesTheDevicesOffers(Behaviour behaviour) {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    device.behaviour = behaviour;

    Reply reply = buyer.ask("one two");
    assertThat(reply.fields("event")).containsExactly("delta", "delta", "error");
    reply.assertError(200, "INVALID_RESPONSE");
    assertThat(rig.isOffered(device)).isFalse();
  }

  @Test
  void inflatedCountsAreReportedToEveryOracle() {
    FakeDevice device = rig.device(false);
    device.behaviour = Behaviour.INFLATES_COUNTS;
    assertThat(rig.buyer(device).ask("one two").error().path("message").asString())
        .contains("WRONG_COUNTS");

    InferenceResult signed = List.copyOf(device.stored.values()).getFirst();
    for (FakeOracle oracle : rig.oracles) {
      await("the complaint")
          .atMost(TIMEOUT)
          .until(() ->
              oracle.complaints.stream()
                  .anyMatch(opening ->
                      opening.getEntry().getResponse().equals(signed.getResponse())
                          && opening.getOutput().equals(signed.getOutput())));
    }
  }

  @Test
  void aSecondResponseToOneRequestIsProvedOnChain() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    Map<String, String> request = buyer.request("one two", 0);
    InferenceReceipt first = buyer.send(request).receipt();
    device.stored.clear();
    device.behaviour = Behaviour.OVERCHARGES;

    buyer.send(request).assertError(200, "INVALID_RESPONSE");
    assertThat(rig.market.contradictions).contains(first.id());
  }

  @Test
  void aDeviceThatDiesMidStreamEndsTheStreamWithAnError() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    device.behaviour = Behaviour.DIES_MID_STREAM;

    assertThat(buyer.ask("one two").error().path("code").asString())
        .isEqualTo("DEVICE_UNAVAILABLE");
    assertThat(buyer.view().path("spent").asString()).isEqualTo("0");
  }

  @Test
  void aDevicesErrorIsPassedOnWithASafeStatus() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    device.behaviour = Behaviour.BUSY_ONCE;
    Reply busy = buyer.ask("hello");
    busy.assertError(503, "BUSY");
    assertThat(busy.header("Retry-After")).isEqualTo("2");

    device.behaviour = Behaviour.ASKS_FOR_PAYMENT;
    buyer.ask("hello").assertError(502, "DEVICE_ERROR");
  }

  @Test
  void aDisconnectCancelsTheRequestAndItsResultIsStillRecorded() throws Exception {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    device.behaviour = Behaviour.ENDLESS;
    String body = JsonMapper.shared().writeValueAsString(buyer.request("again ", 0));
    HttpRequest request =
        rig.to("/v1/inference/requests").POST(HttpRequest.BodyPublishers.ofString(body)).build();

    try (Stream<String> lines =
        rig.http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      assertThat(lines.findFirst())
          .as("a delta before the response is complete")
          .contains("event: delta");
    }
    await("the bill")
        .atMost(TIMEOUT)
        .until(() -> !buyer.view().path("spent").asString().equals("0"));
    assertThat(device.stored).hasSize(1);
  }

  @Test
  void reducedOffersAreListedOnlyOnRequest() {
    FakeDevice device = rig.connect();
    device.hello(
        device.key,
        device.offer(MODEL, device.key, false).toBuilder()
            .setRules(1)
            .setTier("reduced")
            .setContextTokens(7)
            .build());
    JsonNode offer =
        await("the offer")
            .atMost(TIMEOUT)
            .until(
                () -> rig.get("/v1/inference/offers?tier=reduced").json().at("/offers/0"),
                JsonNode::isObject);
    assertThat(offer.path("tier").asString() + " " + offer.path("contextTokens"))
        .isEqualTo("reduced 7");
    assertThat(rig.get("/v1/inference/offers").json().path("offers")).isEmpty();
  }
}
