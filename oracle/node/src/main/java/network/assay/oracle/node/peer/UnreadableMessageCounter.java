package network.assay.oracle.node.peer;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.node.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/**
 * Counts oversized or unparsable messages as faults of their sender. gRPC ends such calls itself,
 * so neither the service method nor an interceptor learns the reason.
 */
final class UnreadableMessageCounter extends ServerStreamTracer.Factory {
  private static final Context.Key<Reading> CURRENT = Context.key("assay-reading");

  private final Metrics metrics;

  UnreadableMessageCounter(Metrics metrics) {
    this.metrics = metrics;
  }

  /** Returns the tracer of the current call. */
  static Reading current() {
    return Objects.requireNonNull(CURRENT.get(), "a server without its tracer");
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Reading(metrics);
  }

  /** Traces one call, and records its sender and whether the service responded. */
  static final class Reading extends ServerStreamTracer {
    private final Metrics metrics;
    private volatile @Nullable Address sender;
    private volatile boolean answered;

    private Reading(Metrics metrics) {
      this.metrics = metrics;
    }

    @Override
    public Context filterContext(Context context) {
      return context.withValue(CURRENT, this);
    }

    void from(Address oracle) {
      sender = oracle;
    }

    void answered() {
      answered = true;
    }

    @Override
    public void streamClosed(Status status) {
      Address from = sender;
      boolean unreadable =
          switch (status.getCode()) {
            case RESOURCE_EXHAUSTED, INTERNAL -> !answered;
            // The message could not be parsed. The flag `answered` is irrelevant here: the service
            // may still have responded, because it saw a call without a message.
            case UNKNOWN -> status.getCause() instanceof StatusRuntimeException;
            default -> false;
          };
      if (from != null && unreadable) {
        metrics.fault(from);
      }
    }
  }
}
