package network.assay.coordinator.app.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.outbox.OutboxWorker;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DueEntries;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Outbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An order whose device does not accept is another's before anything is paid; only where nobody
 * else can take it does it go on chain with the device that it has.
 */
@Tag("integration")
class AcceptRequestsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Address FIRST = TestParties.key(1).address();
  private static final Address SECOND = TestParties.key(2).address();

  private final FakeChain chain = new FakeChain();
  private final Set<Address> connected = Collections.synchronizedSet(new HashSet<>());
  private final List<Address> asked = Collections.synchronizedList(new ArrayList<>());
  private final Set<Address> lookedUp = Collections.synchronizedSet(new HashSet<>());
  private Database database;
  private OfferService offerService;
  private Placer placer;

  private final Agents agents =
      new Agents() {
        @Override
        public boolean isConnected(Address device) {
          lookedUp.add(device);
          return connected.contains(device);
        }

        @Override
        public void ask(long jobId) {
          asked.add(deviceOf(jobId));
        }
      };

  @BeforeEach
  void twoDevicesOffer() {
    database = TestDatabase.empty();
    offerService = new OfferService(database, chain, () -> 7L);
    placer = new Placer(database, chain, offerService, () -> 7L, Agents.NONE);
    chain.balances.put(TestParties.CONSUMER.address(), java.math.BigInteger.valueOf(1_000));
    TestParties.offers(chain, offerService, 1, 10);
    TestParties.offers(chain, offerService, 2, 11);
    connected.addAll(List.of(FIRST, SECOND));
  }

  private Address deviceOf(long jobId) {
    return database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow().device();
  }

  private OrderIntake.Taken submit(AcceptRequests devices) {
    return new OrderIntake(
            database, chain, offerService, () -> 7L, () -> {}, devices, OrderIntake.Storage.NONE)
        .submit(TestParties.submission(chain, TestParties.order(chain, 20, 5)));
  }

  private AcceptRequests devices(Duration silence) {
    return new AcceptRequests(agents, database, placer, silence);
  }

  /** A row that somebody looks at in that moment is skipped, and sent by the next step. */
  private void sendAll() throws InterruptedException {
    OutboxWorker worker =
        new OutboxWorker(database, chain, chain, offerService, placer, () -> 7L, "us");
    Await.until(
        "a step that sends the request",
        () -> {
          database.transaction(
              tx -> tx.sql("UPDATE outbox SET not_before=now() - interval '1 s'").update());
          worker.step();
          return !chain.executed.isEmpty();
        });
  }

  @Test
  void aSilentDeviceLosesTheOrderToTheNextAndNothingIsOnChainOfIt() throws Exception {
    OrderIntake.Taken taken = submit(devices(Duration.ofMillis(50)));
    Await.until("both devices to be asked", () -> asked.equals(List.of(FIRST, SECOND)));
    assertThat(deviceOf(taken.jobId())).isEqualTo(SECOND);
    assertThat(chain.executed).isEmpty();
    sendAll();
    assertThat(chain.executed).containsExactly("open/" + JobIds.text(taken.jobId()) + "/" + SECOND);
  }

  @Test
  void whoDeclinesOrHangsUpIsFollowedAtOnce() throws Exception {
    AcceptRequests devices = devices(LONG);
    OrderIntake.Taken taken = submit(devices);
    devices.answered(taken.jobId(), SECOND, false); // has nothing to say here
    assertThat(asked).containsExactly(FIRST);
    devices.answered(taken.jobId(), FIRST, false);
    Await.until("both devices to be asked", () -> asked.equals(List.of(FIRST, SECOND)));
    TestParties.offers(chain, offerService, 3, 12);
    connected.add(TestParties.key(3).address());
    devices.hungUp(SECOND);
    Await.until("a third request", () -> asked.size() == 3);
    assertThat(deviceOf(taken.jobId())).isEqualTo(TestParties.key(3).address());
  }

  @Test
  void whereNobodyElseCanBeAskedTheOrderGoesOnChainWithTheDeviceThatItHas() throws Exception {
    connected.remove(SECOND);
    AcceptRequests devices = devices(LONG);
    OrderIntake.Taken taken = submit(devices);
    lookedUp.clear();
    devices.answered(taken.jobId(), FIRST, false);
    Await.until("the search for another device", () -> lookedUp.contains(SECOND));
    sendAll();
    assertThat(chain.executed).containsExactly("open/" + JobIds.text(taken.jobId()) + "/" + FIRST);
  }

  private Jobs.Attempt attempt(long jobId) {
    return database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
  }

  private void awaitUnfunded(long jobId, String reason) throws InterruptedException {
    Await.until("the order to end", () -> attempt(jobId).settled());
    assertThat(attempt(jobId).unplaced()).contains(reason);
    assertThat(placer.place(jobId)).as("placed again by the keeper").isFalse();
    assertThat(database.<List<Outbox.Entry>>transaction(tx -> DueEntries.of(tx, 10))).isEmpty();
    assertThat(chain.executed).isEmpty();
  }

  @Test
  void anOrderThatEveryDeviceDeclinesIsNotFundedAndSaysWhy() throws Exception {
    AcceptRequests devices = devices(LONG);
    long jobId = submit(devices).jobId();
    devices.declined(jobId, FIRST, "UNSUPPORTED_WORK: too much memory");
    Await.until("both devices to be asked", () -> asked.equals(List.of(FIRST, SECOND)));
    devices.declined(jobId, SECOND, "DECLINED: this agent is being drained");
    awaitUnfunded(jobId, "this agent is being drained");
    Await.until(
        "both devices to be free",
        () ->
            offerService.shown(10).stream().allMatch(shown -> shown.view().concurrentLeft() == 4));
  }

  @Test
  void aDeclineAfterTheSilenceStillKeepsTheOrderUnfunded() throws Exception {
    offerService.hungUp(SECOND);
    long jobId = submit(devices(LONG)).jobId();
    devices(LONG).declined(jobId, FIRST, "UNUSABLE_INPUT: NOT_UTF8"); // It follows no round.
    awaitUnfunded(jobId, "NOT_UTF8");
  }

  @Test
  void aDeviceThatWasOnlySilentGetsTheOrderBackWhenTheOthersDecline() throws Exception {
    AcceptRequests devices = devices(LONG);
    long jobId = submit(devices).jobId();
    devices.answered(jobId, FIRST, false);
    Await.until("both devices to be asked", () -> asked.equals(List.of(FIRST, SECOND)));
    devices.declined(jobId, SECOND, "UNSUPPORTED_WORK: too much memory");
    Await.until("a third request", () -> asked.equals(List.of(FIRST, SECOND, FIRST)));
    sendAll();
    assertThat(chain.executed).containsExactly("open/" + JobIds.text(jobId) + "/" + FIRST);
  }

  @Test
  void aFailedCallIsNoDecline() throws Exception {
    offerService.hungUp(SECOND);
    long jobId = submit(devices(LONG)).jobId();
    devices(LONG).declined(jobId, FIRST, "coordinator: UNAVAILABLE the database is not responding");
    sendAll();
    assertThat(chain.executed).containsExactly("open/" + JobIds.text(jobId) + "/" + FIRST);
  }

  @Test
  void aDeclineCannotEndAnOrderThatASenderMayHave() {
    long jobId = submit(devices(LONG)).jobId();
    database.transaction(
        tx -> tx.sql("UPDATE outbox SET not_before=now() - interval '1 s'").update());
    database.transaction(tx -> Outbox.claim(tx, "us", Duration.ofSeconds(5), 10));
    devices(LONG).declined(jobId, FIRST, "UNSUPPORTED_WORK: too much memory");
    assertThat(attempt(jobId).settled()).isFalse();
    assertThat(deviceOf(jobId)).isEqualTo(FIRST);
  }

  @Test
  void whatASenderMayHaveIsNobodyElsesAnyMore() {
    AcceptRequests devices = devices(LONG);
    OrderIntake.Taken taken = submit(devices);
    database.transaction(
        tx -> tx.sql("UPDATE outbox SET not_before=now() - interval '1 s'").update());
    List<Outbox.Claimed> claimed =
        database.transaction(tx -> Outbox.claim(tx, "us", Duration.ofSeconds(5), 10));
    assertThat(claimed).hasSize(1);
    assertThat(placer.passOn(taken.jobId(), Set.of(FIRST), connected::contains, LONG)).isEmpty();
    assertThat(deviceOf(taken.jobId())).isEqualTo(FIRST);
  }

  @Test
  void aMachineThatHungUpGetsNothingUntilItIsHeardOf() {
    offerService.hungUp(FIRST);
    offerService.refresh(FIRST); // whatever the chain says of it
    assertThat(deviceOf(submit(devices(LONG)).jobId())).isEqualTo(SECOND);
    offerService.hungUp(SECOND);
    assertThatThrownBy(() ->
            new OrderIntake(database, chain, offerService, () -> 7L, () -> {})
                .submit(TestParties.submission(chain, TestParties.order(chain, 20, 6))))
        .isInstanceOfSatisfying(
            RefusedException.class, r -> assertThat(r.reason()).isEqualTo("NO_OFFER"));
    assertThat(offerService.heard(FIRST)).isTrue();
    assertThat(offerService.heard(FIRST)).isFalse();
    long again =
        new OrderIntake(database, chain, offerService, () -> 7L, () -> {})
            .submit(TestParties.submission(chain, TestParties.order(chain, 20, 7)))
            .jobId();
    assertThat(deviceOf(again)).isEqualTo(FIRST);
  }
}
