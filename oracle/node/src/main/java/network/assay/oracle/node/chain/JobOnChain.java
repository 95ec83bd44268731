package network.assay.oracle.node.chain;

import java.util.List;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.JobEvent;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.oracle.verify.ChainJob;
import org.jspecify.annotations.Nullable;

/**
 * A job's current state on chain.
 *
 * @param deadlineS the chain time after which the job can only time out
 * @param liableUntilS the last chain time at which FRAUD is accepted, or 0 if it no longer is
 */
public record JobOnChain(ChainJob job, long deadlineS, long liableUntilS) {
  public JobOnChain(ChainJob job, long deadlineS) {
    this(job, deadlineS, 0);
  }

  /** Whether a block with this timestamp would still accept a FRAUD verdict on the job. */
  public boolean liable(long chainTimeS) {
    return reportable(chainTimeS) || chainTimeS <= liableUntilS;
  }

  /**
   * Reads a job's state just before its last verdict, for commands that do not follow the chain.
   * Throws {@link ChainException} if the job has no verdict.
   */
  public static ChainJob judged(AssayContracts contracts, RpcEndpoints rpc, long jobId) {
    JobFold fold = new JobFold(jobId, 0, 0);
    @Nullable ChainJob judged = null;
    for (JobEvent each : contracts.eventsOf(jobId)) {
      if (each.event() instanceof AssayEvent.JobReported
          || each.event() instanceof AssayEvent.RateVerdict) {
        judged = fold.job().map(JobOnChain::job).orElse(null);
      }
      fold.take(each.event(), each.block(), timeS(rpc, each.block()));
    }
    if (judged == null) {
      throw new ChainException("job " + JobIds.text(jobId) + " has no verdict on chain");
    }
    return judged;
  }

  /** Rebuilds a job's state from the given events, which must include the job's acceptance. */
  public static ChainJob after(long jobId, List<ChainRecord.Said> events) {
    JobFold fold = new JobFold(jobId, 0, 0);
    events.forEach(said ->
        fold.take((AssayEvent.OfJob) said.event(), said.place().block(), said.place().atS()));
    return fold.job().orElseThrow().job();
  }

  private static long timeS(RpcEndpoints rpc, long block) {
    return rpc.read("a block's time", node -> node.header(block))
        .orElseThrow(() -> new ChainException("block " + block + " is not there any more"))
        .timestampS();
  }

  /** Whether a report in a block with this timestamp would still settle the job. */
  public boolean reportable(long chainTimeS) {
    return (job.state() == JobState.RUNNING || job.state() == JobState.COMMITTED)
        && chainTimeS <= deadlineS;
  }
}
