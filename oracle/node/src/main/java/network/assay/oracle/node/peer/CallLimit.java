package network.assay.oracle.node.peer;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.oracle.node.metrics.Metrics;

/**
 * Limits the number of concurrent calls from untrusted clients. Excess calls are rejected before
 * their message is read.
 */
final class CallLimit implements ServerInterceptor {
  /**
   * Bounds the memory that untrusted clients can occupy: 272 MiB if every call carries a message of
   * the maximum size.
   */
  static final int CALLS_MAX = 256;

  /** The limit on calls that wait for a GPU challenge. Each uses a few hundred bytes of memory. */
  static final int WAITING_MAX = 4_096;

  private final Semaphore places;
  private final Metrics metrics;

  CallLimit(Metrics metrics) {
    this(metrics, CALLS_MAX);
  }

  CallLimit(Metrics metrics, int callsMax) {
    this.metrics = metrics;
    this.places = new Semaphore(callsMax);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!places.tryAcquire()) {
      metrics.count("ingress_too_busy");
      call.close(
          Status.RESOURCE_EXHAUSTED.withDescription("TOO_MANY_CALLS: retry in a second"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    AtomicBoolean released = new AtomicBoolean();
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private void release() {
        if (released.compareAndSet(false, true)) {
          places.release();
        }
      }

      @Override
      public void onComplete() {
        release();
        super.onComplete();
      }

      @Override
      public void onCancel() {
        release();
        super.onCancel();
      }
    };
  }
}
