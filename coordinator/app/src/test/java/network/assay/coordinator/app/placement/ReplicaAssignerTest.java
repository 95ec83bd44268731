package network.assay.coordinator.app.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ReplicaGroup;
import network.assay.contracts.protocol.Replicas;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.follower.JobProjection;
import network.assay.coordinator.app.jobs.JobKeeper;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.orders.Submission;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DueEntries;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Outbox.Kind;
import network.assay.coordinator.match.HardwareAsk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who gets replicated work: whom a block draws, and nobody that anybody chose. */
@Tag("integration")
class ReplicaAssignerTest {
  private static final int OWNERS = 4;
  private static final long FUNDED_BLOCK = 50;

  private final FakeChain chain = new FakeChain();
  private final Eip712Domain market = chain.deployment().marketDomain();
  private final JobProjection feed = new JobProjection((jobs, devices) -> {});
  private Database database;
  private QuoteService quotes;
  private OrderIntake intake;
  private JobKeeper keeper;

  @BeforeEach
  void start() {
    database = TestDatabase.empty();
    OfferService offerService = new OfferService(database, chain, () -> 7L);
    Placer placer = new Placer(database, chain, offerService, () -> 7L, Agents.NONE);
    keeper = new JobKeeper(database, chain, offerService, placer, () -> 7L, () -> {}, 0);
    intake = new OrderIntake(database, chain, offerService, () -> 7L, () -> {});
    quotes =
        new QuoteService(
            chain,
            offerService,
            new QuoteService.Windows(600, 30, 60, 60),
            TestParties.COORDINATOR::sign);
    chain.balances.put(TestParties.CONSUMER.address(), BigInteger.valueOf(1_000));
    for (int device = 1; device <= OWNERS + 1; device++) {
      offers(offerService, device, Math.min(device, OWNERS)); // the last owner has two devices
    }
  }

  private void offers(OfferService offerService, int device, int owner) {
    Address address = TestParties.key(device).address();
    chain.devices.put(
        address, new Chain.Device(TestParties.address(owner), true, TestParties.DEVICE_CLASS));
    Offer t = TestParties.offer(device, 10 + device, chain.nowS + 10_000);
    Offer offer =
        new Offer(
            t.device(),
            t.deviceClass(),
            t.unit(),
            t.price(),
            t.durationMinS(),
            t.durationMaxS(),
            t.volumeMax(),
            t.concurrentMax(),
            t.regions(),
            Grade.REPLICATED.bit(),
            t.nonce(),
            t.expiry());
    offerService.put(
        offer,
        offer.sign(market, TestParties.key(device)),
        "device " + device,
        Set.of(ContainerJob.CAPABILITY),
        1);
  }

