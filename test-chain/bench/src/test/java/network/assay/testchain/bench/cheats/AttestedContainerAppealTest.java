package network.assay.testchain.bench.cheats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.dispute.DissentRule;
import network.assay.oracle.node.dispute.FileReview;
import network.assay.oracle.node.dispute.Findings;
import network.assay.oracle.verify.EvidenceVerifier;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.jobs.Appeal;
import network.assay.testchain.bench.cheats.work.ContainerJobs;
import network.assay.testchain.bench.cheats.work.SignedJob;
import org.junit.jupiter.api.Test;

/** A panel reviews a paid attested container, which has neither an opening nor an Acceptance. */
class AttestedContainerAppealTest {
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

  private FileReview review(Optional<Finding> ofContainerPolicy) {
    JobSpec plain = ContainerJobs.spec();
    JobSpec spec =
        JobSpec.ofContainer(
            plain.container().orElseThrow().with(ContainerFeature.ATTESTED),
            plain.inputRoot(),
            plain.inputBytes(),
            plain.resultBytesMax());
    SignedJob.Task task = SignedJob.Task.of(spec, ContainerJobs.INPUT, Grade.ATTESTED);
    HardwareRules rules =
        new Rules(
            Finding.accepted("pinned for sampled work"),
            ofContainerPolicy.map(finding -> new Rules(finding, Optional.empty())));
    EvidenceVerifier verifier = new EvidenceVerifier(_ -> Optional.empty(), Optional.of(rules));
    SignedJob job = ContainerJobs.finish(task, "result", committee).job();
    return new Appeal(job, committee, verifier::assess, List.of())
        .review(new Appeal.Held(Map.of(0, Bytes32.ZERO), List.of()));
  }

  private Findings.Conclusion conclusion(FileReview review) {
    return new Findings(List.of(review), Map.of(member, 0L), Map.of())
        .afterDeadline(VerdictCode.OK, review.resultHash(), 1);
  }

  @Test
  void anAcceptedQuoteUpholdsThePay() {
    FileReview review = review(Optional.of(Finding.accepted("pinned")));
    assertThat(conclusion(review)).isInstanceOf(Findings.Conclusion.Correct.class);
    assertThat(new DissentRule(1_800, 0, 86_400).objection(review, member, 0)).isEmpty();
  }

  @Test
  void aMemberWithoutThePolicyOrWithAnotherOneNeitherPaysNorSlashes() {
    assertThat(conclusion(review(Optional.empty())))
        .isInstanceOf(Findings.Conclusion.Undecided.class);
    assertThat(conclusion(review(Optional.of(Finding.rejected("MEASUREMENTS", "one", "another")))))
        .isInstanceOf(Findings.Conclusion.Undecided.class);
  }
}
