package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.coordinator.app.figures.DueWork;
import network.assay.coordinator.app.inference.InferenceRig.Buyer;
import network.assay.oracle.inference.routing.Router;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a coordinator reads while nothing happens, and after an event. */
@Tag("integration")
@Timeout(180)
class WorkByEventsTest extends RigTest {
  @Override
  boolean clears() {
    return true;
  }

  @AfterEach
  void restoreOracles() {
    rig.oracles.forEach(oracle -> oracle.hangs = false);
  }

  private String state(InferenceReceipt receipt) {
    return rig.module
        .receipts()
        .stored(List.of(), List.of(receipt.id()))
        .getFirst()
        .at("/audit/state")
        .asString();
  }

  /** Commits a window with this response, which every oracle audits. */
  private Bytes32 claim(InferenceReceipt receipt) {
    Bytes32 window = rig.market.commit(receipt.response().message(), BigInteger.ZERO);
    for (FakeOracle oracle : rig.oracles) {
      oracle.certify(receipt.response(), window);
      oracle.audit(receipt, AuditResult.PASSED);
    }
    return window;
  }

  private void sweepLater() {
    rig.market.time.addAndGet(60);
    rig.module.sweepReceipts();
  }

  private boolean wasAskedAbout(InferenceReceipt receipt) {
    return rig.oracles.getFirst().asked.remove(receipt.id());
  }

  @Test
  void oraclesAreAskedOnlyAboutTheReceiptsOfAChargedSession() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    InferenceReceipt claimed = buyer.ask("one").receipt();
    InferenceReceipt later = buyer.ask("two").receipt();
    InferenceReceipt other = rig.buyer(device).ask("three").receipt();
    sweepLater();
    assertThat(List.of(claimed, later, other)).noneMatch(this::wasAskedAbout);

    rig.oracles.getLast().certify(later.response(), Keccak.hashUtf8("invented"));
    rig.index(history -> history.sessionCharged(buyer.id, claim(claimed)));
    sweepLater();
    assertThat(state(claimed)).isEqualTo("passed");
    assertThat(wasAskedAbout(later)).isTrue();

