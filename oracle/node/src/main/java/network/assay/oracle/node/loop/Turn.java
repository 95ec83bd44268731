package network.assay.oracle.node.loop;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;

/**
 * One iteration of the {@link EventLoop}: several events that share one database transaction.
 * Effects that must wait until it is durable are passed to {@link #afterCommit}, and never run if
 * the commit fails.
 */
public final class Turn {
  private final Connection tx;
  private final long nowMs;
  private final List<Runnable> afterCommit = new ArrayList<>();

  Turn(Connection tx, long nowMs) {
    this.tx = tx;
    this.nowMs = nowMs;
  }

  public Connection tx() {
    return tx;
  }

  /** Returns the turn's start time in milliseconds, on this process's monotonic clock. */
  public long nowMs() {
    return nowMs;
  }

  public void afterCommit(Runnable effect) {
    afterCommit.add(effect);
  }

  List<Runnable> effects() {
    return afterCommit;
  }
}
