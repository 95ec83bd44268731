package network.assay.coordinator.app.agents;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.vouchers.SessionDevices;

/**
 * Manages the streams of devices that serve sessions; see coordinator.proto. A device connects to
 * one replica of the coordinator, and the others reach it through the {@link SessionExchange}.
 */
public final class SessionService extends AgentSessionsGrpc.AgentSessionsImplBase
    implements SessionDevices {
  private static final int MODELS_MAX = 64;

  /** The timeout for a device's response, after which the request counts as lost. */
  private static final long ANSWER_S = 60;

  /** How long shutdown waits for requests from other replicas, so that no device can block it. */
  private static final long FINISH_S = 10;

  private static final String DEVICES = "session-devices";

  private final AgentAuthenticator authenticator;
  private final Markets markets;
  private final ChangeNotifier notifier;
  private final SessionExchange exchange;
  private final Map<Address, Stream> streams = new ConcurrentHashMap<>();
  private final AtomicBoolean streamsChanged = new AtomicBoolean();
  private volatile Runnable onStreamsChanged = () -> {};
  private volatile List<SessionSeller> elsewhere = List.of();
  private final List<CompletableFuture<SessionAnswer>> forwarded = new ArrayList<>();
  private boolean stopping;

  public SessionService(
      Database database, ChangeNotifier notifier, Markets markets, LongSupplier clockMs) {
    this.authenticator = new AgentAuthenticator(database, markets.fixed(), clockMs);
    this.markets = markets;
    this.notifier = notifier;
    this.exchange = new SessionExchange(database, notifier);
  }

  /** Registers callbacks that schedule {@link #shareDevices} and {@link #serveForwarded}. */
  public void listen(Runnable share, Runnable serve) {
    onStreamsChanged = share;
    notifier.on(DEVICES, _ -> share.run());
    notifier.on(SessionExchange.ASKED, _ -> serve.run());
    notifier.on(SessionExchange.ANSWERED, exchange::onAnswered);
  }

  /** Publishes the devices connected to this coordinator, and reads those of the other replicas. */
  public void shareDevices() {
    boolean changed = streamsChanged.getAndSet(false);
    elsewhere = exchange.share(own());
    if (changed) {
      notifier.publish(DEVICES, List.of(""));
    }
  }

  private void noteChange() {
    streamsChanged.set(true);
    onStreamsChanged.run();
  }

  private List<SessionSeller> own() {
    return streams.values().stream().flatMap(stream -> stream.seller.stream()).toList();
  }

  /** Returns the devices of all replicas. For a device listed twice, a local connection wins. */
  private Map<Address, SessionSeller> sellers() {
    Map<Address, SessionSeller> all = new HashMap<>();
    elsewhere.forEach(seller -> all.put(seller.device(), seller));
    own().forEach(seller -> all.put(seller.device(), seller));
    return all;
  }

  /** Passes the requests that other replicas forwarded to the devices connected here. */
  public synchronized void serveForwarded() {
    forwarded.removeIf(CompletableFuture::isDone);
    if (stopping || streams.isEmpty()) {
      return;
    }
    for (SessionExchange.Forwarded each : exchange.take(streams.keySet())) {
      forwarded.add(
          askHere(each.device(), each.ask())
              .whenCompleteAsync(
                  (answer, _) -> exchange.reply(each.id(), answer), Thread::startVirtualThread));
    }
  }

  /**
   * Stops taking requests from other replicas, and waits briefly for the running ones to finish.
   */
  public synchronized void finishForwarded() {
    stopping = true;
    CompletableFuture.allOf(forwarded.toArray(CompletableFuture<?>[]::new))
        .orTimeout(FINISH_S, TimeUnit.SECONDS)
        .exceptionally(_ -> null)
        .join();
  }

  @Override
  public StreamObserver<SessionAnswer> serve(StreamObserver<SessionAsk> asks) {
    return new Stream(asks);
  }

  /**
   * Returns the cheapest offer for the model. Ties are broken by device address, so that the
   * replica that opens a session picks the same device as the replica that quoted it.
   */
  @Override
  public Optional<Standing> cheapest(Bytes32 model) {
    return sellers().values().stream()
        .filter(seller -> seller.models().contains(model))
        .map(SessionSeller::standing)
        .min(
            Comparator.comparing((Standing standing) -> standing.offer().price())
                .thenComparing(standing -> standing.offer().device().hex()));
  }

  @Override
  public boolean takesLongPassages(Address device) {
    return Optional.ofNullable(sellers().get(device))
        .orElseThrow(() -> away(device))
        .longPassages();
  }

  @Override
  public CompletableFuture<Signature> open(Address device, Order order) {
    var words = SignedStruct.newBuilder().setWords(ByteString.copyFrom(order.words()));
    return ask(device, SessionAsk.newBuilder().setOpen(words).build())
        .thenApply(answer -> Signature.of(answer.getAccept().toByteArray()));
  }

  @Override
  public CompletableFuture<Done> serve(Address device, Request request) {
    return ask(device, SessionAsk.newBuilder().setRequest(toWire(request)).build())
        .thenApply(SessionService::toDone);
  }

  @Override
  public CompletableFuture<Optional<Done>> repeat(Address device, Request request) {
    return deliver(device, SessionAsk.newBuilder().setRepeat(toWire(request)).build())
        .thenApply(answer -> answer.hasRefused() ? Optional.empty() : Optional.of(toDone(answer)));
  }

  private static SessionRequest toWire(Request request) {
    return SessionRequest.newBuilder()
        .setJobId(request.jobId())
        .setCumulative(ByteString.copyFrom(Bytes.start().u96(request.cumulative()).toArray()))
        .setSignature(ByteString.copyFrom(request.voucher().toArray()))
        .setModel(ByteString.copyFrom(request.model().toArray()))
        .setLongPassages(request.longPassages())
        .setInput(ByteString.copyFrom(request.input()))
        .build();
  }

  private static Done toDone(SessionAnswer answer) {
    return new Done(answer.getResult().getPlaintext().toByteArray(), answer.getResult().getRows());
  }

  private CompletableFuture<SessionAnswer> ask(Address device, SessionAsk ask) {
    return deliver(device, ask)
        .thenApply(answer -> {
          if (answer.getRefused().startsWith("VOUCHER_USED")) {
            throw RefusedException.conflict(
                "VOUCHER_USED", "The voucher has bought another request.");
          }
          if (answer.hasRefused()) {
            throw RefusedException.unavailable(
                "DEVICE_REFUSED", "The device reported: " + answer.getRefused());
          }
          return answer;
        });
  }

  private CompletableFuture<SessionAnswer> deliver(Address device, SessionAsk ask) {
    return streams.containsKey(device)
        ? askHere(device, ask)
        : CompletableFuture.supplyAsync(
            () -> exchange.forward(device, ask).orElseThrow(() -> away(device)),
            Thread::startVirtualThread);
  }

  private CompletableFuture<SessionAnswer> askHere(Address device, SessionAsk ask) {
    Stream stream = streams.get(device);
    return stream == null
        ? CompletableFuture.failedFuture(away(device))
        : stream.ask(ask.toBuilder()).orTimeout(ANSWER_S, TimeUnit.SECONDS);
  }

  private static RefusedException away(Address device) {
    return RefusedException.unavailable(
        "DEVICE_AWAY", "The session's device " + device + " is not connected. Try again.");
  }

  private final class Stream implements StreamObserver<SessionAnswer> {
    private final StreamObserver<SessionAsk> asks;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<SessionAnswer>> waiting = new ConcurrentHashMap<>();
    private volatile Optional<SessionSeller> seller = Optional.empty();

    Stream(StreamObserver<SessionAsk> asks) {
      this.asks = asks;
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
      if (asked != null) {
        asked.complete(answer);
      }
    }

    private void greet(SessionHello hello) {
      Address device =
          authenticator.greet(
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
      Set<Bytes32> models =
          hello.getModelsList().stream().map(Bytes32::fromHex).collect(Collectors.toSet());
      seller =
          Optional.of(
              new SessionSeller(new Standing(offer, hash), models, hello.getLongPassages()));
      streams.put(device, this);
      noteChange();
    }

    /** Unregisters the stream and fails its pending requests. */
    private void gone() {
      Address device = seller.map(SessionSeller::device).orElse(Address.ZERO);
      if (streams.remove(device, this)) {
        noteChange();
      }
      waiting.values().forEach(asked -> asked.completeExceptionally(away(device)));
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
