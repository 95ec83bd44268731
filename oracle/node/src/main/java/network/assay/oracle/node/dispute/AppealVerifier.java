package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls.Appeal;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.dispute.ManualVotes.Ruling;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.ChainJob;
import network.assay.oracle.verify.Checked;

/**
 * Judges an appealed verdict from the evidence that the job's committee had. A ruling is returned
 * only if evidence omitted from the file could not change the outcome. Otherwise an exception tells
 * the operator what to check.
 */
public final class AppealVerifier {
  private final RpcEndpoints rpc;
  private final AssayContracts contracts;

  public AppealVerifier(RpcEndpoints rpc, AssayContracts contracts) {
    this.rpc = rpc;
    this.contracts = contracts;
  }

  /**
   * Verifies the committee's evidence again.
   *
   * @param file the evidence file; untrusted
   * @throws OracleProblem if the evidence does not decide the case; the member must then not vote
   */
  public Ruling judge(Appeal appeal, Shown shown, byte[] file, Judge judge) {
    ChainJob job = JobOnChain.judged(contracts, rpc, shown.jobId());
    AppealEvidence.Judged review;
    try {
      review =
          AppealEvidence.read(file)
              .judge(
                  judge,
                  job,
                  contracts.committee().committee(job.epoch()),
                  Domains.of(contracts.deployment()));
    } catch (ProtocolException e) {
      throw byHand(shown, "this is not the job's evidence: " + e.getMessage());
    }
    String reason = describeChecks(review.assessment());
    if (!(review.assessment() instanceof Assessment.Judged judged)) {
      throw byHand(shown, "the evidence is not validly signed: " + reason);
    }
    return switch (judged.verdict().code()) {
      case FRAUD -> Ruling.unpaid(appeal, shown, VerdictCode.FRAUD, reason);
      case OK, PARTIAL -> ruleOnCorrectWork(appeal, shown, judged.verdict(), review, reason);
      case FAILED, NO_EVIDENCE, CHECKPOINT, INCONCLUSIVE ->
          throw byHand(shown, "the evidence is inconclusive: " + reason);
    };
  }

  /**
   * Rules on a file that shows correct work. A file that omits the proof of a fraud also looks
   * correct, so such a file never overturns a FRAUD verdict. The file must also contain the
   * provider's data for the required number of oracles' samples.
   */
  private Ruling ruleOnCorrectWork(
      Appeal appeal,
      Shown shown,
      PackedVerdict verdict,
      AppealEvidence.Judged review,
      String reason) {
    if (shown.verdict() == VerdictCode.FRAUD) {
      throw byHand(
          shown,
          "nothing here shows the fraud that the committee found, and it may have been left out");
    }
    if (review.draws() < review.wanted()) {
      throw byHand(
          shown,
          ("the device opened the samples of %s oracles, but %s are required (another"
                  + " oracle may have more)")
              .formatted(review.draws(), review.wanted()));
    }
    BigInteger paid = Votes.paid(contracts, shown, verdict.cumulativePaid());
    return new Ruling(appeal, shown, Votes.paying(shown, paid), paid, reason);
  }

  /** Describes the failed checks, or all checks if none failed. */
  private static String describeChecks(Assessment assessment) {
    List<Checked> failed =
        assessment.findings().stream().filter(checked -> !checked.finding().holds()).toList();
    return (failed.isEmpty() ? assessment.findings() : failed)
        .stream()
            .map(checked -> checked.check() + ": " + checked.finding())
            .collect(Collectors.joining("; "));
  }

  /**
   * Builds the error that asks the operator to vote manually. It states which party must produce
   * evidence (docs/PROTOCOL.md §10).
   */
  public static OracleProblem byHand(Shown shown, String reason) {
    String job = JobIds.text(shown.jobId());
    String rule =
        switch (shown.verdict()) {
          case OK, PARTIAL ->
              "a paid provider must show its work: without evidence, the verdict is FRAUD";
          case FRAUD ->
              "the committee must show the fraud: without evidence, the verdict is NO_EVIDENCE";
          case FAILED, NO_EVIDENCE, CHECKPOINT, INCONCLUSIVE ->
              "without better evidence, the first verdict is upheld";
        };
    return new OracleProblem(
        reason
            + ". No vote was sent. The first verdict is "
            + shown.verdict()
            + "; "
            + rule
            + ". Ask operators of the job's committee what they saw (assay oracle explain "
            + job
            + "), then vote: assay oracle panel vote "
            + job
            + " VERDICT --why TEXT");
  }
}
