package network.assay.oracle.node.inference.warnings;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.AccusationAnswer;
import network.assay.contracts.wire.FailureQuery;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.AnvilCommittee;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.audit.GasRations;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Opening;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Less precise answers before three real oracles on the real contracts. The fourth is silent. */
@Tag("integration")
@Tag("deep")
class WarningsTest {
  /** Such an answer costs $35, so every certifier samples it. */
  private static final long ALWAYS_SAMPLED = 700_000;

  private AnvilCommittee committee;
  private InferenceParams params;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    committee = new AnvilCommittee(folder);
    params = committee.calls.params();
    committee.auditors.forEach(auditor -> {
      auditor.measuresRatios = true;
      auditor.distinctPrompts = true;
    });
  }

  @AfterEach
  void stop() throws Exception {
    committee.close();
  }

  private List<Opening> sell(String output, int count) throws Exception {
    TestDevice device = committee.openSession(ALWAYS_SAMPLED, count * 50L * ALWAYS_SAMPLED);
    device.issuedAt = committee.anvil.nowS();
    return commit(Stream.generate(() -> device.serve(output)).limit(count).toList());
  }

  private List<Opening> commit(List<Opening> served) throws Exception {
    committee.openSamples(committee.commit(AuditCommittee.CERTIFIERS, served), served);
    return served;
  }

  private List<Integer> kinds(List<Opening> served) {
    return served.stream().map(each -> committee.calls.failure(each.claim().id())).toList();
  }

  private List<Integer> awaitKinds(List<Opening> served) {
    return AuditCommittee.await("the failures")
        .until(() -> kinds(served), kinds -> !kinds.contains(0));
  }

  private long warnedOracles() {
    FailureQuery query =
        FailureQuery.newBuilder()
            .setDevice(ByteString.copyFrom(TestDevice.KEY.address().toArray()))
            .build();
    return AuditCommittee.CERTIFIERS.stream()
        .flatMap(oracle -> committee.ingress(oracle).listFailures(query).getWarningsList().stream())
        .filter(warning -> warning.getSignaturesCount() == 3)
        .count();
  }

  private void awaitWarning() {
    AuditCommittee.await("the warning at every oracle").until(() -> warnedOracles() == 3);
  }

  @Test
  void aWarningSurvivesARestartPenalisesLaterSalesAndExpires() throws Exception {
    assertThat(awaitKinds(sell(FakeAuditor.EIGHT_BITS, 2))).containsOnly(AuditFailure.UNJUDGED);
    assertThat(warnedOracles()).isZero();
    committee.stopOracles();
    committee.startOracles();
    assertThat(awaitKinds(sell(FakeAuditor.EIGHT_BITS, 1))).containsOnly(AuditFailure.UNJUDGED);
    awaitWarning();

    committee.stopOracles();
    committee.anvil.pass(WarningRules.GRACE_S + 1);
    committee.startOracles();
    assertThat(warnedOracles()).isEqualTo(3);
    assertThat(awaitKinds(sell(FakeAuditor.EIGHT_BITS, 1))).containsOnly(AuditFailure.SAMPLED);

    committee.anvil.pass(params.suspensionS());
    AuditCommittee.await("the expiry").until(() -> warnedOracles() == 0);
    assertThat(awaitKinds(sell(FakeAuditor.EIGHT_BITS, 1))).containsOnly(AuditFailure.UNJUDGED);
  }

  @Test
  void aVoteThatIsSplitBetweenWrongAndLessPreciseRefundsAndWarns() throws Exception {
    committee.auditors.subList(0, 2).forEach(auditor -> auditor.isStrict = true);
    List<Opening> served = sell(FakeAuditor.SIX_BITS, 3);
    awaitWarning();
    assertThat(kinds(served)).containsOnly(0);
    committee.anvil.pass(params.holdS() + params.voteS());
    committee.passUntil(
        "the refunds",
        () -> {
          committee.anvil.pass(params.voteS() / 8);
          return !kinds(served).contains(0);
        });
    assertThat(kinds(served)).containsOnly(AuditFailure.UNJUDGED);
  }

  private Opening serve(TestDevice device, int promptToken) {
    Transcript transcript =
        new Transcript(new int[] {promptToken}, new int[0], List.of(), Sampler.VLLM_CPU);
    return device.serve(FakeAuditor.EIGHT_BITS, 0, transcript.encode());
  }

  @Test
  void differentRequestsWithTheSamePromptTokensAreOneStrike() throws Exception {
    TestDevice device = committee.openSession(ALWAYS_SAMPLED, 5 * 50 * ALWAYS_SAMPLED);
    var _ = awaitKinds(commit(List.of(serve(device, 1), serve(device, 1), serve(device, 1))));
    var _ = awaitKinds(commit(List.of(serve(device, 2))));
    assertThat(warnedOracles()).isZero();
    var _ = commit(List.of(serve(device, 3)));
    awaitWarning();
  }

  @Test
  void afterAWarningAnOracleThatJudgesByTheBandCompletesTheQuorum() throws Exception {
    committee.auditors.getLast().measuresRatios = false;
    List<Opening> before = sell(FakeAuditor.EIGHT_BITS, 3);
    awaitWarning();
    committee.anvil.pass(WarningRules.GRACE_S + 1);
    assertThat(awaitKinds(sell(FakeAuditor.EIGHT_BITS, 1))).containsOnly(AuditFailure.SAMPLED);
    assertThat(kinds(before)).doesNotContain(AuditFailure.SAMPLED);
  }

  /** Each refund is below penaltyMin, so each oracle sends at most 20 of the about 108. */
  @Test
  void everyOracleCountsEveryStrikeBeyondTheGasRation() throws Exception {
    TestDevice device = committee.openSession(180, 40_000_000);

    List<Bytes32> sampled =
        sampledOf(
            Stream.generate(() -> device.serve(FakeAuditor.EIGHT_BITS)).limit(3_600).toList());

    assertThat(sampled).hasSizeGreaterThan(3 * GasRations.FAILURES_MAX);
    awaitWarning();
    awaitEveryVote(sampled);
  }

  /** A requested audit falls to two oracles, so the third re-runs it only for a vote. */
  @Test
  void everyOracleVotesOnSampledAnswersWhoseRequestedAuditsUseUpTheGasRation() throws Exception {
    TestDevice device = committee.openSession(60, 10_000_000);
    device.params = params;

    List<Bytes32> sampled =
        sampledOf(
            Stream.generate(
                    () -> device.serve(FakeAuditor.EIGHT_BITS, InferenceRequest.AUDIT, new byte[1]))
                .limit(400)
                .toList());

    assertThat(sampled).isNotEmpty();
    awaitEveryVote(sampled);
  }

  /** A cheat's own oracle collects refunds, which would shield those answers from a penalty. */
  @Test
  void anOracleSignsOnlyARationOfSmallRefundsForRequestedAudits() throws Exception {
    TestDevice device = committee.openSession(60, 10_000_000);
    device.params = params;
    List<Opening> served =
        Stream.generate(
                () -> device.serve(FakeAuditor.EIGHT_BITS, InferenceRequest.AUDIT, new byte[1]))
            .limit(400)
            .toList();
    var voter = committee.fromTheFourth(0);

    List<AccusationAnswer> answers =
        requestedAudits(served).stream()
            .map(accusation ->
                AuditCommittee.await("a final answer")
                    .pollInterval(Duration.ofMillis(10))
                    .ignoreExceptions()
                    .until(() -> voter.accuse(accusation), answer -> !answer.hasPending()))
            .toList();

    BigInteger price = served.getFirst().claim().response().amount();
    assertThat(answers.stream().filter(AccusationAnswer::hasFailure))
        .hasSize(new WarningRules(params.bond()).threshold().divide(price).intValueExact());
    assertThat(answers.getLast().getDeclined()).contains("small refunds");
  }

  /** Commits a window, and accuses what one seed audits without drawing it. */
  private List<Accusation> requestedAudits(List<Opening> served) throws Exception {
    Accusation.Builder shared = Accusation.newBuilder();
    Bytes32 window =
        committee.commit(
            AuditCommittee.CERTIFIERS,
            served,
            terms -> {
              shared.setWindow(ByteString.copyFrom(terms.words()));
              return terms;
            });
    Bytes32 seed =
        AuditCommittee.await("the seed")
            .ignoreExceptions()
            .until(() -> committee.seed(1, window), _ -> true);
    AuditSampling sampling = committee.sampling(window);
    var tree = Windows.tree(served.stream().map(each -> each.claim().response()).toList());
    return served.stream()
        .filter(each -> sampling.audits(seed, each.claim().request(), each.claim().response()))
        .filter(each -> !sampling.samples(seed, each.claim().request(), each.claim().response()))
        .map(each ->
            shared
                .clone()
                .setSeed(Wire.bytes(seed))
                .setIndex(served.indexOf(each))
                .addAllPath(Messages.bytes(tree.path(served.indexOf(each))))
                .setEntry(each.claim().entry())
                .setOpening(each.message())
                .build())
        .toList();
  }

  /** Commits and opens a window, and returns the requests that were drawn at random. */
  private List<Bytes32> sampledOf(List<Opening> served) throws Exception {
    Bytes32 window = committee.commit(AuditCommittee.CERTIFIERS, served);
    committee.openSamples(window, served);
    AuditSampling sampling = committee.sampling(window);
    return served.stream()
        .map(Opening::claim)
        .filter(claim ->
            AuditCommittee.CERTIFIERS.stream()
                .anyMatch(oracle ->
                    sampling.samples(
                        committee.seed(oracle, window), claim.request(), claim.response())))
        .map(Claim::id)
        .toList();
  }

  private void awaitEveryVote(List<Bytes32> sampled) {
    AuditCommittee.await("every re-run at every oracle")
        .until(() ->
            committee.auditors.stream().allMatch(auditor -> auditor.reruns.containsAll(sampled)));
  }

  @Test
  void requestedAuditsThatTheDrawAlsoPicksBringAWarning() throws Exception {
    TestDevice device = committee.openSession(ALWAYS_SAMPLED, 3 * 150 * ALWAYS_SAMPLED);
    device.params = params;
    List<Opening> served =
        Stream.generate(
                () -> device.serve(FakeAuditor.EIGHT_BITS, InferenceRequest.AUDIT, new byte[1]))
            .limit(3)
            .toList();

    assertThat(awaitKinds(commit(served))).containsOnly(AuditFailure.UNJUDGED);
    awaitWarning();
  }
}
