package network.assay.coordinator.app.agents;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

/**
 * Lets a handler reset its stream. An ordinary end queues behind the stream's data, so it never
 * frees the buffers of an agent that has stopped reading.
 */
public final class StreamResets extends ServerStreamTracer.Factory {
  private static final Context.Key<Context.CancellableContext> CALL = Context.key("call");

  /** Returns what resets the stream whose handler runs on this thread. */
  public static Runnable ofCurrentCall() {
    Context.CancellableContext call = Objects.requireNonNull(CALL.get());
    // A gRPC server resets a stream only when its context ends with a timeout.
    return () -> call.cancel(new TimeoutException("The agent has stopped reading."));
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new ServerStreamTracer() {
      @Override
      public Context filterContext(Context context) {
        Context.CancellableContext call = context.withCancellation();
        return call.withValue(CALL, call);
      }
    };
  }
}
