package network.assay.oracle.node.chain;

/** A listener that ignores all chain events. */
final class NoOpChainListener implements ChainListener {
  @Override
  public void onHead(Chain.Head head) {}

  @Override
  public void onReportAccepted(long epoch, long seq) {}

  @Override
  public void onJobMoved(long jobId, String event) {}

  @Override
  public void onEpoch(long epoch) {}
}
