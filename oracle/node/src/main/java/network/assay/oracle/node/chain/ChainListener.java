package network.assay.oracle.node.chain;

/** Receives chain events on the follower's thread. An event may be delivered more than once. */
public interface ChainListener {
  /** Called when a newer block is seen. */
  void onHead(Chain.Head head);

  /** The report of (epoch, seq) is on chain. */
  void onReportAccepted(long epoch, long seq);

  /** Called when a job's on-chain state has changed. The listener should read the job again. */
  void onJobMoved(long jobId, String event);

  /** Called when a new epoch's committee starts to take jobs. */
  void onEpoch(long epoch);
}
