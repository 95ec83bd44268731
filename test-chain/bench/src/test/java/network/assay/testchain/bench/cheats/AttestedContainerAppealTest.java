package network.assay.testchain.bench.cheats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.dispute.DissentRule;
import network.assay.oracle.node.dispute.FileReview;
import network.assay.oracle.node.dispute.Findings;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceVerifier;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.chain.Terms;
import network.assay.testchain.bench.cheats.jobs.Appeal;
import network.assay.testchain.bench.cheats.work.ContainerJobs;
import network.assay.testchain.bench.cheats.work.SignedJob;
import org.junit.jupiter.api.Test;

/** A panel reviews a paid attested container, which has neither an opening nor an Acceptance. */
class AttestedContainerAppealTest {
  private static final Optional<Finding> PINNED = Optional.of(Finding.accepted("pinned"));
  private static final Appeal.Held HELD = new Appeal.Held(Map.of(0, Bytes32.ZERO), List.of());

  private final Committee committee = Keys.committee(1, 4);
  private final Address member = committee.keys().getFirst();

  private record Rules(Finding finding, Optional<HardwareRules> containers)
      implements HardwareRules {
    @Override
    public Bytes32 policy() {
      return Bytes32.ZERO;
    }

    @Override
    public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
      return finding;
    }
  }

  private static JobSpec spec() {
    JobSpec plain = ContainerJobs.spec();
    return JobSpec.ofContainer(
        plain.container().orElseThrow().with(ContainerFeature.ATTESTED),
        plain.inputRoot(),
        plain.inputBytes(),
        plain.resultBytesMax());
  }

  private SignedJob job(byte[] orderedSpec) {
    Order order = Terms.order(JobSpec.hash(orderedSpec), Grade.ATTESTED, SignedJob.ACCEPTED_S);
    SignedJob.Task task = new SignedJob.Task(spec(), ContainerJobs.INPUT, order, Keys.DEVICE);
    return ContainerJobs.finish(task, "result", committee).job();
  }

  private Appeal appeal(SignedJob job, Optional<Finding> ofContainerPolicy) {
    HardwareRules rules =
        new Rules(
            Finding.accepted("pinned for sampled work"),
            ofContainerPolicy.map(finding -> new Rules(finding, Optional.empty())));
    EvidenceVerifier verifier = new EvidenceVerifier(_ -> Optional.empty(), Optional.of(rules));
    return new Appeal(job, committee, verifier::assess, List.of());
  }

  private FileReview review(Optional<Finding> ofContainerPolicy) {
    return appeal(job(spec().toBytes()), ofContainerPolicy).review(HELD);
  }

  private static byte[] withUnknownFeature(byte[] bytes) {
    return new String(bytes, ISO_8859_1).replace("attested", "upcoming").getBytes(ISO_8859_1);
  }

  private FileReview reviewWithUnknownFeature(SignedJob job) {
    byte[] bundle = withUnknownFeature(job.bundle());
    return appeal(new SignedJob(job.device(), job.onChain(), job.commit(), bundle), PINNED)
        .review(HELD);
  }

  private Findings.Conclusion conclusion(FileReview review) {
    return new Findings(List.of(review), Map.of(member, 0L), Map.of())
        .afterDeadline(VerdictCode.OK, review.resultHash(), 1);
  }

  @Test
  void anAcceptedQuoteUpholdsThePay() {
    FileReview review = review(PINNED);
    assertThat(conclusion(review)).isInstanceOf(Findings.Conclusion.Correct.class);
    assertThat(new DissentRule(1_800, 0, 86_400).objection(review, member, 0)).isEmpty();
  }

  @Test
  void anOperatorWhoJudgesByHandNeedsNoOpening() {
    AppealEvidence.Judged found = appeal(job(spec().toBytes()), PINNED).judgeByHand(HELD);
    assertThat(((Assessment.Judged) found.assessment()).verdict().code()).isEqualTo(VerdictCode.OK);
    assertThat(found.draws()).isGreaterThanOrEqualTo(found.wanted());
  }

  @Test
  void aMemberThatCannotReadTheOrderedSpecificationAbstains() {
    FileReview review = reviewWithUnknownFeature(job(withUnknownFeature(spec().toBytes())));
    assertThat(conclusion(review)).isInstanceOf(Findings.Conclusion.Undecided.class);
    assertThatThrownBy(() -> reviewWithUnknownFeature(job(spec().toBytes())))
        .as("a specification that was not ordered is no evidence")
        .isInstanceOf(NoSuchElementException.class);
  }

  @Test
  void aMemberWithoutThePolicyOrWithAnotherOneNeitherPaysNorSlashes() {
    assertThat(conclusion(review(Optional.empty())))
        .isInstanceOf(Findings.Conclusion.Undecided.class);
    assertThat(conclusion(review(Optional.of(Finding.rejected("MEASUREMENTS", "one", "another")))))
        .isInstanceOf(Findings.Conclusion.Undecided.class);
  }
}
