package network.assay.oracle.node.chain;

/** Receives chain events on the follower's thread. An event may be delivered more than once. */
public interface ChainListener {
  void onHead(Chain.Head head);

  /** Called when the epoch's report number {@code seq} is confirmed on chain. */
  void onReportAccepted(long epoch, long seq);

  /** Called when a job's on-chain state has changed. The listener should read the job again. */
  void onJobMoved(long jobId, String event);

  /** Called when a new epoch's committee starts to take jobs. */
  void onEpoch(long epoch);
}
