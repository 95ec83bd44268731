package network.assay.coordinator.client.keys.internal;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Running requests hold the money that a request needs. It gives up its slot, and tries again. */
public final class Occupied extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final long RECHECK_S = 2;

  private final transient CountDownLatch nextFinish;

  public Occupied(String limit, CountDownLatch nextFinish) {
    super("Running requests hold " + limit + ".");
    this.nextFinish = nextFinish;
  }

  /** Returns when one of them ends, or soon enough to notice a refill or a disconnect. */
  public void await() throws InterruptedException {
    boolean _ = nextFinish.await(RECHECK_S, TimeUnit.SECONDS);
  }
}
