package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.coordinator.app.inference.InferenceRig.Buyer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Audit states with one oracle that lies. */
@Tag("integration")
class ReceiptsTest extends RigTest {
  /** With an empty reserve every seed selects every response. */
  private static final BigInteger EMPTY_RESERVE = BigInteger.ZERO;

  private static final BigInteger FULL_RESERVE = BigInteger.valueOf(1_000_000);

  private FakeDevice device;
  private Buyer buyer;
  private FakeOracle liar;

  @BeforeEach
  void openSession() {
    device = rig.device(false);
    buyer = rig.buyer(device);
    liar = rig.oracles.getFirst();
    liar.revealed.set(FakeOracle.seed(0));
  }

  /** A response that no seed selects once the reserve is full. */
  private InferenceReceipt unsampled() {
    AuditSampling sampling = new AuditSampling(FakeOracle.SEED_HASHES, FULL_RESERVE, false);
    return Stream.generate(() -> buyer.ask("hello").receipt())
        .filter(receipt ->
            IntStream.range(0, 3)
                .noneMatch(i ->
                    sampling.audits(
                        FakeOracle.seed(i),
                        receipt.request().message(),
                        receipt.response().message())))
        .findFirst()
        .orElseThrow();
  }

  private Bytes32 commit(InferenceReceipt receipt, BigInteger reserve) {
    return rig.market.commit(receipt.response().message(), reserve);
  }

  private Bytes32 certifyAndCommit(InferenceReceipt receipt, BigInteger reserve) {
    Bytes32 window = commit(receipt, reserve);
    rig.oracles.forEach(oracle -> oracle.certify(receipt.response(), window));
    return window;
  }

  private InferenceReceipt.Audit read(InferenceReceipt receipt) {
    rig.clockMs.addAndGet(10_000);
    InferenceReceipt read =
        InferenceReceipt.parse(rig.get("/v1/inference/receipts/" + receipt.id()).json());
    assertThat(InferenceReceiptCheck.problems(read)).isEmpty();
    return read.audit();
  }

  private void endHold() {
    rig.market.time.addAndGet(ModelledMarket.HOLD_S + 1);
  }

  @Test
  void aResponseIsPendingUntilACommitteeMemberSignsThatItPassed() {
    InferenceReceipt receipt = buyer.ask("hello").receipt();
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);
    certifyAndCommit(receipt, EMPTY_RESERVE);
    liar.audit(receipt, AuditResult.PASSED, rig.newKey());
    assertThat(read(receipt)).isEqualTo(InferenceReceipt.Audit.PENDING);

