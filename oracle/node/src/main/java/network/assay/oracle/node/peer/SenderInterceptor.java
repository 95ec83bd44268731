package network.assay.oracle.node.peer;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.PeerPin;
import network.assay.oracle.node.metrics.Metrics;

/**
 * Identifies the sender of each call by its connection's TLS key, and limits each peer's concurrent
 * calls. Excess calls are rejected before their message is read.
 */
final class SenderInterceptor implements ServerInterceptor {
  /** The oracle whose TLS key authenticated the current call. */
  static final Context.Key<Address> SENDER = Context.key("assay-oracle");

  /** The limit on one peer's concurrent calls. */
  private static final int CALLS_MAX = 64;

  private final Directory directory;
  private final Metrics metrics;
  private final PeerProgress sight;
  private final Map<Address, Semaphore> underWay = new ConcurrentHashMap<>();

  SenderInterceptor(Directory directory, Metrics metrics, PeerProgress sight) {
    this.directory = directory;
    this.metrics = metrics;
    this.sight = sight;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Optional<Address> sender = PeerPin.current().flatMap(directory::oracleOf);
    if (sender.isEmpty()) {
      metrics.count("peer_unknown");
      call.close(
          Status.UNAUTHENTICATED.withDescription("UNKNOWN_PIN: no oracle's key"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    sight.heard(sender.get());
    Semaphore places = underWay.computeIfAbsent(sender.get(), _ -> new Semaphore(CALLS_MAX));
    if (!places.tryAcquire()) {
      metrics.count("peer_too_busy");
      metrics.fault(sender.get());
      call.close(
          Status.RESOURCE_EXHAUSTED.withDescription("TOO_MANY_CALLS: at most " + CALLS_MAX),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    UnreadableMessageCounter.Reading reading = UnreadableMessageCounter.current();
    reading.from(sender.get());
    Context context = Context.current().withValue(SENDER, sender.get());
    return new Releasing<>(
        Contexts.interceptCall(context, new Judged<>(call, sender.get(), reading), headers, next),
        places);
  }

  /** Counts a fault for the peer when a call fails as invalid or not permitted. */
  private final class Judged<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final Address sender;
    private final UnreadableMessageCounter.Reading reading;

    Judged(ServerCall<Q, A> call, Address sender, UnreadableMessageCounter.Reading reading) {
      super(call);
      this.sender = sender;
      this.reading = reading;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      reading.answered();
      if (status.getCode() == Status.Code.INVALID_ARGUMENT
          || status.getCode() == Status.Code.PERMISSION_DENIED) {
        metrics.fault(sender);
      }
      super.close(status, trailers);
    }
  }

  /** Releases the call's permit exactly once, however the call ends. */
  private static final class Releasing<Q>
      extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
    private final Semaphore places;
    private final AtomicBoolean released = new AtomicBoolean();

    Releasing(ServerCall.Listener<Q> inner, Semaphore places) {
      super(inner);
      this.places = places;
    }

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
  }
}
