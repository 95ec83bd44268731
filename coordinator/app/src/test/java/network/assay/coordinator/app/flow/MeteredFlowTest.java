package network.assay.coordinator.app.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TopUp;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.Sender;
import network.assay.coordinator.app.follower.JobProjection;
import network.assay.coordinator.app.jobs.JobKeeper;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.Submission;
import network.assay.coordinator.app.orders.TopUpService;
import network.assay.coordinator.app.outbox.OutboxWorker;
import network.assay.coordinator.app.placement.EarlyAccepts;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Billing;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DueEntries;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.SessionRows;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.pay.Tickets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs that are paid by the second: opened with the Accept or not at all, topped up, closed. */
@Tag("integration")
class MeteredFlowTest {
  private static final Optional<String> UNACCEPTED = Optional.of("WrongSigner(0x1, 0x2)");

  private final FakeChain chain = new FakeChain();
  private final FakeMetered market = new FakeMetered();
  private final List<Long> asked = new CopyOnWriteArrayList<>();
  private final Agents agents =
      new Agents() {
        @Override
        public boolean isConnected(Address device) {
          return true;
        }

        @Override
        public void ask(long jobId) {
          asked.add(jobId);
        }
      };
  private Database database;
  private OfferService offerService;
  private Placer placer;
  private OrderIntake intake;
  private TopUpService topUps;

  @BeforeEach
  void start() {
    chain.seconds = Optional.of(market);
    database = TestDatabase.empty();
    offerService = new OfferService(database, chain, () -> 7L);
    placer = new Placer(database, chain, offerService, () -> 7L, agents);
    intake =
        new OrderIntake(
            database, chain, offerService, () -> 7L, () -> {}, agents, OrderIntake.Storage.NONE);
    topUps = new TopUpService(database, chain, () -> 7L, () -> {});
    chain.balances.put(TestParties.CONSUMER.address(), BigInteger.valueOf(1_000));
    TestParties.offers(chain, offerService, 1, 10);
    offersSeconds(1, 3);
    offersSeconds(2, 4);
  }

  private Eip712Domain terms() {
    return chain.deployment().markets().ofUnit(Offer.RATE);
  }

  private void offersSeconds(int device, long price) {
    Address address = TestParties.key(device).address();
    chain.devices.put(
        address,
        new Chain.Device(TestParties.address(0xb0 + device), true, TestParties.DEVICE_CLASS));
    Offer o = TestParties.offer(device, price, chain.nowS + 10_000);
    Offer offer =
        new Offer(
            address,
            o.deviceClass(),
            Offer.RATE,
            o.price(),
            5,
            3_600,
            o.volumeMax(),
            4,
            1,
            Grade.ACCEPTED.bit(),
            1,
            o.expiry());
    offerService.put(
        offer,
        offer.sign(terms(), TestParties.key(device)),
        "seconds " + device,
        Set.of(ContainerJob.CAPABILITY),
        1);
  }

  private static JobSpec container() {
    return JobSpec.ofContainer(
        new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("true"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("out", 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000)),
        ContentRoot.of(TestParties.NO_FILES),
        TestParties.NO_FILES.length,
        100_000);
  }

  private static JobSpec machineOfService(String word) {
    var terms = new ServiceTerms("web", 80, "", Optional.empty(), List.of());
    ContainerJob plain = container().container().orElseThrow();
    ContainerJob machine =
        new ContainerJob(
                plain.image(),
                "",
                List.of(word),
                new TreeMap<>(terms.toVariables()),
                plain.outputs(),
                List.of(),
                plain.limits())
            .with(ContainerFeature.VOUCHERS)
            .with(ContainerFeature.WRITABLE_ROOT)
            .with(ContainerFeature.RENTAL)
            .with(ContainerFeature.HTTP_SERVICE);
    return JobSpec.ofContainer(
        machine, ContentRoot.of(TestParties.NO_FILES), TestParties.NO_FILES.length, 100_000);
  }

  @Test
  void aServiceThatItsWalletHasStoppedGetsNoFurtherMachine() {
    Submission first = submission(machineOfService("first"));
    var job =
        new Jobs.Job(
            first.order().digest(terms()),
            first.order(),
            first.spec(),
            first.payment(),
            1,
            7,
            Offer.RATE);
    database.run(tx -> {
      boolean _ = Jobs.insert(tx, job, TestParties.NO_FILES);
      Billing.endByWallet(tx, job);
    });
    assertThatThrownBy(() -> intake.submit(submission(machineOfService("next"))))
        .hasMessageContaining("The wallet has stopped this service");
  }

