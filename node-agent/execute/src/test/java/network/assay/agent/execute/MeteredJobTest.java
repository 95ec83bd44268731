package network.assay.agent.execute;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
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
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A container that is paid by the second: whom the agent takes it from, and when it ends it. */
class MeteredJobTest {
  private static final long RUN_UNTIL_S = World.NOW_S + 60;
  private static final long PRICE = 5;

  private final World world = new World();
  private final Eip712Domain metered =
      Eip712Domain.assay(31_337, Address.fromHex("0x" + "44".repeat(20)));
  private final DeviceProfile self =
      DeviceProfile.in(
          new Markets(world.market, Optional.of(metered)),
          world.committeeDomain,
          world.device.address(),
          world.provider);
  private final JobMachine machine = new JobMachine(self, world.policy);
  private AgentJob job;
  private List<Effect> wants = List.of();
  private long nowS = World.NOW_S;

  private static JobSpec container() {
    return JobSpec.ofContainer(
        new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("true"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("out", 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 120_000, 1_000)),
        ContentRoot.of(World.INPUT),
        World.INPUT.length,
        100_000);
  }

  private Offer offer() {
    Offer o = world.offer;
    return new Offer(
        o.device(),
        o.deviceClass(),
        Offer.RATE,
        BigInteger.valueOf(PRICE),
        o.durationMinS(),
        o.durationMaxS(),
        o.volumeMax(),
        o.concurrentMax(),
        o.regions(),
        Grade.ACCEPTED.bit(),
        o.nonce(),
        o.expiry());
  }

  private Order order(JobSpec spec, long amount) {
    Order o = world.order(PRICE, 180, Grade.ACCEPTED.code(), Bytes32.ZERO);
    return new Order(
        o.consumer(),
        JobSpec.hash(spec.toBytes()),
        o.offerHash(),
        o.matcher(),
        o.deviceClass(),
        o.regions(),
        o.grade(),
        o.lane(),
        BigInteger.valueOf(amount),
        o.priceMax(),
        o.feeBpsMax(),
        o.attemptsMax(),
        o.orderDeadline(),
        o.acceptWindowS(),
        o.runWindowS(),
        o.reportWindowS(),
        o.resultKey(),
        o.callback(),
        o.callbackGas(),
        o.salt());
  }

  private Admission.Result examine(JobSpec spec, long amount, Eip712Domain signedFor) {
    Order order = order(spec, amount);
    Offer offer = offer();
    return Admission.examine(
        new Assignment(
            JobIds.metered(order.digest(metered), 1),
            order,
            new Signed<>(offer, offer.sign(signedFor, world.device)),
            spec.toBytes()),
        self,
        _ -> true);
  }

  private static void refused(Admission.Result result, String reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            Admission.Refused.class, r -> assertThat(r.reason()).isEqualTo(reason));
  }

  @Test
  void anOfferSignedForTheMarketOfFixedPricesIsRefused() {
    refused(examine(container(), 300, world.market), "NOT_OUR_OFFER");
  }

  @Test
  void moreOrLessTimeThanIsOfferedIsRefused() {
    refused(examine(container(), 9 * PRICE, metered), "RUN_WINDOW_NOT_OFFERED");
    refused(examine(container(), 3_601 * PRICE, metered), "RUN_WINDOW_NOT_OFFERED");
  }

  @Test
  void whatIsBuiltInIsNotSoldByTheSecond() {
    refused(examine(world.spec, 300, metered), "METERED_NEEDS_CONTAINER");
  }

  @BeforeEach
  void begin() {
    assertThat(examine(container(), 300, metered))
        .isInstanceOfSatisfying(
            Admission.Admitted.class,
            admitted -> job = AgentJob.admitted(admitted.ticket(), new Moment(nowS, 0)));
    assertThat(JobIds.isMetered(job.jobId())).isTrue();
  }

  private void happens(Event event) {
    JobMachine.Step step = machine.step(job, event, new Moment(nowS, nowS * 1_000));
    job = step.job();
    wants = step.effects();
  }

  private void runsUntil(long untilS) {
    happens(new Event.ChainSeen(world.facts(JobState.RUNNING, untilS)));
  }

  private void executing() {
    runsUntil(RUN_UNTIL_S);
    happens(new Event.InputVerified());
    happens(new Event.CommitteeSeen(world.committee));
    happens(new Event.NoncesFixed());
  }

  @Test
  void whenItsMoneyIsUsedUpItIsEndedAndWhatItLeftIsCommitted() {
    executing();
    nowS = RUN_UNTIL_S - 2;
    happens(new Event.Tick());
    assertThat(wants).containsExactly(new Effect.Execute(), new Effect.CheckStop());
    nowS = RUN_UNTIL_S - 1;
    happens(new Event.Tick());
    assertThat(job.phase()).isEqualTo(Phase.EXECUTING);
    assertThat(wants).containsExactly(new Effect.Execute(), new Effect.EndRun());
    happens(new Event.WorkCommitted(Keccak.hashUtf8("bundle")));
    assertThat(job.phase()).isEqualTo(Phase.COMMITTED);
    assertThat(wants).as("its market takes no commitments").doesNotContain(new Effect.PostCommit());
  }

  @Test
  void aTopUpLetsItRunOnAndAStopEndsIt() {
    executing();
    runsUntil(RUN_UNTIL_S + 30);
    nowS = RUN_UNTIL_S;
    happens(new Event.Tick());
    assertThat(wants).containsExactly(new Effect.Execute(), new Effect.CheckStop());
    runsUntil(RUN_UNTIL_S + 1);
    assertThat(wants).containsExactly(new Effect.Execute(), new Effect.EndRun());
  }

  @Test
  void whatNeverBeganInItsPaidTimeIsGivenUp() {
    runsUntil(RUN_UNTIL_S);
    nowS = RUN_UNTIL_S;
    happens(new Event.InputVerified());
    assertThat(job.phase()).isEqualTo(Phase.FAILING);
    assertThat(wants).containsExactly(new Effect.SubmitFail("OUT_OF_TIME"));
  }

  @Test
  void onlyAJobThatEndedAWhileAgoAwaitsItsClose() {
    for (Phase phase : Phase.values()) {
      AgentJob entered = job.at(phase, "", new Moment(nowS, 0));
      assertThat(entered.awaitsClose(new Moment(nowS, 119_000))).isFalse();
      assertThat(entered.awaitsClose(new Moment(nowS, 120_000)))
          .isEqualTo(phase == Phase.FAILING || phase == Phase.COMMITTED);
    }
  }
}