    sweepLater();
    assertThat(List.of(later, other)).noneMatch(this::wasAskedAbout);
  }

  @Test
  void aReceiptWhoseEventWasMissedIsDueAtItsSessionsEnd() {
    Buyer buyer = rig.buyer(rig.device(false));
    InferenceReceipt receipt = buyer.ask("one").receipt();
    claim(receipt);
    rig.market.time.set(buyer.session.expiry());
    rig.module.sweepReceipts();
    assertThat(state(receipt)).isEqualTo("passed");
  }

  @Test
  void aFailureThatTheIndexLearnsLateCorrectsAFinalReceiptAndTheCounts() {
    Buyer buyer = rig.buyer(rig.device(false));
    InferenceReceipt receipt = buyer.ask("one").receipt();
    Bytes32 window = claim(receipt);
    rig.market.fail(window, receipt.response().message());
    rig.index(history -> history.sessionCharged(buyer.id, window));
    rig.market.time.addAndGet(ModelledMarket.HOLD_S);
    sweepLater();
    assertThat(state(receipt)).isEqualTo("passed");
    AuditRecords.Counts before = counts();

    rig.index(history -> history.responseFailed(window, receipt.id(), buyer.session.device()));
    sweepLater();
    assertThat(state(receipt)).isEqualTo("failed");
    assertThat(counts())
        .isEqualTo(new AuditRecords.Counts(before.passed() - 1, before.failed() + 1));
  }

  private AuditRecords.Counts counts() {
    rig.clockMs.addAndGet(60_000);
    return rig.module.auditRecords().of(EchoWorkload.MODEL.id());
  }

  @Test
  void aSweepEndsWhileTheCallOfAHungOracleStillRuns() {
    Buyer buyer = rig.buyer(rig.device(false));
    InferenceReceipt receipt = buyer.ask("one").receipt();
    rig.index(history -> history.sessionCharged(buyer.id, claim(receipt)));
    FakeOracle hung = rig.oracles.getLast();
    hung.hangs = true;
    sweepLater();
    assertThat(state(receipt)).isEqualTo("passed");
    assertThat(hung.hungCalls).anyMatch(call -> !call.isCancelled());
  }

  @Test
  void withoutAQuorumNoReceiptCostsAChainRead() {
    Buyer buyer = rig.buyer(rig.device(false));
    InferenceReceipt receipt = buyer.ask("one").receipt();
    rig.index(history -> history.sessionCharged(buyer.id, Bytes32.ZERO));
    rig.oracles.subList(2, 4).forEach(oracle -> oracle.hangs = true);
    rig.market.reads.clear();
    sweepLater();
    assertThat(wasAskedAbout(receipt)).isTrue();
    assertThat(rig.market.reads).doesNotContain(receipt.id());
  }

  @Test
  void anIdleSessionIsReadOnlyAfterItsEvent() {
    FakeDevice device = rig.device(false);
    Buyer idle = rig.buyer(device);
    Buyer ended = rig.buyer(device);
    rig.market.time.addAndGet(600);
    rig.market.reads.clear();
    var _ =
        rig.market.end(
            ended.session, new SessionClose(ended.id).sign(ModelledMarket.DOMAIN, ended.signer));
    rig.index(history -> history.sessionEnded(ended.id));

    rig.module.sweepSessions();
    await()
        .atMost(InferenceRig.TIMEOUT)
        .untilAsserted(() -> assertThat(ended.view().path("state").asString()).isEqualTo("ending"));
    assertThat(rig.market.reads).doesNotContain(idle.id);
  }

  @Test
  void anEventRereadsOnlyItsOwnProvider() {
    FakeDevice quiet = rig.device(false);
    FakeDevice suspended = rig.device(false);
    Address provider = suspended.key.address();
    rig.market.suspend(provider);
    rig.market.reads.clear();
    rig.module.refreshOffers();
    assertThat(rig.market.reads).isEmpty();

    rig.module.offers().standings().onChange(DueWork.STANDING_TOPIC, provider.hex());
    rig.module.refreshOffers();
    assertThat(rig.market.reads).containsOnly(provider);
    assertThat(rig.isOffered(suspended)).isFalse();
    assertThat(rig.isOffered(quiet)).isTrue();
  }

  @Test
  void aStandingWhoseEventWasMissedIsReadWithinAnHour() {
    FakeDevice device = rig.device(false);
    rig.market.suspend(device.key.address());
    rig.clockMs.addAndGet(3_600_000);
    rig.module.refreshOffers();
    assertThat(rig.isOffered(device)).isFalse();
  }

  @Test
  void aListOfOffersIsCompressedForAClientThatAsks() {
    IntStream.range(0, 3).forEach(_ -> rig.device(false));
    var reply = rig.send(rig.to("/v1/inference/offers").header("Accept-Encoding", "gzip"));
    assertThat(reply.header("Content-Encoding")).isEqualTo("gzip");
  }

  @Test
  void aLongListOfOffersIsReusedAndThenRenewed() {
    List<FakeDevice> devices = IntStream.range(0, 10).mapToObj(_ -> rig.device(false)).toList();
    // No other test asks this query, so none gets its cached list.
    String path = "/v1/inference/offers?sealed=true&tier=reduced";
    Router.Target first =
        new Router.Target(devices.getFirst().key.address(), EchoWorkload.MODEL.id());
    await("a list from before the pause")
        .atMost(InferenceRig.TIMEOUT)
        .until(() -> {
          rig.module.offers().setPaused(first, false);
          int before = rig.get(path).json().path("offers").size();
          rig.module.offers().setPaused(first, true);
          return before == 10 && rig.get(path).json().path("offers").size() == 10;
        });
    await()
        .atMost(InferenceRig.TIMEOUT)
        .until(() -> rig.get(path).json().path("offers").size() == 9);
  }

  @Test
  void aPageThatWaitsForALockedTableGivesUp() {
    rig.database.run(tx -> {
      tx.sql("SET LOCAL idle_in_transaction_session_timeout = 0").update();
      tx.sql("LOCK TABLE inference_sessions").update();
      assertThat(rig.send(rig.to("/v1/inference/sessions/" + Bytes32.ZERO)).status())
          .isEqualTo(503);
    });
  }
}
