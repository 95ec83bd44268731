package network.assay.oracle.node.loop;

/** Thrown when the event loop's queue is full or the node is stopping. The caller may retry. */
public final class LoopBusyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LoopBusyException() {
    super("this oracle is busy; try again in a second", null, false, false);
  }
}