  /** 300 for a start, at 5 a second at most. */
  private Submission submission(JobSpec spec) {
    Order o = TestParties.order(chain, 300, 5);
    Order order =
        new Order(
            o.consumer(),
            JobSpec.hash(spec.toBytes()),
            o.offerHash(),
            o.matcher(),
            o.deviceClass(),
            0,
            spec.container().isPresent() ? Grade.ACCEPTED.code() : Grade.SAMPLED.code(),
            o.lane(),
            o.amount(),
            BigInteger.valueOf(5),
            o.feeBpsMax(),
            1,
            o.orderDeadline(),
            o.acceptWindowS(),
            120,
            o.reportWindowS(),
            o.resultKey(),
            o.callback(),
            0,
            o.salt());
    BigInteger before = BigInteger.valueOf(chain.nowS + 600);
    PaymentAuthorization pay =
        PaymentAuthorization.forOrder(
            order, order.digest(terms()), chain.deployment().vault(), BigInteger.ZERO, before);
    return new Submission(
        spec.toBytes(),
        spec.container().isPresent() ? TestParties.NO_FILES : TestParties.INPUT,
        order,
        new Payment(
            0,
            before.longValueExact(),
            TestParties.CONSUMER.sign(pay.digest(chain.deployment().tokenDomain()))),
        Bytes32.ZERO,
        HardwareAsk.ANY,
        Offer.RATE);
  }

  private OrderIntake.Taken submit() {
    chain.revert = UNACCEPTED;
    OrderIntake.Taken taken = intake.submit(submission(container()));
    chain.revert = Optional.empty();
    return taken;
  }

  private Attempt attempt(long jobId) {
    return database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
  }

  private void passTheWait() {
    database.transaction(
        tx -> tx.sql("UPDATE outbox SET not_before=now() - interval '1 s'").update());
  }

  private void work() {
    new OutboxWorker(database, chain, chain, offerService, placer, () -> 7L, "one").step();
  }

  private void workUntil(String what, BooleanSupplier done) {
    OutboxWorker worker =
        new OutboxWorker(database, chain, chain, offerService, placer, () -> 7L, "one");
    Await.until(
        what,
        () -> {
          worker.step();
          return done.getAsBoolean();
        });
  }

  @Test
  void sessionsTakeNoCapacityFromJobs() {
    Address device = TestParties.key(1).address();
    for (long id = 1; id <= 3; id++) {
      var session =
          new SessionRows.Session(
              id,
              device,
              device,
              device,
              TestParties.MODEL,
              BigInteger.ONE,
              BigInteger.TEN,
              0,
              SessionRows.State.OPEN,
              Tickets.NONE,
              0,
              null,
              0);
      database.transaction(tx -> SessionRows.add(tx, session, 7));
    }
    market.active = 4; // The three sessions, and one job that is paid by the second.
    TestParties.offers(chain, offerService, 1, 9);

    assertThat(offerService.shown(10))
        .filteredOn(shown -> shown.view().offer().unit() == Offer.FIXED)
        .extracting(shown -> shown.view().concurrentLeft())
        .containsExactly(3);
  }

  @Test
  void whatIsBuiltInIsNotSoldByTheSecond() {
    assertThatThrownBy(() -> intake.submit(submission(TestParties.spec())))
        .isInstanceOfSatisfying(
            RefusedException.class,
            r -> assertThat(r.reason()).isEqualTo("METERED_NEEDS_CONTAINER"));
  }

  @Test
  void whatTheMarketRefusesForAnotherReasonIsNotTaken() {
    chain.revert = Optional.of("PriceTooHigh(4, 3)");
    assertThatThrownBy(() -> intake.submit(submission(container())))
        .isInstanceOfSatisfying(
            RefusedException.class,
            r -> assertThat(r.reason()).isIn("OPEN_WOULD_REVERT", "NO_OFFER"));
    assertThat(owed(Outbox.Kind.OPEN)).isZero();
  }

  @Test
  void oneTransactionOpensItWithTheAcceptOfTheCheapestSecond() throws Exception {
    OrderIntake.Taken taken = submit();
    assertThat(JobIds.isMetered(taken.jobId())).isTrue();
    assertThat(asked).containsExactly(taken.jobId());
    work();
    assertThat(chain.executed).as("it waits for the Accept").isEmpty();
    Accept accept =
        new Accept(
            taken.jobId(),
            taken.orderHash(),
            attempt(taken.jobId()).offerHash(),
            container().inputRoot());
    EarlyAccepts accepts = new EarlyAccepts(database, chain, () -> 7L, () -> {});
    Secp256k1.PrivateKey device = TestParties.key(1);
    Signature elsewhere = accept.sign(chain.deployment().marketDomain(), device);
    assertThatThrownBy(() -> accepts.take(accept, elsewhere))
        .hasMessageContaining("WRONG_SIGNATURE");
    accepts.take(accept, accept.sign(terms(), device));
    workUntil("the opening transaction", () -> !chain.executed.isEmpty());
    assertThat(chain.executed)
        .containsExactly("openAccepted/" + JobIds.text(taken.jobId()) + "/" + device.address());
  }

  @Test
  void whoDoesNotAcceptIsReplacedAndTheNextOneIsAsked() throws Exception {
    OrderIntake.Taken taken = submit();
    passTheWait();
    chain.refuseNext = Optional.of(new Sender.Failed("", "WrongSigner", "WrongSigner(0x1, 0x2)"));
    // The refusal is recorded first, its consequence in a transaction of its own.
    workUntil("the next device to be asked", () -> asked.size() >= 2);
    assertThat(chain.executed).isEmpty();
    assertThat(asked).containsExactly(taken.jobId(), taken.jobId());
    assertThat(attempt(taken.jobId()).device()).isEqualTo(TestParties.key(2).address());
    database.run(tx ->
        assertThat(tx.sql("SELECT text FROM notes").query(String.class).list())
            .contains("OPEN refused: the device did not answer in time"));
  }

