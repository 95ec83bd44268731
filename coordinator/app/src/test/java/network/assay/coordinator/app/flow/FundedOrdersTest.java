package network.assay.coordinator.app.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.client.assay.CallbackCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.coordinator.app.follower.JobProjection;
import network.assay.coordinator.app.jobs.JobKeeper;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.Submission;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DueEntries;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.match.HardwareAsk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Orders that a contract funded by its own call, and the result that it is told. */
@Tag("integration")
class FundedOrdersTest {
  private static final Address CONTRACT = TestParties.address(0xcc);
  private static final long GAS = 300_000;

  /** Takes a result, or does not; remembers what was delivered. */
  private static final class Told extends FakeChain {
    final Set<Long> delivered = new HashSet<>();
    boolean takes = true;
    int asked;

    @Override
    public boolean isDelivered(long jobId) {
      return delivered.contains(jobId);
    }

    @Override
    public Optional<Call> deliver(CallbackCalls.Shown shown) {
      asked++;
      return takes ? Optional.of(new Call(CONTRACT, new byte[0])) : Optional.empty();
    }
  }

  private final Told chain = new Told();
  private final JobProjection feed = new JobProjection((jobs, devices) -> {});
  private Database database;
  private OrderIntake intake;
  private JobKeeper keeper;
  private Order order;
  private Bytes32 hash;
  private long jobId;
  private int logIndex;

  @BeforeEach
  void aContractsOrder() {
    database = TestDatabase.empty();
    OfferService offerService = new OfferService(database, chain, () -> 7L);
    Placer placer = new Placer(database, chain, offerService, () -> 7L, Agents.NONE);
    keeper = new JobKeeper(database, chain, offerService, placer, () -> 7L, () -> {}, GAS);
    intake = new OrderIntake(database, chain, offerService, () -> 7L, () -> {});
    TestParties.offers(chain, offerService, 1, 10);
    order = order(CONTRACT, 0, GAS);
    hash = order.digest(chain.deployment().marketDomain());
    jobId = JobIds.of(hash, 1);
  }

  private Order order(Address callback, int lane, long gas) {
    Order o = TestParties.order(chain, 20, 5);
    return new Order(
        CONTRACT,
        o.specHash(),
        o.offerHash(),
        o.matcher(),
        o.deviceClass(),
        o.regions(),
        o.grade(),
        lane,
        o.amount(),
        o.priceMax(),
        o.feeBpsMax(),
        o.attemptsMax(),
        o.orderDeadline(),
        o.acceptWindowS(),
        o.runWindowS(),
        o.reportWindowS(),
        o.resultKey(),
        callback,
        gas,
        o.salt());
  }

  private OrderIntake.Taken handIn(Order any) {
    return intake.submit(
        Submission.funded(TestParties.spec().toBytes(), TestParties.INPUT, any, HardwareAsk.ANY));
  }

  private JobEvent event(String name, Map<String, String> values) {
    String block = "0x" + "00".repeat(32);
    return new JobEvent(name, jobId, values, 5, logIndex++, block, "0x" + "cd".repeat(32));
  }

  private JobEvent funded() {
    return event(
        "JobFunded",
        Map.of(
            "orderHash",
            hash.hex(),
            "consumer",
            CONTRACT.hex(),
            "amount",
            "20",
            "attempt",
            "1",
            "deadline",
            String.valueOf(chain.nowS + 600)));
  }

  private JobEvent assigned() {
    return event(
        "JobAssigned",
        Map.of(
            "offerHash",
            Keccak.hashUtf8("offer").hex(),
            "device",
            TestParties.key(1).address().hex(),
            "provider",
            TestParties.address(0xb1).hex(),
            "deviceIndex",
            "1",
            "price",
            "10",
            "acceptUntil",
            String.valueOf(chain.nowS + 30)));
  }

  private void block(JobState after, JobEvent... events) {
    database.transaction(tx -> {
      feed.onBlock(Arrays.asList(events), chain.nowS, tx);
      return true;
    });
    chain.states.put(jobId, after);
  }

  private Attempt attempt() {
    return database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
  }

  private List<Outbox.Kind> due() {
    return database.transaction(tx -> DueEntries.of(tx, 100)).stream()
        .map(Outbox.Entry::kind)
        .toList();
  }

