package network.assay.contracts.client.rpc;

import org.jspecify.annotations.Nullable;

/** Limits the log queries of this thread's searches until it is closed. */
public final class LogQuota implements AutoCloseable {
  private static final ThreadLocal<@Nullable LogQuota> CURRENT = new ThreadLocal<>();

  private final @Nullable LogQuota outer = CURRENT.get();
  private int left;

  private LogQuota(int queries) {
    this.left = queries;
  }

  /** A search beyond the quota fails with {@link RpcException.Unavailable}. */
  public static LogQuota of(int queries) {
    LogQuota quota = new LogQuota(queries);
    CURRENT.set(quota);
    return quota;
  }

  static void take() {
    LogQuota quota = CURRENT.get();
    if (quota != null && --quota.left < 0) {
      throw new RpcException.Unavailable("the request needs too many log queries", null);
    }
  }

  @Override
  public void close() {
    CURRENT.set(outer);
  }
}
