package network.assay.coordinator.app.offers;

import static network.assay.coordinator.app.flow.TestParties.MODEL;
import static network.assay.coordinator.app.flow.TestParties.offers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Set;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.coordinator.app.agents.AssignmentHub;
import network.assay.coordinator.app.agents.Deliveries;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Placement.Match;
import network.assay.coordinator.match.Placement.NoMatch;
import network.assay.coordinator.match.Request;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Quotes of one coordinator in the book of another on the same database. */
@Tag("integration")
class SharedQuotesTest {
  private static final long LIFE_MS = 60_000;
  private static final int ROOM = 4; // of TestParties' offers

  private Database database;
  private FakeChain chain;
  private long ms = 1_000_000;
  private OfferService one;
  private OfferService other;

  @BeforeEach
  void twoCoordinators() {
    database = TestDatabase.empty();
    chain = new FakeChain();
    one = new OfferService(database, chain, () -> ms);
    other = new OfferService(database, chain, () -> ms + 7_000_000); // clocks differ
    offers(chain, one, 1, 10);
    other.load();
  }

  private static Request request() {
    return new Request(
        0, Bytes32.ZERO, 0, Grade.SAMPLED, BigInteger.valueOf(20), 60, MODEL, Set.of());
  }

  private Bytes32 quote(OfferService offerService, String holder, int number) {
    Match match = (Match) offerService.quote(request(), holder, LIFE_MS, chain.nowS);
    Bytes32 digest = Keccak.hashUtf8("quote " + number);
    offerService.remember(Offer.FIXED, digest, match.hold().orElseThrow());
    return digest;
  }

  private Placement ask(OfferService offerService) {
    return offerService.match(request(), chain.nowS);
  }

  private static Placement pay(OfferService offerService, Bytes32 quote, long nowS) {
    return offerService.matchAndTake(Address.ZERO, request(), quote, nowS, offer -> {});
  }

  @Test
  void aQuoteOfOneHoldsItsRoomAtTheOtherUntilItIsPaid() {
    Bytes32 last = Bytes32.ZERO;
    for (int i = 0; i < ROOM; i++) {
      last = quote(one, "a", i);
      other.hear(last);
    }
    assertThat(((NoMatch) ask(other)).sentence()).contains("1 held by quotes");
    assertThat(other.quote(request(), "b", LIFE_MS, chain.nowS)).isInstanceOf(NoMatch.class);
    assertThat(pay(one, last, chain.nowS)).isInstanceOf(Match.class);
    other.hear(last); // gone from the table, and its job is in nobody's table: this pays no chain
    assertThat(ask(other)).isInstanceOf(Match.class);
  }

  @Test
  void aQuoteOfOneIsPaidAtTheOtherThoughItHasNotHeardOfIt() {
    for (int i = 0; i < ROOM; i++) {
      quote(one, "a", i);
    }
    Bytes32 mine = Keccak.hashUtf8("quote 0");
    assertThat(pay(other, mine, chain.nowS)).isInstanceOf(Match.class);
    one.hear(mine);
    assertThat(ask(one)).as("freed where it was given").isInstanceOf(Match.class);
  }

  @Test
  void whoStartsLaterKnowsWhatIsHeldAndForHowLong() {
    for (int i = 0; i < ROOM; i++) {
      quote(one, "a", i);
    }
    OfferService late = new OfferService(database, chain, () -> ms);
    late.load();
    assertThat(ask(late)).isInstanceOf(NoMatch.class);
    ms += LIFE_MS;
    assertThat(ask(late)).isInstanceOf(Match.class);
  }

  @Test
  void aHoldThatGaveWayAtOneGivesWayAtTheOther() {
    Bytes32 first = quote(one, "a", 0);
    other.hear(first);
    for (int i = 1; i <= ROOM; i++) { // the fifth quote of one holder ends his first
      other.hear(quote(one, "a", i));
    }
    other.hear(first);
    List<Bytes32> kept =
        database.transaction(tx ->
            tx.sql("SELECT digest FROM quotes")
                .query((row, _) -> Bytes32.of(row.getBytes(1)))
                .list());
    assertThat(kept).hasSize(ROOM).doesNotContain(first);
  }

  @Test
  void aFailedReloadIsRepeated() {
    Deliveries deliveries = new Deliveries(other, new AssignmentHub(database));
    for (int i = 0; i < ROOM; i++) {
      quote(one, "a", i);
    }
    deliveries.listener(() -> {}).onGap();
    database.run(tx -> tx.sql("ALTER TABLE quotes RENAME TO unreadable").update());
    assertThatThrownBy(deliveries::step).isInstanceOf(RuntimeException.class);
    database.run(tx -> tx.sql("ALTER TABLE unreadable RENAME TO quotes").update());

    deliveries.step();

    assertThat(ask(other)).isInstanceOf(NoMatch.class);
  }

  @Test
  void theyHearOfEachOthersQuotesByThemselves() throws Exception {
    try (ChangeNotifier here = new ChangeNotifier(database);
        ChangeNotifier there = new ChangeNotifier(database)) {
      Deliveries deliveries = new Deliveries(other, new AssignmentHub(database));
      there.add(deliveries.listener(() -> {}));
      one.onQuotes(quotes -> here.publish("quote", quotes.stream().map(Bytes32::hex).toList()));
      here.start();
      there.start();
      for (int i = 0; i < ROOM; i++) {
        quote(one, "a", i);
      }
      Await.polling("the other coordinator to learn of the quotes", 20)
          .until(() -> {
            boolean known = ask(other) instanceof NoMatch;
            if (!known) {
              deliveries.step();
            }
            return known;
          });
    }
  }
}
