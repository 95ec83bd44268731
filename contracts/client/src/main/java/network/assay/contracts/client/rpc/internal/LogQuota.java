package network.assay.contracts.client.rpc.internal;

import org.jspecify.annotations.Nullable;

/** Limits the log queries of this thread's searches until it is closed. */
public final class LogQuota implements AutoCloseable {
  private static final ThreadLocal<@Nullable LogQuota> CURRENT = new ThreadLocal<>();

  private final @Nullable LogQuota outer = CURRENT.get();
  private int left;

  private LogQuota(int queries) {
    this.left = queries;
  }

  /** A search beyond the quota fails as if no endpoint answered. */
  public static LogQuota of(int queries) {
    LogQuota quota = new LogQuota(queries);
    CURRENT.set(quota);
    return quota;
  }

  /** Counts a query, and returns whether it is allowed. */
  public static boolean take() {
    LogQuota quota = CURRENT.get();
    return quota == null || --quota.left >= 0;
  }

  @Override
  public void close() {
    CURRENT.set(outer);
  }
}
