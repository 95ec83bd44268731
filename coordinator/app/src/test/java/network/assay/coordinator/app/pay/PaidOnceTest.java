package network.assay.coordinator.app.pay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.app.chain.CommitteeViews;
import network.assay.coordinator.app.complaint.ResultChecks;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.PayingChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DueEntries;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.vouchers.PaidSessions;
import network.assay.coordinator.app.vouchers.PaymentSessionService;
import network.assay.coordinator.app.vouchers.SessionCounter;
import network.assay.coordinator.app.vouchers.SmallSessionsTest;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.TransferAuthorization;
import network.assay.coordinator.pay.X402;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.ResponseEntity;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A paid request whose transfer is not mined yet, and a payer who names his payments. */
@Tag("integration")
class PaidOnceTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String HASH = "0x" + "cd".repeat(32);
  private static final String NAME = "invoice-2026-0001";

  private final PayingChain chain = new PayingChain();
  private Database database;
  private PaidRequests paid;
  private PaymentFollower follower;
  private OfferService offers;
  private final FakeMetered metered = new FakeMetered();

  @BeforeEach
  void start() {
    database = TestDatabase.empty();
    chain.seconds = Optional.of(metered);
    offers = new OfferService(database, chain, () -> 7L);
    TestParties.offers(chain, offers, 1, 10);
    OrderIntake intake = new OrderIntake(database, chain, offers, () -> 7L, () -> {});
    QuoteService quotes =
        new QuoteService(
            chain,
            offers,
            new QuoteService.Windows(600, 30, 60, 60),
            TestParties.COORDINATOR::sign);
    PaymentService paymentService =
        new PaymentService(
            database, chain, chain, quotes, Keccak.hashUtf8("secret"), () -> 7L, () -> {});
    PaymentSessionService sessions =
        new PaymentSessionService(
            database,
            chain,
            new SmallSessionsTest.Device(),
            BigInteger.ZERO,
            (_, _) -> {},
            () -> 7L,
            () -> {});
    follower =
        new PaymentFollower(
            database,
            chain,
            chain,
            intake,
            paymentService,
            new ResultChecks(
                database, new CommitteeViews(chain, Map::of), paymentService::heldSecret, () -> 7L),
            _ -> HASH,
            () -> 7L);
    paid =
        new PaidRequests(
            paymentService,
            follower,
            Optional.of(
                new PaidSessions(sessions, new SessionCounter(database, sessions, () -> 7L))),
            new Facilitator(
                database, chain, paymentService, _ -> HASH, () -> 7L, () -> {}, Duration.ZERO),
            new PaidRequests.Timeouts(Duration.ZERO, Duration.ZERO));
  }

  private static PaidRequests.Asked asked(String text, Optional<String> payment) {
    Work work = Work.embeddings(TestParties.MODEL.hex(), List.of(text));
    Address payer = TestParties.CONSUMER.address();
    return new PaidRequests.Asked("/v1/embeddings", Optional.of(payer), payment, "here", work);
  }

  private ResponseEntity<?> ask(String text, Optional<String> payment) {
    return paid.serve(asked(text, payment), (_, _, _) -> Map.of());
  }

  /** What the payer signs for this text, under his own name for it. */
  private Optional<String> payment(String text) {
    ResponseEntity<?> price = ask(text, Optional.empty());
    assertThat(price.getStatusCode().value()).isEqualTo(402);
    JsonNode way = decoded(price, X402.REQUIRED).path("accepts").path(0);
    return sign(way, text, TestParties.CONSUMER);
  }

  private Optional<String> sign(JsonNode way, String text, Secp256k1.PrivateKey payer) {
    TransferAuthorization transfer =
        new TransferAuthorization(
            payer.address(),
            Address.fromHex(way.path("payTo").asString()),
            new BigInteger(way.path("amount").asString()),
            BigInteger.ZERO,
            BigInteger.valueOf(chain.nowS + 60),
            Keccak.hashUtf8(text));
    ObjectNode out = JSON.createObjectNode();
    out.put("x402Version", 2);
    out.set("accepted", way);
    ObjectNode payload = out.putObject("payload");
    payload.put("signature", transfer.sign(chain.deployment().tokenDomain(), payer).hex());
    transfer.toText().forEach(payload.putObject("authorization")::put);
    out.putObject("extensions").putObject("payment-identifier").putObject("info").put("id", NAME);
    return Optional.of(Base64.getEncoder().encodeToString(JSON.writeValueAsBytes(out)));
  }

  private static JsonNode decoded(ResponseEntity<?> answer, String header) {
    String text = Objects.requireNonNull(answer.getHeaders().getFirst(header));
    return JSON.readTree(Base64.getDecoder().decode(text));
  }

  private List<Outbox.Entry> owed() {
    return database.transaction(tx -> DueEntries.of(tx, 10));
  }

  @Test
  void aTransferThatIsNotMinedYetIsNamedByItsHashAndNotSentTwice() {
    Optional<String> payment = payment("one");
    for (int i = 0; i < 2; i++) {
      ResponseEntity<?> answer = ask("one", payment);
      assertThat(answer.getStatusCode().value()).isEqualTo(202);
      assertThat(answer.getHeaders().getFirst("Retry-After")).isEqualTo("2");
      assertThat(decoded(answer, X402.RESPONSE).path("transaction").asString()).isEqualTo(HASH);
      assertThat(JSON.valueToTree(answer.getBody()).path("transaction").asString()).isEqualTo(HASH);
    }
    assertThat(owed()).hasSize(1);
  }

  @Test
  void anOpenAiRequestThatIsOverdueIsAnErrorAndNotA202() {
    ResponseEntity<?> answer =
        paid.serveOpenAi(asked("one", payment("one")), (_, _, _) -> Map.of());
    assertThat(answer.getStatusCode().value()).isEqualTo(504);
    assertThat(answer.getHeaders().getFirst("X-Should-Retry")).isEqualTo("false");
    assertThat(JSON.valueToTree(answer.getBody()).at("/error/message").asString())
        .contains("same payment");
    assertThat(owed()).hasSize(1);
  }

  @Test
  void aBusyDeviceIsA503ThatStillNamesThePriceOfASession() {
    metered.active = 4;
    TestParties.offers(chain, offers, 1, 9);

    ResponseEntity<?> answer =
        paid.serveOpenAi(asked("one", Optional.empty()), (_, _, _) -> Map.of());
    assertThat(answer.getStatusCode().value()).isEqualTo(503);
    assertThat(answer.getHeaders().getFirst("Retry-After")).isEqualTo("2");
    assertThat(decoded(answer, X402.REQUIRED).path("accepts"))
        .extracting(way -> way.path("scheme").asString())
        .containsExactly("assay-session");
  }

  @Test
  void aPayersNameForAPaymentStandsForOne() {
    assertThat(ask("one", payment("one")).getStatusCode().value()).isEqualTo(202);
    Optional<String> again = payment("two");
    assertThatThrownBy(() -> ask("two", again))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo("OTHER_PAYMENT"));
    assertThat(owed()).hasSize(1);
  }

  /** The first payer's transfer fails, and the second finds the price taken. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusedPayersLateTransferIsForwardedOnlyToItsOwnDepositAddress(boolean isFirst) {
    Address late = (isFirst ? TestParties.key(8) : TestParties.CONSUMER).address();
    var keyless =
        new PaidRequests.Asked(
            "/v1/embeddings",
            Optional.empty(),
            Optional.empty(),
            "here",
            asked("one", Optional.empty()).work());
    JsonNode way =
        decoded(paid.serve(keyless, (_, _, _) -> Map.of()), X402.REQUIRED).at("/accepts/0");
    Requirements price = Requirements.read(way);
    assertThat(ask("one", sign(way, "one", TestParties.key(8))).getStatusCode().value())
        .isEqualTo(202);
    database.run(tx ->
        Outbox.claim(tx, "us", Duration.ofMinutes(1), 10)
            .forEach(claimed -> Outbox.failed(tx, claimed, null, "emptied", 7)));
    Optional<String> second = sign(way, "one", TestParties.CONSUMER);
    assertThat(ask("one", second).getStatusCode().value()).isEqualTo(402);

    chain.nowS += 250;
    follower.step();
    chain.balances.put(price.payTo(), price.amount());
    chain.transfers.add(new FakeChain.Transfer(late, price.payTo(), price.amount()));
    chain.nowS += 120;
    follower.step();

    Bytes32 order =
        database
            .jdbc()
            .sql("SELECT order_hash FROM payments WHERE payer = ?")
            .param(late.toArray())
            .query((row, _) -> Bytes32.of(row.getBytes(1)))
            .single();
    assertThat(owed()).extracting(Outbox.Entry::key).containsExactly("forward-late/" + order.hex());
  }

  @Test
  void aPausedMarketAsksForNoPayment() {
    chain.paused = true;
    Work work = asked("text", Optional.empty()).work();
    var anonymous =
        new PaidRequests.Asked("/v1/embeddings", Optional.empty(), Optional.empty(), "here", work);

    assertThatThrownBy(() -> paid.serve(anonymous, (_, _, _) -> Map.of()))
        .hasMessageContaining("New jobs are paused until");
  }
}
