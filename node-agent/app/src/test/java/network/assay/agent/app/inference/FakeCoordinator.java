package network.assay.agent.app.inference;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AgentInferenceGrpc;
import network.assay.contracts.wire.InferenceCall;
import network.assay.contracts.wire.InferenceCommand;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.contracts.wire.InferenceResult;
import org.jspecify.annotations.Nullable;

/** Accepts the agent's stream, keeps its newest offers and sends it calls. */
final class FakeCoordinator extends AgentInferenceGrpc.AgentInferenceImplBase {
  /** One call and its events. */
  record Exchange(long id, List<ByteString> deltas, CompletableFuture<InferenceEvent> end) {
    InferenceEvent last() {
      await("the end of call " + id)
          .atMost(Provider.TIMEOUT)
          .pollInterval(Duration.ofMillis(5))
          .until(end::isDone);
      return end.join();
    }

    InferenceResult result() {
      InferenceEvent last = last();
      if (!last.hasResult()) {
        throw new AssertionError("The call failed: " + last.getError());
      }
      return last.getResult();
    }

    InferenceResponse response() {
      return InferenceResponse.fromWords(result().getResponse().getWords().toByteArray());
    }

    /** Status and code, or "0 " for a result. */
    String error() {
      return last().getError().getStatus() + " " + last().getError().getCode();
    }
  }

  volatile List<InferenceOfferMessage> offers = List.of();
  private final Map<Long, Exchange> exchanges = new ConcurrentHashMap<>();
  private @Nullable StreamObserver<InferenceCommand> stream;

  @Override
  public synchronized StreamObserver<InferenceEvent> serve(
      StreamObserver<InferenceCommand> commands) {
    stream = commands;
    return new StreamObserver<>() {
      @Override
      public void onNext(InferenceEvent event) {
        if (event.hasHello()) {
          offers = event.getHello().getOffersList();
          return;
        }
        Exchange exchange = Objects.requireNonNull(exchanges.get(event.getId()));
        boolean _ =
            event.hasDelta()
                ? exchange.deltas().add(event.getDelta())
                : exchange.end().complete(event);
      }

      @Override
      public void onError(Throwable cause) {
        offers = List.of();
      }

      @Override
      public void onCompleted() {
        offers = List.of();
      }
    };
  }

  Exchange send(InferenceCall call) {
    return send(InferenceCommand.newBuilder().setCall(call));
  }

  synchronized Exchange send(InferenceCommand.Builder command) {
    Exchange exchange =
        new Exchange(
            exchanges.size() + 1L, new CopyOnWriteArrayList<>(), new CompletableFuture<>());
    exchanges.put(exchange.id(), exchange);
    Objects.requireNonNull(stream).onNext(command.setId(exchange.id()).build());
    return exchange;
  }

  synchronized void cancel(Exchange exchange) {
    Objects.requireNonNull(stream)
        .onNext(
            InferenceCommand.newBuilder()
                .setId(exchange.id())
                .setCancel(Accepted.getDefaultInstance())
                .build());
  }

  synchronized void disconnect() {
    offers = List.of();
    Objects.requireNonNull(stream).onError(Status.UNAVAILABLE.asException());
  }
}
