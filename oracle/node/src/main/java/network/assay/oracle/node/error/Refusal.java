package network.assay.oracle.node.error;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.oracle.node.loop.LoopBusyException;

/** A rejected request, with an upper-case reason code, a readable message and a gRPC status. */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The gRPC trailer that carries the reason code. */
  public static final Metadata.Key<String> REASON =
      Metadata.Key.of("assay-reason", Metadata.ASCII_STRING_MARSHALLER);

  private final Status.Code code;
  private final String reason;

  public Refusal(Status.Code code, String reason, String sentence) {
    super(sentence, null, false, false);
    this.code = code;
    this.reason = reason;
  }

  /** The request is invalid, so retrying it unchanged will fail again. */
  public static Refusal invalid(String reason, String sentence) {
    return new Refusal(Status.Code.INVALID_ARGUMENT, reason, sentence);
  }

  /** The request is valid, but not in the current state. */
  public static Refusal notNow(String reason, String sentence) {
    return new Refusal(Status.Code.FAILED_PRECONDITION, reason, sentence);
  }

  /** A limit on load or concurrency was reached. */
  public static Refusal busy(String reason, String sentence) {
    return new Refusal(Status.Code.RESOURCE_EXHAUSTED, reason, sentence);
  }

  public static Refusal unavailable(String reason, String sentence) {
    return new Refusal(Status.Code.UNAVAILABLE, reason, sentence);
  }

  public String reason() {
    return reason;
  }

  public Status.Code code() {
    return code;
  }

  /** Answers a gRPC call with the body's result, or with the status of its failure. */
  public static <T> void respond(StreamObserver<T> response, Supplier<T> body) {
    try {
      response.onNext(body.get());
      response.onCompleted();
    } catch (RuntimeException e) {
      response.onError(toStatus(e));
    }
  }

  /** Converts a failure to a gRPC status. Unexpected failures reveal no internal details. */
  public static StatusRuntimeException toStatus(Throwable failure) {
    return switch (failure) {
      case Refusal refusal -> status(refusal.code, refusal.reason, refusal.getMessage());
      case ProtocolException e -> status(Status.Code.INVALID_ARGUMENT, e.reason(), e.getMessage());
      case LoopBusyException e -> status(Status.Code.RESOURCE_EXHAUSTED, "BUSY", e.getMessage());
      default ->
          status(Status.Code.INTERNAL, "INTERNAL", "This oracle failed. Its log has the cause.");
    };
  }

  private static StatusRuntimeException status(
      Status.Code code, String reason, @org.jspecify.annotations.Nullable String sentence) {
    Metadata trailers = new Metadata();
    trailers.put(REASON, reason);
    return code.toStatus().withDescription(reason + ": " + sentence).asRuntimeException(trailers);
  }
}
