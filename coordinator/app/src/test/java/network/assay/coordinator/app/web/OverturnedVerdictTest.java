package network.assay.coordinator.app.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.coordinator.app.api.JobQueryService;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.follower.JobProjection;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobEvent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Given a job whose verdict pays its node, when somebody disputes it, then its page says so. */
@Tag("integration")
class OverturnedVerdictTest {
  private static final String PRICE = "800000";
  private static final String OK = String.valueOf(VerdictCode.OK.code());
  private static final String FRAUD = String.valueOf(VerdictCode.FRAUD.code());

  private final FakeChain chain = new FakeChain();
  private final JobProjection feed = new JobProjection((jobs, devices) -> {});
  private Database database;
  private OrderIntake.Taken job;
  private long block;

  @BeforeEach
  void report() {
    database = TestDatabase.empty();
    OfferService offerService = new OfferService(database, chain, () -> 7L);
    TestParties.offers(chain, offerService, 1, 800_000);
    chain.balances.put(TestParties.CONSUMER.address(), BigInteger.valueOf(1_000_000));
    job =
        new OrderIntake(database, chain, offerService, () -> 7L, () -> {})
            .submit(TestParties.submission(chain, TestParties.order(chain, 800_000, 5)));
    happens(
        "JobFunded",
        Map.of(
            "orderHash",
            job.orderHash().hex(),
            "consumer",
            TestParties.CONSUMER.address().hex(),
            "amount",
            PRICE,
            "attempt",
            "1",
            "deadline",
            later(60)));
    happens(
        "JobReported",
        Map.of(
            "code",
            OK,
            "paid",
            PRICE,
            "challengeUntil",
            later(60),
            "resultHash",
            Bytes32.ZERO.hex()));
  }

  private String later(long seconds) {
    return String.valueOf(chain.nowS + seconds);
  }

  private void happens(String name, Map<String, String> values) {
    block++;
    String hash = Bytes32.ZERO.hex();
    JobEvent event = new JobEvent(name, job.jobId(), values, block, 0, hash, hash);
    database.transaction(tx -> {
      feed.onBlock(List.of(event), chain.nowS, tx);
      return true;
    });
  }

  private JobView page() {
    JobQueryService jobs = new JobQueryService(database, chain);
    return JobView.of(ApiJson.MAPPER.valueToTree(jobs.full(jobs.find(job.orderHash().hex()))));
  }

  private void ruled(String code, String paid, boolean upheld) {
    happens("DisputeOpened", Map.of("resolveUntil", later(600)));
    assertThat(page())
        .returns("The verdict is disputed", JobView::headline)
        .returns("$0.80", JobView::escrow)
        .returns("$0.00", JobView::paid)
        .returns(false, JobView::over);
    chain.nowS += 100;
    happens(
        "DisputeResolved", Map.of("code", code, "paid", paid, "upheld", String.valueOf(upheld)));
  }

  @Test
  void oneThatIsOverturnedSaysWhyAndWhoGetsTheMoney() {
    happens("WrongEntryProven", Map.of("got", "7", "want", "-8"));
    ruled(FRAUD, "0", false);
    happens("JobSlashed", Map.of("taken", "1600000", "compensation", "400000"));
    assertThat(page())
        .returns("The verdict was overturned", JobView::headline)
        .returns("$0.00", JobView::paid)
        .returns("$0.80", JobView::refunded)
        .returns("$0.00", JobView::escrow)
        .returns(true, JobView::over);
    assertThat(page().lines())
        .extracting(JobLine::text)
        .contains(
            "an entry of the result was computed on chain: the provider reported 7; the correct value is -8",
            "the verdict is overturned and is now FRAUD: $0.00 goes to the provider, and the rest is refunded to you",
            "the provider's stake was slashed by $1.60, of which $0.40 go to you");
  }

  @Test
  void oneThatStandsIsAsItWas() {
    ruled(OK, PRICE, true);
    assertThat(page()).returns("$0.80", JobView::paid).returns("$0.00", JobView::refunded);
    assertThat(page().headline()).startsWith("Verified");
    assertThat(page().lines()).extracting(JobLine::text).contains("the verdict is upheld");
  }
}