  private void refused(Order any, String reason) {
    assertThatThrownBy(() -> handIn(any))
        .isInstanceOfSatisfying(
            RefusedException.class, r -> assertThat(r.reason()).isEqualTo(reason));
    int taken = database.transaction(tx -> Jobs.newest(tx, null, 10)).size();
    assertThat(taken).isZero();
  }

  @Test
  void whatNobodyFundedIsRefusedAndSoIsWhatIsOver() {
    refused(order, "NOT_FUNDED");
    refused(order(CONTRACT, 1, GAS), "UNSUPPORTED_LANE");
    chain.states.put(jobId, JobState.CANCELLED);
    refused(order, "ORDER_CONSUMED");
  }

  @Test
  void anOrderThatWasFundedBeforeItWasHandedInFindsANode() {
    block(JobState.FUNDED, funded());
    assertThat(handIn(order).fresh()).isTrue();
    assertThat(handIn(order).fresh()).isFalse();
    assertThat(attempt().state()).isEqualTo(JobState.FUNDED);
    assertThat(attempt().amount()).isEqualTo(BigInteger.valueOf(20));
    keeper.step();
    assertThat(due()).containsExactly(Outbox.Kind.JOIN);
  }

  @Test
  void oneThatTheFollowerHasNotSeenYetWaitsForItAndIsNeverPaidTwice() {
    chain.states.put(jobId, JobState.FUNDED);
    assertThat(handIn(order).fresh()).isTrue();
    keeper.step();
    assertThat(due()).isEmpty();
    block(JobState.FUNDED, funded());
    keeper.step();
    assertThat(due()).containsExactly(Outbox.Kind.JOIN);
  }

  @Test
  void whatAnotherCoordinatorJoinedIsForgotten() {
    block(JobState.FUNDED, funded());
    assertThat(kept()).isEqualTo(1);
    block(JobState.ASSIGNED, assigned());
    assertThat(kept()).isZero();
    block(JobState.ASSIGNED, funded(), assigned());
    assertThat(kept()).as("opened at once").isZero();
  }

  private int kept() {
    return database
        .transaction(tx ->
            tx.sql("SELECT count(*)::int FROM chain_events")
                .query((row, _) -> row.getInt(1))
                .list())
        .getFirst();
  }

  private void finished() {
    block(JobState.FUNDED, funded());
    OrderIntake.Taken _ = handIn(order);
    block(JobState.ASSIGNED, assigned());
    block(
        JobState.REPORTED,
        event(
            "JobReported",
            Map.of(
                "code",
                "1",
                "paid",
                "10",
                "challengeUntil",
                String.valueOf(chain.nowS + 4),
                "resultHash",
                Bytes32.ZERO.hex())));
  }

  @Test
  void aFinalResultIsDeliveredOnceAndThenNothingIsLeftToDo() {
    finished();
    keeper.step();
    assertThat(due()).as("not before FINAL").isEmpty();
    chain.nowS += 5;
    keeper.step();
    keeper.step();
    assertThat(due()).containsExactly(Outbox.Kind.DELIVER);
    assertThat(attempt().settled()).isFalse();
    database.transaction(tx -> tx.sql("UPDATE outbox SET state='DONE', claim=1").update());
    chain.delivered.add(jobId);
    keeper.step();
    assertThat(attempt().settled()).isTrue();
    assertThat(due()).isEmpty();
  }

  @Test
  void aContractThatWouldNotTakeItCostsNothingAndIsGivenUpInTheEnd() {
    chain.takes = false;
    finished();
    chain.nowS += 5;
    keeper.step();
    keeper.step();
    assertThat(chain.asked).as("not at every look").isEqualTo(1);
    assertThat(due()).isEmpty();
    assertThat(attempt().settled()).isFalse();
    chain.nowS += 3_600;
    keeper.step();
    assertThat(attempt().settled()).isTrue();
  }

  @Test
  void aCallbackThatIsTooDearIsLeftToOthers() {
    order = order(CONTRACT, 0, GAS + 1);
    hash = order.digest(chain.deployment().marketDomain());
    jobId = JobIds.of(hash, 1);
    finished();
    chain.nowS += 5;
    keeper.step();
    assertThat(attempt().settled()).isTrue();
    assertThat(chain.asked).isZero();
  }
}