    rig.oracles.get(1).audit(receipt, AuditResult.PASSED);
    assertThat(read(receipt).state()).isEqualTo(AuditState.PASSED);
    assertThat(read(receipt).results()).hasSize(1);
  }

  @Test
  void aReceiptKeepsOnlyTheRatiosOfItsAuditorsAndShowsTheHighest() {
    InferenceReceipt receipt = buyer.ask("hello").receipt();
    certifyAndCommit(receipt, EMPTY_RESERVE);
    rig.oracles.subList(0, 3).forEach(oracle -> oracle.audit(receipt, AuditResult.PASSED));
    liar.measure(receipt, 9_000, rig.newKey());
    rig.oracles.get(1).measure(receipt, 980);
    rig.oracles.get(2).measure(receipt, 1_040);
    rig.oracles.get(3).measure(receipt, 8_000);
    assertThat(read(receipt).ratios()).hasSize(2);

    rig.oracles.get(2).states.clear();
    endHold();
    assertThat(read(receipt).ratios()).hasSize(2);
    assertThat(
            rig.get("/v1/inference/receipts/" + receipt.id()).json().at("/audit/ratio").asString())
        .isEqualTo("1.040");
  }

  @Test
  void oneOracleCannotFakeFailed() {
    InferenceReceipt receipt = buyer.ask("hello").receipt();
    certifyAndCommit(receipt, EMPTY_RESERVE);
    liar.audit(receipt, AuditResult.FAILED);
    rig.oracles.get(1).audit(receipt, AuditResult.PASSED);
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);

    endHold();
    assertThat(read(receipt).state()).isEqualTo(AuditState.PASSED);
  }

  @Test
  void aFailureOnChainOverridesAPass() {
    InferenceReceipt receipt = buyer.ask("hello").receipt();
    Bytes32 window = certifyAndCommit(receipt, EMPTY_RESERVE);
    liar.audit(receipt, AuditResult.PASSED);
    assertThat(read(receipt).state()).isEqualTo(AuditState.PASSED);

    rig.market.fail(window, receipt.response().message());
    rig.index(history ->
        history
            .sessionCharged(buyer.id, window)
            .responseFailed(window, receipt.id(), device.key.address()));
    endHold();
    rig.module.receipts().sweep();
    assertThat(buyer.view().path("spent").asString()).as("refunded").isEqualTo("0");
    assertThat(read(receipt).state()).isEqualTo(AuditState.FAILED);
  }

  @Test
  void notSampledFollowsFromTheCommittedSeeds() {
    InferenceReceipt receipt = unsampled();
    certifyAndCommit(receipt, FULL_RESERVE);
    liar.revealed.set(Keccak.hashUtf8("another seed"));
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);

    liar.revealed.set(FakeOracle.seed(0));
    liar.audit(receipt, AuditResult.PASSED);
    assertThat(read(receipt))
        .isEqualTo(new InferenceReceipt.Audit(AuditState.NOT_SAMPLED, List.of()));
  }

  @Test
  void oneOracleCannotFakeNotSampledByNamingAnotherWindow() {
    InferenceReceipt receipt = unsampled();
    InferenceReceipt decoy = rig.buyer(rig.device(false)).ask("hello").receipt();
    liar.certify(receipt.response(), commit(decoy, FULL_RESERVE));
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);

    Bytes32 window = commit(receipt, EMPTY_RESERVE);
    rig.oracles.subList(1, 3).forEach(oracle -> oracle.certify(receipt.response(), window));
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);
    rig.oracles.get(1).audit(receipt, AuditResult.INCONCLUSIVE);
    assertThat(read(receipt).state()).isEqualTo(AuditState.INCONCLUSIVE);
  }

  @Test
  void aResponseInNoWindowIsUnclaimedOnceItsSessionIsClosed() {
    InferenceReceipt receipt = buyer.ask("hello").receipt();
    rig.market.time.set(buyer.session.expiry() + ModelledMarket.NOTICE_S + 1);
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);

    rig.module.keeper().advance(buyer.id).join();
    assertThat(read(receipt).state()).isEqualTo(AuditState.UNCLAIMED);
  }

  @Test
  void aDeviceThatClaimsAnotherResponseIsContradictedWithoutAReader() {
    InferenceReceipt receipt = buyer.ask("hello").receipt();
    InferenceResponse r = receipt.response().message();
    var other =
        new InferenceResponse(
            r.request(),
            r.session(),
            Bytes32.ZERO,
            r.transcriptHash(),
            r.inputTokens(),
            r.outputTokens(),
            r.amount(),
            r.auditFee());
    liar.certify(
        new SignedMessage<>(other, other.sign(ModelledMarket.DOMAIN, FakeOracle.key(0))),
        Bytes32.ZERO);
    rig.index(history -> history.sessionCharged(buyer.id, Bytes32.ZERO));
    rig.module.receipts().sweep();
    assertThat(rig.market.contradictions)
        .as("not signed by the device")
        .doesNotContain(receipt.id());

    rig.oracles
        .get(1)
        .certify(
            new SignedMessage<>(other, other.sign(ModelledMarket.DOMAIN, device.key)),
            Bytes32.ZERO);
    rig.index(history -> history.sessionCharged(buyer.id, Bytes32.ZERO));
    rig.module.receipts().sweep();
    assertThat(rig.market.contradictions).contains(receipt.id());
  }

  @Test
  void manyReadsOfManyReceiptsCostEachOracleOneQuery() {
    List<InferenceReceipt> receipts =
        IntStream.range(0, 5).mapToObj(_ -> buyer.ask("hello").receipt()).toList();
    int before = liar.queries.get();
    rig.clockMs.addAndGet(10_000);
    for (InferenceReceipt receipt : receipts) {
      assertThat(rig.get("/v1/inference/receipts/" + receipt.id()).status()).isEqualTo(200);
      rig.clockMs.addAndGet(1_000);
    }
    assertThat(liar.queries).hasValue(before + 1);
  }

  @Test
  void aResponseThatWasChargedButNeverArrivedGetsItsReceiptFromTheOracles() {
    device.behaviour = FakeDevice.Behaviour.DIES_MID_STREAM;
    var _ = buyer.ask("hello");
    var claimed =
        WireMessages.read(
                device.stored.values().iterator().next().getResponse(),
                InferenceResponse::fromWords)
            .orElseThrow();
    Bytes32 window = rig.market.commit(claimed.message(), FULL_RESERVE);
    rig.oracles.stream().skip(1).forEach(oracle -> oracle.certify(claimed, window));
    rig.market.time.set(buyer.session.expiry() + ModelledMarket.NOTICE_S + 1);
    rig.module.keeper().advance(buyer.id).join();
    assertThat(buyer.view().path("spent").asString()).isEqualTo("0");

    rig.module.sweepReceipts();
    assertThat(buyer.view().path("spent").asString())
        .isEqualTo(claimed.message().total().toString());
    assertThat(
            InferenceReceiptCheck.problems(rig.module.receipts().get(claimed.message().request())))
        .isEmpty();
  }

  @Test
  void twoSignedFailuresOutweighPassesAlsoWithoutARefund() {
    InferenceReceipt receipt = buyer.ask("hello").receipt();
    certifyAndCommit(receipt, EMPTY_RESERVE);
    rig.oracles.subList(0, 2).forEach(oracle -> oracle.audit(receipt, AuditResult.PASSED));
    rig.oracles.subList(2, 4).forEach(oracle -> oracle.audit(receipt, AuditResult.FAILED));
    rig.oracles.getLast().measure(receipt, 3_000);
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);

    endHold();

    assertThat(read(receipt).state()).isEqualTo(AuditState.FAILED);
    assertThat(read(receipt).isRefunded()).isFalse();
    assertThat(buyer.view().path("spent").asString()).isEqualTo(receipt.cost().toString());
  }

  @Test
  void oneOracleCannotPassARequestedAuditThatAnotherFails() {
    InferenceReceipt receipt = buyer.send(buyer.request("hello", InferenceRequest.AUDIT)).receipt();
    certifyAndCommit(receipt, EMPTY_RESERVE);
    liar.audit(receipt, AuditResult.PASSED);
    assertThat(read(receipt).state()).isEqualTo(AuditState.PENDING);

    rig.oracles.get(1).audit(receipt, AuditResult.FAILED);
    endHold();

    assertThat(read(receipt).state()).isEqualTo(AuditState.INCONCLUSIVE);
  }
}
