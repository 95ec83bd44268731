package network.assay.agent.evidence;

import network.assay.agent.execute.Clock;

/** Implements {@link Clock} with the system's monotonic and wall clocks. */
public final class SystemClock implements Clock {
  private final long originNs = System.nanoTime();

  @Override
  public long monotonicNs() {
    return System.nanoTime() - originNs;
  }

  @Override
  public long wallMs() {
    return System.currentTimeMillis();
  }
}
