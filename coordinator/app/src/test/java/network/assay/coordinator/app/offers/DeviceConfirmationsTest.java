package network.assay.coordinator.app.offers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.StateCodes;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Placement.Match;
import network.assay.coordinator.match.Placement.NoMatch;
import network.assay.coordinator.match.Request;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Given a dear device whose class oracles confirm and a cheap one that nobody challenged, when a
 * job asks for a confirmed card, then it goes to the dear one, as long as that one answers.
 */
@Tag("integration")
class DeviceConfirmationsTest {
  private static final long SLOT_S = 10;
  private static final Address DEVICE = TestParties.key(1).address();
  private static final ClassProfile PROFILE = profile(TestParties.DEVICE_CLASS);

  private final FakeChain chain = new FakeChain();
  private final Database database = TestDatabase.empty();
  private OfferService offerService;
  private DeviceConfirmations confirmations;

  private static ClassProfile profile(Bytes32 deviceClass) {
    return new ClassProfile(deviceClass, 64, 1, 0, 1_000, 100, 1_000, SLOT_S);
  }

  @BeforeEach
  void start() {
    offerService = new OfferService(database, chain, () -> 7L);
    confirmations =
        new DeviceConfirmations(database, chain, devices -> devices.forEach(offerService::refresh));
    TestParties.offers(chain, offerService, 1, 90);
    TestParties.offers(chain, offerService, 2, 10);
  }

  private long slot() {
    return chain.nowS / SLOT_S;
  }

  private List<SignedResult> results(ClassProfile profile, Address device, long slot, int oracles) {
    return IntStream.rangeClosed(1, oracles)
        .mapToObj(oracle -> {
          ChallengeResult result =
              new ChallengeResult(
                  1,
                  slot,
                  device,
                  profile.structHash(),
                  Keccak.hashUtf8("work"),
                  ChallengeResult.HOLDS,
                  1_000);
          return new SignedResult(
              result, result.sign(chain.deployment().committeeDomain(), TestParties.key(oracle)));
        })
        .toList();
  }

  private void confirm() {
    confirmations.take(DEVICE, PROFILE, results(PROFILE, DEVICE, slot(), 3));
  }

  private Placement match(HardwareAsk ask) {
    return offerService.match(
        new Request(
                0,
                Bytes32.ZERO,
                0,
                Grade.SAMPLED,
                BigInteger.valueOf(100),
                60,
                Bytes32.ZERO,
                Set.of())
            .with(ask, 0),
        chain.nowS);
  }

  private boolean isConfirmed() {
    return match(HardwareAsk.ANY.ofConfirmed()) instanceof Match;
  }

  /** The first slot after this one that draws the device. */
  private long nextDraw() {
    long slot = slot() + 1;
    while (!ChallengeDraws.isDrawn(FakeChain.hashAt(slot * SLOT_S), slot, DEVICE)) {
      slot++;
    }
    return slot;
  }

  @Test
  void aJobThatAsksForAConfirmedCardGoesToOneAlone() {
    NoMatch none = (NoMatch) match(HardwareAsk.ANY.ofConfirmed());
    assertThat(none.sentence()).contains("CONFIRMED").contains("no such GPU now");
    confirm();
    Match match = (Match) match(HardwareAsk.ANY.ofConfirmed());
    assertThat(match.offer().offer().device()).isEqualTo(DEVICE);
    Match cheaper = (Match) match(HardwareAsk.ANY);
    assertThat(cheaper.offer().offer().device()).isEqualTo(TestParties.key(2).address());
  }

  @Test
  void aDeviceThatIsDrawnAgainAndSilentIsConfirmedNoMore() {
    confirm();
    long drawn = nextDraw();
    chain.nowS = (drawn + 2) * SLOT_S - 1;
    confirmations.step();
    assertThat(isConfirmed()).as("it may still answer").isTrue();
    chain.nowS++;
    confirmations.step();
    assertThat(isConfirmed()).isFalse();
  }

  @Test
  void whoAnswersEachDrawStaysConfirmed() {
    confirm();
    for (int draw = 0; draw < 12; draw++) {
      chain.nowS = nextDraw() * SLOT_S + 3;
      confirmations.step();
      assertThat(isConfirmed()).as("after %d draws", draw).isTrue();
      confirm();
    }
  }

  @Test
  void nobodyIsConfirmedForLongerThanSixteenSlots() {
    confirm();
    chain.nowS += 19 * SLOT_S;
    confirmations.step();
    assertThat(isConfirmed()).isFalse();
  }

  @Test
  void whatDoesNotProveTheClassNowIsRefusedByName() {
    refused("NOT_CONFIRMED", PROFILE, results(PROFILE, DEVICE, slot(), 2));
    refused("NOT_CONFIRMED", PROFILE, List.of());
    refused("NOT_CONFIRMED", PROFILE, results(PROFILE, TestParties.key(2).address(), slot(), 3));
    ClassProfile other = profile(Keccak.hashUtf8("a better class"));
    refused("NOT_CONFIRMED", other, results(PROFILE, DEVICE, slot(), 3));
    refused("WRONG_CLASS", other, results(other, DEVICE, slot(), 3));
    refused("STALE_CONFIRMATION", PROFILE, results(PROFILE, DEVICE, slot() - 2, 3));
    refused("STALE_CONFIRMATION", PROFILE, results(PROFILE, DEVICE, slot() + 2, 3));
    chain.removed.add(TestParties.key(2).address());
    refused("REMOVED_ORACLE", PROFILE, results(PROFILE, DEVICE, slot(), 3));
    assertThat(isConfirmed()).isFalse();
  }

  private void refused(String reason, ClassProfile profile, List<SignedResult> results) {
    assertThatThrownBy(() -> confirmations.take(DEVICE, profile, results))
        .hasMessageStartingWith(reason);
  }

  @Test
  void oneRentalKeepsAConfirmationHoweverLongItRuns() {
    confirm();
    rentOverManyDraws(-1);
    assertThat(isConfirmed()).isTrue();

    rentOverManyDraws(-2);
    assertThat(isConfirmed()).isFalse();
  }

  private void rentOverManyDraws(long jobId) {
    Bytes32 order = Keccak.hashUtf8("order " + jobId);
    database.run(tx -> {
      tx.sql(
              "INSERT INTO jobs(order_hash, consumer, order_words, spec, valid_after, valid_before, payment_signature, attempt, created_at_ms) VALUES (?,?,'','',0,0,'',1,0)",
              order,
              DEVICE)
          .update();
      tx.sql(
              "INSERT INTO attempts(job_id, order_hash, attempt, device, chain_state) VALUES (?,?,1,?,?)",
              jobId,
              order,
              DEVICE,
              StateCodes.of(JobState.RUNNING))
          .update();
      Rentals.open(tx, jobId);
    });
    for (int slots = 0; slots < 40; slots++) {
      chain.nowS += SLOT_S;
      database.run(tx ->
          tx.sql("UPDATE rentals SET seen_ms=? WHERE job_id=?", chain.nowS * 1_000, jobId)
              .update());
      confirmations.step();
    }
    assertThat(isConfirmed()).as("its other GPUs meanwhile").isFalse();
    database.run(tx -> Jobs.vacate(tx, jobId));
    offerService.refresh(DEVICE);
  }
}
