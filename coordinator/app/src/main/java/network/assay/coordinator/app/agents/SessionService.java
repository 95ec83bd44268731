package network.assay.coordinator.app.agents;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.contracts.wire.AgentSessionsGrpc;
import network.assay.contracts.wire.SessionAnswer;
import network.assay.contracts.wire.SessionAsk;
import network.assay.contracts.wire.SessionHello;
import network.assay.contracts.wire.SessionRequest;
import network.assay.contracts.wire.SignedStruct;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.vouchers.SessionDevices;

/** Streams of devices that serve sessions; see coordinator.proto. */
public final class SessionService extends AgentSessionsGrpc.AgentSessionsImplBase
    implements SessionDevices {
  private static final int MODELS_MAX = 64;

  /** A device that says nothing for so long has lost the request. */
  private static final long ANSWER_S = 60;

  private final AgentAuthenticator door;
  private final Markets markets;
  private final Map<Address, Stream> streams = new ConcurrentHashMap<>();

  public SessionService(Database database, Markets markets, LongSupplier clockMs) {
    this.door = new AgentAuthenticator(database, markets.fixed(), clockMs);
    this.markets = markets;
  }

  @Override
  public StreamObserver<SessionAnswer> serve(StreamObserver<SessionAsk> asks) {
    return new Stream(asks);
  }

  @Override
  public Optional<Standing> cheapest(Bytes32 model) {
    return streams.values().stream()
        .flatMap(stream -> stream.offering(model).stream())
        .min(Comparator.comparing(standing -> standing.offer().price()));
  }

  @Override
  public boolean takesLongPassages(Address device) {
    Stream stream = streams.get(device);
    if (stream == null) {
      throw away(device);
    }
    return stream.longPassages;
  }

  @Override
  public CompletableFuture<Signature> open(Address device, Order order) {
    return ask(
            device,
            SessionAsk.newBuilder()
                .setOpen(SignedStruct.newBuilder().setWords(ByteString.copyFrom(order.words()))))
        .thenApply(answer -> Signature.of(answer.getAccept().toByteArray()));
  }

  @Override
  public CompletableFuture<Done> serve(Address device, Request request) {
    return ask(
            device,
            SessionAsk.newBuilder()
                .setRequest(
                    SessionRequest.newBuilder()
                        .setJobId(request.jobId())
                        .setCumulative(
                            ByteString.copyFrom(Bytes.start().u96(request.cumulative()).toArray()))
                        .setSignature(ByteString.copyFrom(request.voucher().toArray()))
                        .setModel(ByteString.copyFrom(request.model().toArray()))
                        .setLongPassages(request.longPassages())
                        .setInput(ByteString.copyFrom(request.input()))))
        .thenApply(answer ->
            new Done(
                answer.getResult().getPlaintext().toByteArray(), answer.getResult().getRows()));
  }

  private CompletableFuture<SessionAnswer> ask(Address device, SessionAsk.Builder ask) {
    Stream stream = streams.get(device);
    return stream == null
        ? CompletableFuture.failedFuture(away(device))
        : stream.ask(ask).orTimeout(ANSWER_S, TimeUnit.SECONDS);
  }

  private static RefusedException away(Address device) {
    return RefusedException.unavailable(
        "DEVICE_AWAY", "The session's device " + device + " is not connected here. Try again.");
  }

  /** One device's stream. */
  private final class Stream implements StreamObserver<SessionAnswer> {
    private final StreamObserver<SessionAsk> asks;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<SessionAnswer>> waiting = new ConcurrentHashMap<>();
    private volatile Optional<Standing> standing = Optional.empty();
    private volatile Set<Bytes32> models = Set.of();
    private volatile boolean longPassages;

    Stream(StreamObserver<SessionAsk> asks) {
      this.asks = asks;
    }

    Optional<Standing> offering(Bytes32 model) {
      return models.contains(model) ? standing : Optional.empty();
    }

    CompletableFuture<SessionAnswer> ask(SessionAsk.Builder ask) {
      long id = ids.incrementAndGet();
      CompletableFuture<SessionAnswer> answer = new CompletableFuture<>();
      waiting.put(id, answer);
      try {
        synchronized (asks) {
          asks.onNext(ask.setId(id).build());
        }
      } catch (RuntimeException e) {
        gone();
      }
      return answer.whenComplete((_, _) -> waiting.remove(id));
    }

    @Override
    public void onNext(SessionAnswer answer) {
      if (answer.hasHello()) {
        try {
          greet(answer.getHello());
        } catch (RuntimeException e) {
          gone();
          asks.onError(AgentService.refusal(e));
        }
        return;
      }
      CompletableFuture<SessionAnswer> asked = waiting.get(answer.getId());
      if (asked == null) {
        return;
      }
      if (answer.hasRefused()) {
        asked.completeExceptionally(
            RefusedException.unavailable(
                "DEVICE_REFUSED", "The device reported: " + answer.getRefused()));
      } else {
        asked.complete(answer);
      }
    }

    private void greet(SessionHello hello) {
      Address device =
          door.greet(
              hello.getHello().getWords().toByteArray(),
              hello.getHello().getSignature().toByteArray());
      Offer offer = Offer.fromWords(hello.getOffer().getWords().toByteArray());
      Eip712Domain domain = Sessions.domain(markets);
      Bytes32 hash = offer.digest(domain);
      Signature signature = Signature.of(hello.getOffer().getSignature().toByteArray());
      boolean own =
          offer.device().equals(device)
              && offer.unit() == Offer.REQUEST
              && Secp256k1.recover(hash, signature).equals(Optional.of(device));
      if (!own || hello.getModelsCount() > MODELS_MAX) {
        throw new ProtocolException(
            "WRONG_OFFER", "the device's own offer by the request, and at most 64 models", hash);
      }
      models = hello.getModelsList().stream().map(Bytes32::fromHex).collect(Collectors.toSet());
      longPassages = hello.getLongPassages();
      standing = Optional.of(new Standing(offer, hash));
      streams.put(device, this);
    }

    /** What it owes an answer fails at once: its payment counts for the next try. */
    private void gone() {
      standing.ifPresent(mine -> streams.remove(mine.offer().device(), this));
      waiting
          .values()
          .forEach(asked ->
              asked.completeExceptionally(
                  away(standing.map(mine -> mine.offer().device()).orElse(Address.ZERO))));
    }

    @Override
    public void onError(Throwable problem) {
      gone();
    }

    @Override
    public void onCompleted() {
      gone();
      synchronized (asks) {
        asks.onCompleted();
      }
    }
  }
}