  private long running() {
    OrderIntake.Taken taken = submit();
    long jobId = taken.jobId();
    JobEvent opened =
        new JobEvent(
            "RateJobOpened",
            jobId,
            Map.ofEntries(
                Map.entry("orderHash", taken.orderHash().hex()),
                Map.entry("consumer", TestParties.CONSUMER.address().hex()),
                Map.entry("offerHash", Bytes32.ZERO.hex()),
                Map.entry("device", TestParties.key(1).address().hex()),
                Map.entry("provider", TestParties.address(0xb1).hex()),
                Map.entry("deviceIndex", "1"),
                Map.entry("price", "3"),
                Map.entry("funded", "300"),
                Map.entry("epoch", "1"),
                Map.entry("runUntil", String.valueOf(chain.nowS + 100))),
            5,
            0,
            "0x" + "00".repeat(32),
            "0x" + "cd".repeat(32));
    database.transaction(tx -> {
      new JobProjection((jobs, devices) -> {}).onBlock(List.of(opened), chain.nowS, tx);
      return true;
    });
    chain.states.put(jobId, JobState.RUNNING);
    return jobId;
  }

  private TopUpService.Asked more(long jobId, long funded, long amount, Secp256k1.PrivateKey by) {
    TopUp topUp = new TopUp(jobId, BigInteger.valueOf(funded), BigInteger.valueOf(amount));
    BigInteger before = BigInteger.valueOf(chain.nowS + 600);
    PaymentAuthorization pay =
        PaymentAuthorization.forTopUp(
            topUp,
            topUp.digest(terms()),
            TestParties.CONSUMER.address(),
            chain.deployment().vault(),
            BigInteger.ZERO,
            before);
    return new TopUpService.Asked(
        topUp.funded(),
        topUp.amount(),
        new Payment(
            0, before.longValueExact(), by.sign(pay.digest(chain.deployment().tokenDomain()))));
  }

  private Jobs.Job job(long jobId) {
    return database.transaction(tx -> Jobs.findByJobId(tx, jobId)).orElseThrow();
  }

  private long owed(Outbox.Kind kind) {
    return database.transaction(tx -> DueEntries.of(tx, 99)).stream()
        .filter(entry -> entry.kind() == kind)
        .count();
  }

  private static void refused(
      String reason, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RefusedException.class, r -> assertThat(r.reason()).isEqualTo(reason));
  }

  @Test
  void onlyItsConsumerTopsUpARunningJobAndOnce() {
    OrderIntake.Taken unopened = submit();
    refused(
        "NOT_RUNNING",
        () ->
            topUps.take(
                job(unopened.jobId()), more(unopened.jobId(), 300, 50, TestParties.CONSUMER)));
    long jobId = running();
    refused(
        "WRONG_PAYMENT_SIGNATURE",
        () -> topUps.take(job(jobId), more(jobId, 300, 50, TestParties.key(9))));
    chain.revert = Optional.of("WrongFunded(200, 300)");
    refused(
        "TOP_UP_WOULD_REVERT",
        () -> topUps.take(job(jobId), more(jobId, 200, 50, TestParties.CONSUMER)));
    chain.revert = Optional.empty();
    assertThat(owed(Outbox.Kind.TOP_UP)).isZero();
    topUps.take(job(jobId), more(jobId, 300, 50, TestParties.CONSUMER));
    topUps.take(job(jobId), more(jobId, 300, 50, TestParties.CONSUMER));
    assertThat(owed(Outbox.Kind.TOP_UP)).isEqualTo(1);
  }

  @Test
  void itIsClosedOnlyWhenNoVerdictIsTakenAnyMore() {
    long jobId = running();
    market.closesAt = chain.nowS + 130;
    JobKeeper keeper = new JobKeeper(database, chain, offerService, placer, () -> 7L, () -> {}, 0);
    chain.nowS += 130;
    keeper.step();
    assertThat(owed(Outbox.Kind.EXPIRE)).isZero();
    chain.nowS += 1;
    keeper.step();
    assertThat(owed(Outbox.Kind.EXPIRE)).isEqualTo(1);
    assertThat(attempt(jobId).state()).isEqualTo(JobState.RUNNING);
  }

  @Test
  void aRestartKnowsBothOffersOfADeviceAndItsMeteredJobs() {
    long jobId = running();
    assertThat(offerService.size()).isEqualTo(1);
    OfferService fresh = new OfferService(database, chain, () -> 7L);
    fresh.load();
    assertThat(fresh.shown(9))
        .extracting(shown -> shown.standing().offer().unit())
        .containsExactly(Offer.FIXED, Offer.RATE, Offer.RATE);
    assertThat(job(jobId).isMetered()).isTrue();
    assertThat(job(jobId).jobId()).isEqualTo(jobId);
  }
}
