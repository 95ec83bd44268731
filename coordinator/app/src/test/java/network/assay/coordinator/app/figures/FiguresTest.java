package network.assay.coordinator.app.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.coordinator.app.figures.Figures.Revenue;
import network.assay.coordinator.app.figures.Figures.Time;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A small history whose figures were computed by hand. */
@Tag("integration")
class FiguresTest {
  private static final Address CONSUMER = TestParties.CONSUMER.address();
  private static final Address A = TestParties.address(0xa);
  private static final Address B = TestParties.address(0xb);
  private static final Address C = TestParties.address(0xc);
  private static final Bytes32 CARD = Keccak.hashUtf8("gpu/card");
  private static final Bytes32 CPU = Keccak.hashUtf8("cpu");
  private static final int OK = 1;
  private static final int PARTIAL = 2;
  private static final int FRAUD = 4;
  private static final Span SPAN = Span.of(2_000, 4_000);

  private final FakeChain chain = new FakeChain();
  private Database database;
  private History history;

  @BeforeEach
  void begin() {
    database = TestDatabase.empty();
    history = new History(database, chain);
    history.registered(A, A, CARD).registered(B, B, CARD).registered(C, C, CPU).at(1_000);
  }

  private void seen(Address device, long fromS, long toS, String model) {
    database.transaction(tx ->
        tx.sql("INSERT INTO network_seen VALUES (?,'test',?,?,?)", device, fromS, toS, model)
            .update());
  }

  @Test
  void aFraudVerdictAfterTheRefundRefundsNothingMore() {
    history.opened(1, CONSUMER, A, 100).at(2_000);
    history.expired(1, 3).refunded(1, CONSUMER, 100).at(2_100);
    history.reported(1, FRAUD, 0).at(2_200);
    history.slashed(1, A, 300).at(2_300);
    List<JobLine> lines =
        database.transaction(tx -> JobLine.of(tx, SPAN, Optional.empty(), Optional.empty(), 10));
    assertThat(lines)
        .singleElement()
        .returns(FRAUD, JobLine::verdict)
        .returns(BigInteger.valueOf(100), JobLine::refunded)
        .returns(BigInteger.valueOf(300), JobLine::slashed)
        .returns(2_100L, JobLine::endedS);
  }

  private void tell() {
    seen(A, 1_000, 5_000, "h100");
    seen(B, 1_000, 3_000, "");
    history
        .opened(1, CONSUMER, A, 100)
        .openedBySecond(3, CONSUMER, B, 2, 1_000)
        .funded(5, CONSUMER, 60)
        .assigned(5, C, 60)
        .at(2_000);
    history.expired(5, 2).refunded(5, CONSUMER, 60).at(2_100);
    // Pays 70 for what costs 50: the change is no refund.
    history.funded(2, CONSUMER, 70).assigned(2, A, 50).refunded(2, CONSUMER, 20);
    history.opened(6, CONSUMER, C, 90).at(2_200);
    history.judged(3, OK, 400, 600, 400).reported(6, OK, 90).at(2_300);
    history.opened(4, CONSUMER, B, 80).at(2_400);
    history.accepted(2, A).reported(4, FRAUD, 0).at(2_500);
    history.reported(1, OK, 100).at(2_600);
    history.ruled(6, FRAUD, 0, false).slashed(6, C, 90).at(2_700);
    history.slashed(4, B, 40).at(2_800);
    history.reported(2, PARTIAL, 30).ruled(1, OK, 100, true).at(3_000);
    history.opened(7, CONSUMER, A, 10).at(3_500);
    history.at(4_000);
  }

  private Figures figures() {
    return new FiguresService(database, () -> 0)
        .figures(new FiguresService.Asked(Optional.of(SPAN.fromS()), Optional.of(SPAN.toS())));
  }

  private static BigInteger n(long value) {
    return BigInteger.valueOf(value);
  }

  @Test
  void areThoseComputedByHand() {
    tell();
    Figures got = figures();
    assertThat(got.sums())
        .isEqualTo(new Sums(6, 5, 3, 5, 2, 3, n(530), n(850), n(130), 600 + 500 + 200));
    // A worked from 2,000 to 3,000 on two jobs that overlap and from 3,500 on; B for 300 and 100.
    // Sold are A's first 1,000 seconds and the 200 that B was paid for.
    assertThat(got.time()).isEqualTo(new Time(2_000 + 1_000, 1_500 + 400, 1_000 + 200));
    assertThat(got.revenue()).contains(new Revenue(3, n(0), n(130), n(400)));
    assertThat(got.seenSinceS()).contains(1_000L);
    assertThat(got.classes()).hasSize(2);
    Figures.OfClass cards = got.classes().getFirst();
    assertThat(cards.deviceClass()).isEqualTo(CARD);
    assertThat(cards.models()).containsExactly("h100");
    assertThat(cards.nodes()).isEqualTo(2);
    assertThat(cards.sums()).isEqualTo(new Sums(4, 4, 3, 4, 1, 1, n(530), n(700), n(40), 1_300));
    assertThat(got.classes().getLast().time()).isEqualTo(new Time(0, 0, 0));
    assertThat(got.steps()).hasSize(34);
    assertThat(got.steps().stream().mapToLong(s -> s.sums().jobs()).sum()).isEqualTo(6);
  }

