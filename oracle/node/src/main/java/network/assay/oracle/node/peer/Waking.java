package network.assay.oracle.node.peer;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;

/** Gives each call a fresh head, except those that idle peers repeat and that need none. */
record Waking(Runnable wake) implements ServerInterceptor {
  private static final Set<String> POLLS =
      Set.of(
          "GetStatus",
          "GetJob",
          "GetUnopened",
          "GetAudits",
          "ListModels",
          "ListFailures",
          "ListPrograms",
          "CheckEvidence");

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!POLLS.contains(call.getMethodDescriptor().getBareMethodName())) {
      wake.run();
    }
    return next.startCall(call, headers);
  }
}
