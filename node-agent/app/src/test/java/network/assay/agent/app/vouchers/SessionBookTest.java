package network.assay.agent.app.vouchers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Signed;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.contracts.protocol.payment.Voucher;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a coordinator may hand in, and what the device serves of it. */
class SessionBookTest {
  private static final Bytes32 MODEL = Keccak.hashUtf8("model");
  private static final Address PROVIDER = key("provider").address();
  private static final Secp256k1.PrivateKey CONSUMER = key("session key");
  private static final long PRICE = 50;
  private static final long FUNDED = 3 * PRICE;
  private static final long ENDS_AT = 1_000;
  private static final Eip712Domain DOMAIN = domain("rate market");
  private static final Markets MARKETS = new Markets(domain("job market"), Optional.of(DOMAIN));

  private final DeviceSigner signer = new DeviceSigner(key("device"), MARKETS, (_, _) -> {});
  private final Signed<Offer> offer = signer.sessionOffer(offer());
  private long nowS = ENDS_AT - 1;
  private RateFacts onChain = job(JobState.RUNNING, ENDS_AT);
  private SessionBook book;
  private long jobId;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  private static Eip712Domain domain(String market) {
    return new Eip712Domain("Assay", "1", BigInteger.valueOf(31_337), key(market).address());
  }

  private static RateFacts job(JobState state, long runUntil) {
    BigInteger none = BigInteger.ZERO;
    return new RateFacts(
        state, true, false, 1, runUntil, runUntil + 30, 1, BigInteger.valueOf(FUNDED), none, none);
  }

  private static Offer offer() {
    return new Offer(
        key("device").address(),
        Bytes32.ZERO,
        Offer.REQUEST,
        BigInteger.valueOf(PRICE),
        1,
        3_600,
        BigInteger.valueOf(1_000_000),
        10,
        1,
        Grade.ACCEPTED.bit(),
        1,
        ENDS_AT);
  }

  private Order order(Bytes32 model, Bytes32 offerHash) {
    return order(model, offerHash, 7);
  }

  private Order order(Bytes32 model, Bytes32 offerHash, long salt) {
    return new Order(
        CONSUMER.address(),
        Sessions.specHash(model),
        offerHash,
        key("coordinator").address(),
        Bytes32.ZERO,
        0,
        Grade.ACCEPTED.code(),
        1,
        BigInteger.valueOf(FUNDED),
        BigInteger.valueOf(PRICE),
        0,
        1,
        ENDS_AT,
        1,
        60,
        1,
        Bytes32.ZERO,
        Address.ZERO,
        0,
        salt);
  }

  @BeforeEach
  void open() {
    book = new SessionBook(signer, PROVIDER, List.of(MODEL), _ -> onChain, () -> nowS);
    Bytes32 offerHash = offer.message().digest(DOMAIN);
    Order order = order(MODEL, offerHash);
    Bytes32 orderHash = order.digest(DOMAIN);
    jobId = JobIds.metered(orderHash, 1);
    Signature accept = book.open(order, offer);
    Accept agreed = new Accept(jobId, orderHash, offerHash, Bytes32.ZERO);
    assertThat(Secp256k1.recover(agreed.digest(DOMAIN), accept)).contains(signer.device());
  }

  private void pay(long requests) {
    pay(MODEL, requests, CONSUMER);
  }

  private void pay(Bytes32 model, long requests, Secp256k1.PrivateKey key) {
    BigInteger cumulative = BigInteger.valueOf(requests * PRICE);
    Signature voucher = new Voucher(jobId, PROVIDER, cumulative).sign(DOMAIN, key);
    book.pay(jobId, model, cumulative, voucher);
  }

  private static void refused(String reason, Runnable asked) {
    assertThatThrownBy(asked::run)
        .isInstanceOfSatisfying(
            ProtocolException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  @Test
  void aRedeemedVoucherBuysNothingAfterARestart() {
    BigInteger paid = BigInteger.valueOf(2 * PRICE);
    onChain =
        new RateFacts(
            JobState.RUNNING,
            true,
            false,
            1,
            ENDS_AT,
            ENDS_AT + 30,
            1,
            BigInteger.valueOf(FUNDED),
            paid,
            BigInteger.ZERO);

    refused("NOT_PAID", () -> pay(2));
    pay(3);
  }

  @Test
  void unpaidOrdersEvictNoSessionWithAVoucher() {
    pay(1);
    for (int i = 0; i < SessionBook.SESSIONS_MAX; i++) {
      Signature _ = book.open(order(MODEL, offer.message().digest(DOMAIN), 100 + i), offer);
    }

    assertThat(book.owed()).extracting(SessionBook.Owed::jobId).containsExactly(jobId);
  }

  @Test
  void eachRequestIsServedForOnePriceMore() {
    pay(1);
    refused("NOT_PAID", () -> pay(1));
    pay(3); // pays for two
    pay(2);
    assertThat(book.owed())
        .singleElement()
        .extracting(SessionBook.Owed::cumulative)
        .isEqualTo(BigInteger.valueOf(FUNDED));
  }

  @Test
  void anotherModelAnotherKeyAndMoreThanTheEscrowAreRefused() {
    refused("OTHER_MODEL", () -> pay(Keccak.hashUtf8("dearer"), 1, CONSUMER));
    refused("WRONG_VOUCHER", () -> pay(MODEL, 1, key("coordinator")));
    refused("NO_ESCROW", () -> pay(4));
    assertThat(book.owed()).isEmpty();
    pay(1);
  }

  @Test
  void nothingIsServedAfterTheEnd() {
    pay(1);
    nowS = ENDS_AT;
    refused("SESSION_OVER", () -> pay(2));
    nowS = ENDS_AT - 1;
    pay(2);
    book.learn(jobId, job(JobState.RUNNING, ENDS_AT - 1)); // its consumer stopped it
    refused("SESSION_OVER", () -> pay(3));
  }

  @Test
  void aSessionThatTheChainDoesNotHaveIsServedNothing() {
    onChain = job(JobState.NONE, 0);
    refused("NO_ESCROW", () -> pay(1));
    onChain = job(JobState.RUNNING, ENDS_AT);
    pay(1);
    onChain = job(JobState.REFUNDED, ENDS_AT);
    book.learn(jobId, onChain);
    refused("NO_ESCROW", () -> pay(2));
    jobId++;
    refused("UNKNOWN_SESSION", () -> pay(1));
  }

  @Test
  void onlyOurOwnOfferAndModelsAreAgreedTo() {
    Bytes32 offerHash = offer.message().digest(DOMAIN);
    refused(
        "ORDER_FOR_OTHER_OFFER", () -> book.open(order(MODEL, Keccak.hashUtf8("cheap")), offer));
    refused("UNKNOWN_MODEL", () -> book.open(order(Keccak.hashUtf8("dearer"), offerHash), offer));
  }
}