  private static JobSpec plain() {
    ContainerJob job =
        new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("work"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("a", 1, 10)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 10_000, 1_000));
    return JobSpec.ofContainer(
        job, ContentRoot.of(TestParties.NO_FILES), TestParties.NO_FILES.length, 1_000);
  }

  private QuoteService.Listed listed(int count) {
    return quotes.list(
        new QuoteService.Ask(
            plain().toBytes(),
            Grade.REPLICATED,
            Bytes32.ZERO,
            HardwareAsk.ANY,
            0,
            BigInteger.valueOf(100),
            Optional.empty()),
        count,
        Optional.empty());
  }

  private static Order order(QuoteService.Listed listed, byte[] spec, int seat) {
    Order t = listed.order();
    return new Order(
        TestParties.CONSUMER.address(),
        JobSpec.hash(spec),
        t.offerHash(),
        t.matcher(),
        t.deviceClass(),
        t.regions(),
        t.grade(),
        t.lane(),
        t.amount(),
        t.priceMax(),
        t.feeBpsMax(),
        t.attemptsMax(),
        t.orderDeadline(),
        t.acceptWindowS(),
        t.runWindowS(),
        t.reportWindowS(),
        Keccak.hashUtf8("result key"),
        t.callback(),
        t.callbackGas(),
        ReplicaGroup.salt(0x77_00, seat));
  }

  private OrderIntake.Taken submit(byte[] spec, Order order) {
    BigInteger before = BigInteger.valueOf(chain.nowS + 600);
    Bytes32 hash = order.digest(market);
    PaymentAuthorization pay =
        PaymentAuthorization.forOrder(
            order, hash, chain.deployment().vault(), BigInteger.ZERO, before);
    return intake.submit(
        new Submission(
            spec,
            TestParties.NO_FILES,
            order,
            new Payment(
                0,
                before.longValueExact(),
                TestParties.CONSUMER.sign(pay.digest(chain.deployment().tokenDomain())))));
  }

  private void funded(Order order, long block) {
    Bytes32 hash = order.digest(market);
    long jobId = JobIds.of(hash, 1);
    JobEvent event =
        new JobEvent(
            "JobFunded",
            jobId,
            Map.of(
                "orderHash",
                hash.hex(),
                "consumer",
                order.consumer().hex(),
                "amount",
                order.amount().toString(),
                "attempt",
                "1",
                "deadline",
                String.valueOf(order.orderDeadline())),
            block,
            0,
            "0x" + "00".repeat(32),
            "0x" + "cd".repeat(32));
    database.transaction(tx -> {
      feed.onBlock(List.of(event), chain.nowS, tx);
      return tx.sql("UPDATE outbox SET state='DONE', claim=1 WHERE kind='OPEN' AND job_id=?", jobId)
          .update();
    });
    chain.states.put(jobId, JobState.FUNDED);
  }

  private long due(Kind kind) {
    return database.transaction(tx -> DueEntries.of(tx, 100)).stream()
        .filter(entry -> entry.kind() == kind)
        .count();
  }

  @Test
  void theBlockAfterTheLastPaymentDrawsAndNobodyElseIsJoined() {
    QuoteService.Listed listed = listed(3);
    Replicas replicas = JobSpec.parse(listed.spec()).replicas().orElseThrow();
    assertThat(replicas.offers()).as("one for each owner").hasSize(OWNERS);
    List<Order> orders = new ArrayList<>();
    for (int seat = 0; seat < 3; seat++) {
      orders.add(order(listed, listed.spec(), seat));
      assertThat(submit(listed.spec(), orders.getLast()).fresh()).isTrue();
    }
    assertThat(due(Kind.OPEN)).isEqualTo(3);
    funded(orders.get(0), FUNDED_BLOCK);
    funded(orders.get(1), FUNDED_BLOCK + 1);
    chain.headBlock = FUNDED_BLOCK + 100;
    keeper.step();
    assertThat(due(Kind.JOIN)).as("one is not paid for yet").isZero();
    funded(orders.get(2), FUNDED_BLOCK + 3);
    chain.headBlock = FUNDED_BLOCK + 5;
    keeper.step();
    assertThat(due(Kind.JOIN)).as("the block may still be dropped").isZero();
    chain.headBlock = FUNDED_BLOCK + 6;
    keeper.step();
    keeper.step();
    assertThat(due(Kind.JOIN)).isEqualTo(3);
    List<ReplicaGroup.Member> drawn =
        ReplicaGroup.of(orders.getFirst(), replicas, market)
            .draw(chain.blockHash(FUNDED_BLOCK + 4).orElseThrow());
    for (int seat = 0; seat < 3; seat++) {
      long jobId = JobIds.of(orders.get(seat).digest(market), 1);
      assertThat(database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow().offerHash())
          .isEqualTo(drawn.get(seat).offerHash());
    }
  }

  @Test
  void aListThatTheConsumerWroteIsRefusedAndSoIsAnOldOne() {
    QuoteService.Listed listed = listed(2);
    Replicas ours = JobSpec.parse(listed.spec()).replicas().orElseThrow();
    TreeMap<Address, Bytes32> friends = new TreeMap<>(ours.offers());
    friends.remove(friends.firstKey());
    Replicas his =
        new Replicas(
            2,
            friends,
            ours.listedUntilS(),
            TestParties.CONSUMER.sign(Replicas.listDigest(friends, ours.listedUntilS())),
            Optional.empty());
    byte[] spec = plain().replicated(his).toBytes();
    refused(spec, order(listed, spec, 0), "OLD_LIST");
    chain.nowS = ours.listedUntilS() + 1;
    refused(listed.spec(), order(listed, listed.spec(), 0), "OLD_LIST");
  }

  private void refused(byte[] spec, Order order, String reason) {
    assertThatThrownBy(() -> submit(spec, order))
        .isInstanceOfSatisfying(
            RefusedException.class, r -> assertThat(r.reason()).isEqualTo(reason));
  }

  @Test
  void moreReplicasThanOwnersAreRefusedBeforeAnybodyPays() {
    assertThatThrownBy(() -> listed(OWNERS + 1))
        .isInstanceOfSatisfying(
            RefusedException.class, r -> assertThat(r.reason()).isEqualTo("NO_OFFER"));
  }
}
