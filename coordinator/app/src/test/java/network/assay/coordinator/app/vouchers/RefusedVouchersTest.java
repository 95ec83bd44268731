package network.assay.coordinator.app.vouchers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.SessionRows;
import network.assay.coordinator.app.store.SessionRows.Session;
import network.assay.coordinator.app.store.SessionRows.State;
import network.assay.coordinator.app.store.SessionRows.Taking;
import network.assay.coordinator.pay.SessionPayment;
import network.assay.coordinator.pay.Tickets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Vouchers that buy nothing, before a device is asked: as its own {@code SessionBook} has it. */
@Tag("integration")
class RefusedVouchersTest {
  private static final BigInteger PRICE = BigInteger.valueOf(50);
  private static final long FUNDED = 3;
  private static final long ENDS_AT = 1_000;
  private static final long JOB = JobIds.metered(Keccak.hashUtf8("session"), 1);

  /** Serves everything: whatever is refused never came here. */
  private final class Device implements SessionDevices {
    @Override
    public Optional<Standing> cheapest(Bytes32 model) {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<Signature> open(Address device, Order order) {
      throw new AssertionError("the session is open already");
    }

    @Override
    public CompletableFuture<Done> serve(Address device, Request request) {
      return CompletableFuture.completedFuture(new Done(answer, 1));
    }
  }

  private final FakeChain chain = new FakeChain();
  private byte[] answer = EmbeddingLeaves.plaintext(List.of(new float[] {1}));
  private Database database;
  private SessionCounter counter;
  private long nowS = ENDS_AT - 1;

  @BeforeEach
  void open() {
    database = TestDatabase.empty();
    chain.seconds = Optional.of(new FakeMetered());
    PaymentSessionService sessionService =
        new PaymentSessionService(
            database, chain, new Device(), BigInteger.ZERO, (_, _) -> {}, () -> 0, () -> {});
    counter = new SessionCounter(database, sessionService, () -> nowS);
    Session session =
        new Session(
            JOB,
            TestParties.CONSUMER.address(),
            TestParties.address(1),
            TestParties.address(2),
            TestParties.MODEL,
            PRICE,
            PRICE.multiply(BigInteger.valueOf(FUNDED)),
            ENDS_AT,
            State.OPEN,
            Tickets.NONE,
            0,
            null,
            0);
    boolean isNew = database.transaction(tx -> SessionRows.add(tx, session, 0));
    assertThat(isNew).isTrue();
  }

  private void serve(Bytes32 model, long ticket, Secp256k1.PrivateKey key) {
    BigInteger cumulative = PRICE.multiply(BigInteger.valueOf(ticket));
    Signature voucher =
        new Voucher(JOB, TestParties.address(2), cumulative)
            .sign(Sessions.domain(chain.deployment().markets()), key);
    var _ =
        counter.serve(
            new SessionPayment(JOB, cumulative, voucher, Optional.empty()),
            Work.embeddings(model.hex(), List.of("text " + ticket)));
  }

  private long served() {
    return database.transaction(tx -> SessionRows.find(tx, JOB)).orElseThrow().served();
  }

  @Test
  void anotherModelAnotherKeyMoreThanTheEscrowAndTooLateBuyNothing() {
    Secp256k1.PrivateKey consumer = TestParties.CONSUMER;
    assertThatThrownBy(() -> serve(Keccak.hashUtf8("dearer"), 1, consumer))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo("OTHER_MODEL"));
    assertThatThrownBy(() -> serve(TestParties.MODEL, 1, TestParties.key(9)))
        .isInstanceOfSatisfying(
            Unpaid.class,
            e -> assertThat(e.fault().reason()).isEqualTo("invalid_voucher_signature"));
    assertThatThrownBy(() -> serve(TestParties.MODEL, FUNDED + 1, consumer))
        .isInstanceOfSatisfying(
            Unpaid.class, e -> assertThat(e.fault().reason()).isEqualTo("insufficient_funds"));
    nowS = ENDS_AT;
    assertThatThrownBy(() -> serve(TestParties.MODEL, 1, consumer))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo("VOUCHER_USED"));
    assertThat(served()).isZero();
    nowS = ENDS_AT - 1;
    serve(TestParties.MODEL, 1, consumer);
    assertThat(served()).isOne();
  }

  @Test
  void aMalformedResultIsNotServedAndDoesNotSpendTheVoucher() {
    byte[] good = answer;
    List<byte[]> garbage =
        List.of(
            new byte[64],
            EmbeddingLeaves.plaintext(List.of(new float[] {Float.NaN})),
            EmbeddingLeaves.plaintext(List.of(new float[] {1}, new float[] {2})));
    for (byte[] each : garbage) {
      answer = each;
      assertThatThrownBy(() -> serve(TestParties.MODEL, 1, TestParties.CONSUMER))
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.reason()).isEqualTo("WRONG_RESULT"));
      assertThat(served()).isZero();
    }
    answer = good;
    serve(TestParties.MODEL, 1, TestParties.CONSUMER);
    assertThat(served()).isOne();
  }

  /** The database itself, which alone knows what other coordinators sold. */
  @Test
  void theRowsRefuseTheSameAloneAndTogether() {
    for (int together = 1; together <= 2; together++) {
      refused(together, FUNDED + 1, ENDS_AT - 1);
      refused(together, 1, ENDS_AT);
      refused(together, 0, ENDS_AT - 1);
    }
    for (State state : List.of(State.OPENING, State.REFUSED, State.CLOSED)) {
      set(state);
      refused(1, 1, ENDS_AT - 1);
      refused(2, 1, ENDS_AT - 1);
    }
    set(State.OPEN);
    Taking good = new Taking(JOB, 1, Signature.NONE, ENDS_AT - 1);
    assertThat(SessionRows.take(database, List.of(good, good))).containsExactly(true, false);
    assertThat(SessionRows.take(database, List.of(good))).containsExactly(false);
    assertThat(served()).isOne();
  }

  private void refused(int together, long ticket, long atS) {
    Taking taking = new Taking(JOB, ticket, Signature.NONE, atS);
    assertThat(SessionRows.take(database, List.of(taking, taking).subList(0, together)))
        .as("ticket %d at %d", ticket, atS)
        .doesNotContain(true);
    assertThat(served()).isZero();
  }

  private void set(State state) {
    database.transaction(tx -> {
      SessionRows.set(tx, JOB, state, ENDS_AT);
      return true;
    });
  }
}
