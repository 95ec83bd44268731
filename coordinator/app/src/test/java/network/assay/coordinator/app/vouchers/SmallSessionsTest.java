package network.assay.coordinator.app.vouchers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DueEntries;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.SessionPayment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions that put less into escrow than their operator's least. */
@Tag("integration")
public class SmallSessionsTest {
  private static final long PRICE = 50;
  private static final BigInteger LEAST = BigInteger.valueOf(80_000);

  /** One device with one offer, which nobody gets to. */
  public static final class Device implements SessionDevices {
    @Override
    public Optional<Standing> cheapest(Bytes32 model) {
      Offer offer = TestParties.offer(1, PRICE, 4_000_000_000L);
      return Optional.of(new Standing(offer, Keccak.hashUtf8("offer")));
    }

    @Override
    public CompletableFuture<Signature> open(Address device, Order order) {
      throw new AssertionError("the device is asked for a session that is too small");
    }

    @Override
    public CompletableFuture<Done> serve(Address device, Request request) {
      throw new AssertionError("no session is open");
    }
  }

  @Test
  void theLeastDepositIsNamedAndASmallerOneOpensNothing() {
    Database database = TestDatabase.empty();
    FakeChain chain = new FakeChain();
    chain.seconds = Optional.of(new FakeMetered());
    PaymentSessionService sessionService =
        new PaymentSessionService(
            database,
            chain,
            new Device(),
            LEAST,
            (_, _) -> {
              throw new AssertionError("a transfer is handed in");
            },
            () -> 0,
            () -> {});
    Requirements terms =
        sessionService.price(TestParties.CONSUMER.address(), TestParties.MODEL).orElseThrow();
    assertThat(terms.extra("minDeposit")).isEqualTo(LEAST.toString());
    Order offered =
        Order.fromWords(Hex.decode(terms.extra("order"), 32 * Order.TYPE.fields().size()));
    assertThat(offered.amount()).isEqualTo(LEAST); // a thousand requests would be less

    Map<String, String> members = new java.util.LinkedHashMap<>(offered.toText());
    members.put("amount", LEAST.subtract(BigInteger.ONE).toString());
    Order small = Order.fromWords(Order.TYPE.wordsFromText(members));
    SessionPayment payment =
        new SessionPayment(
            JobIds.metered(small.digest(sessionService.domain()), 1),
            BigInteger.valueOf(PRICE),
            Signature.NONE,
            Optional.of(
                new SessionPayment.Opening(
                    small,
                    BigInteger.valueOf(small.orderDeadline()),
                    Signature.NONE,
                    Optional.empty())));
    assertThatThrownBy(() -> sessionService.open(payment, TestParties.MODEL))
        .isInstanceOf(Unpaid.class)
        .hasMessageContaining("expected at least 80000 in escrow, got 79999");
    List<Outbox.Entry> owed = database.transaction(tx -> DueEntries.of(tx, 10));
    assertThat(owed).isEmpty();
  }
}