  @Test
  void aJobThatExpiresKeepsItsDeviceBusyButSellsNothing() {
    seen(A, 2_000, 4_000, "");
    history.opened(1, CONSUMER, A, 100).at(2_000);
    history.expired(1, 3).refunded(1, CONSUMER, 100).at(3_000);
    assertThat(figures().time()).isEqualTo(new Time(2_000, 1_000, 0));
  }

  @Test
  void aRefundThatPaysTheNextAttemptIsNoRefundInTheBooks() {
    history.funded(1, CONSUMER, 60).assigned(1, A, 60).at(2_000);
    history.expired(1, 2).refunded(1, CONSUMER, 60).funded(2, CONSUMER, 60);
    history.inOneTransaction().at(2_100);
    history.expired(2, 1).refunded(2, CONSUMER, 60).at(2_200);
    List<BookLine> books = database.transaction(tx -> BookLine.of(tx, CONSUMER, 0, 9_000, 10));
    assertThat(books).extracting(BookLine::refunded).containsExactly(n(0), n(60));
    assertThat(books).extracting(BookLine::carriedOver).containsExactly(n(60), n(0));
  }

  @Test
  void aPaidJobWhoseOrderCannotBeReadCountsAsUnknown() {
    tell();
    new GradeReader(database, chain).step();
    assertThat(figures().work()).isEqualTo(new WorkCounts(0, 0, 0, 3));
  }

  @Test
  void eachIsLinkedToTheTransactionsThatSaySo() {
    tell();
    List<JobLine> all =
        database.transaction(tx -> JobLine.of(tx, SPAN, Optional.empty(), Optional.empty(), 10));
    assertThat(all).extracting(JobLine::jobId).containsExactly(2L, 1L, 4L, 6L, 3L, 5L);
    JobLine slashed = all.get(2);
    assertThat(slashed.begunTx()).isEqualTo(History.tx("JobOpened", 4));
    assertThat(slashed.endedTx()).isEqualTo(History.tx("JobReported", 4));
    assertThat(slashed.slashedTx()).isEqualTo(History.tx("JobSlashed", 4));
    JobLine.Cursor after = new JobLine.Cursor(all.get(1).endedS(), all.get(1).jobId());
    List<JobLine> next =
        database.transaction(tx -> JobLine.of(tx, SPAN, Optional.of(B), Optional.of(after), 1));
    assertThat(next).containsExactly(slashed);
  }

  @Test
  void aReorganisationLeavesNoTrace() {
    tell();
    Figures before = figures();
    history.rollBack(2_500);
    assertThat(figures().sums()).isEqualTo(new Sums(4, 3, 2, 3, 0, 2, n(490), n(740), n(0), 300));
    history.reported(1, OK, 100).at(2_600);
    history.ruled(6, FRAUD, 0, false).slashed(6, C, 90).at(2_700);
    history.slashed(4, B, 40).at(2_800);
    history.reported(2, PARTIAL, 30).at(3_000);
    history.opened(7, CONSUMER, A, 10).at(3_500);
    history.at(4_000);
    assertThat(figures()).isEqualTo(before);
  }

  @Test
  void nodesAreThosePaidMostFirstAndWhoWasNeverSeenSaysSo() {
    tell();
    List<NodeLine> nodes = database.transaction(tx -> NodeLine.of(tx, SPAN, 10));
    assertThat(nodes).extracting(NodeLine::device).containsExactly(B, A, C);
    assertThat(nodes.getFirst().seenToS()).isEqualTo(3_000L);
    assertThat(nodes.getLast().seenToS()).isNull();
  }

  @Test
  void withoutSettledJobsThereIsNothingToDivide() {
    Figures got = figures();
    assertThat(got.sums()).isEqualTo(Sums.NOTHING);
    assertThat(got.revenue()).isEmpty();
    assertThat(got.seenSinceS()).isEmpty();
  }

  @Test
  void aDeviceCountsWhileItIsConnectedWithAnOffer() {
    Address device = TestParties.key(1).address();
    OnlineTimeRecorder seen =
        new OnlineTimeRecorder(database, "life", () -> java.util.Set.of(device), java.util.Set::of);
    history.registered(device, device, CPU).at(2_000);
    seen.step();
    TestParties.offers(chain, new OfferService(database, chain, () -> 7L), 1, 10);
    history.at(2_500);
    seen.step();
    history.at(2_900);
    seen.step();
    history.at(4_000);
    assertThat(figures().time()).isEqualTo(new Time(400, 0, 0));
  }
}
