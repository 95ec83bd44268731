package network.assay.oracle.node.dispute;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.JobCardFold;
import network.assay.oracle.node.chain.ChainRecord;
import network.assay.oracle.node.chain.ChainRecord.Said;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.verify.ChainJob;

/**
 * A job's last reported verdict, rebuilt from stored chain events without an RPC request.
 *
 * @param job the job's state when the committee judged it
 * @param place the position of the verdict's event on chain
 * @param isSlashed whether a slash followed the verdict
 */
public record ReportedVerdict(
    Shown shown, ChainJob job, ChainRecord.Place place, boolean isSlashed) {
  /** Returns the job's last reported verdict, or empty if the job has none. */
  public static Optional<ReportedVerdict> of(ChainRecord chain, long jobId) {
    List<Said> events = chain.said(jobId);
    JobCardFold cards = new JobCardFold();
    int verdictIndex = -1;
    boolean isSlashed = false;
    for (int i = 0; i < events.size(); i++) {
      AssayEvent.OfJob event = (AssayEvent.OfJob) events.get(i).event();
      cards.take(event);
      if (event instanceof AssayEvent.JobReported || event instanceof AssayEvent.RateVerdict) {
        verdictIndex = i;
      }
      isSlashed |= event instanceof AssayEvent.JobSlashed;
    }
    if (verdictIndex < 0) {
      return Optional.empty();
    }
    Shown shown = Shown.of(jobId, cards).orElseThrow();
    ChainJob job = JobOnChain.after(jobId, events.subList(0, verdictIndex));
    return Optional.of(
        new ReportedVerdict(shown, job, events.get(verdictIndex).place(), isSlashed));
  }

  public long jobId() {
    return shown.jobId();
  }

  public long challengeUntil() {
    return shown.outcome().challengeUntil();
  }
}
