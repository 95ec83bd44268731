package network.assay.contracts.client.rpc;

import java.util.concurrent.atomic.AtomicInteger;

/** Limits the log queries of one piece of work, whichever searches it makes on its thread. */
public final class LogQuota {
  private static final ScopedValue<AtomicInteger> LEFT = ScopedValue.newInstance();

  private LogQuota() {}

  /** A search beyond the quota fails with {@link RpcException.Unavailable}. */
  public static <T, X extends Throwable> T within(int queries, ScopedValue.CallableOp<T, X> work)
      throws X {
    return ScopedValue.where(LEFT, new AtomicInteger(queries)).call(work);
  }

  static void take() {
    if (LEFT.isBound() && LEFT.get().decrementAndGet() < 0) {
      throw new RpcException.Unavailable("the request needs too many log queries", null);
    }
  }
}
