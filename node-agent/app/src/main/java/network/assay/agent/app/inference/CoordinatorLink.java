package network.assay.agent.app.inference;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.agent.app.link.Wire;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.AgentInferenceGrpc;
import network.assay.contracts.wire.InferenceCall;
import network.assay.contracts.wire.InferenceCommand;
import network.assay.contracts.wire.InferenceError;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.InferenceHello;
import network.assay.contracts.wire.InferenceResult;
import network.assay.contracts.wire.SessionFinish;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;

/** Keeps the stream to the coordinator open: sends the current offers and answers its calls. */
final class CoordinatorLink implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(200);
  private static final int COMMAND_BYTES_MAX = Payload.BODY_BYTES_MAX + 64 * 1024;
  private static final int MESSAGE_CHARS_MAX = 512;

  /** Calls beyond the slots wait or are being checked; each holds its payload in memory. */
  private static final int CALLS_BEYOND_SLOTS = 128;

  /** A coordinator does not confirm a hello, but it ends the stream at once after a bad one. */
  private static final long ACCEPTED_AFTER_NS = 1_000_000_000;

  private final ManagedChannel channel;
  private final DeviceSigner signer;
  private final Clock clock;
  private final Offers offers;
  private final RequestServer server;
  private final CoordinatorTerms payments;
  private final Semaphore calls;
  private final SecureRandom random = new SecureRandom();

  /** Platform threads, because an engine's native code would pin a virtual thread's carrier. */
  private final ExecutorService workers =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("inference-request-", 0).factory());

  private volatile @Nullable Connection connection;
  private volatile String failure = "";
  private volatile boolean stopping;

  CoordinatorLink(
      ManagedChannel channel,
      DeviceSigner signer,
      Clock clock,
      Offers offers,
      RequestServer server,
      CoordinatorTerms payments,
      int slots) {
    this.payments = payments;
    this.channel = channel;
    this.signer = signer;
    this.clock = clock;
    this.offers = offers;
    this.server = server;
    this.calls = new Semaphore(slots + CALLS_BEYOND_SLOTS);
  }

  /** Connects once there is an offer, and sends the offers if they have changed. */
  Duration maintain() throws PortException {
    Connection current = connection;
    if (current == null) {
      if (offers.terms().isEmpty()) {
        // A coordinator refuses a provider that cannot sell.
        failure = "";
        return TICK;
      }
      channel.resetConnectBackoff();
      current = new Connection();
      connection = current;
    }
    Throwable ended = current.ended;
    if (ended != null) {
      connection = null;
      failure =
          String.valueOf(
              Wire.failed("coordinator", Status.fromThrowable(ended).asException()).getMessage());
      return Duration.ofSeconds(1);
    }
    current.announce();
    if (current.isAccepted()) {
      failure = "";
    }
    return TICK;
  }

  /** Why the last stream ended, until a new one works. */
  Optional<String> failure() {
    return Optional.of(failure).filter(text -> !text.isEmpty());
  }

  /** Ends running responses early; they are still signed and delivered. */
  void cancelAll() {
    stopping = true;
  }

  @Override
  public void close() {
    channel.shutdownNow();
    workers.shutdownNow();
  }

  private final class Connection
      implements ClientResponseObserver<InferenceEvent, InferenceCommand> {
    private final Map<Long, AtomicBoolean> cancellations = new ConcurrentHashMap<>();
    private final long openedNs = clock.monotonicNs();
    private @Nullable ClientCallStreamObserver<InferenceEvent> out;
    private volatile @Nullable Throwable ended;
    private List<Offers.Terms> announced = List.of();
    private long announcedPeriod = -1;

    Connection() {
      var _ =
          AgentInferenceGrpc.newStub(channel)
              .withMaxInboundMessageSize(COMMAND_BYTES_MAX)
              .serve(this);
    }

    @Override
    public synchronized void beforeStart(ClientCallStreamObserver<InferenceEvent> stream) {
      out = stream;
    }

    synchronized boolean isAccepted() {
      return out != null && out.isReady() && clock.monotonicNs() - openedNs > ACCEPTED_AFTER_NS;
    }

    void announce() {
      List<Offers.Terms> terms = offers.terms();
      long period = offers.period();
      if (period == announcedPeriod && terms.equals(announced)) {
        return;
      }
      byte[] nonce = new byte[Bytes32.SIZE];
      random.nextBytes(nonce);
      send(
          InferenceEvent.newBuilder()
              .setHello(
                  InferenceHello.newBuilder()
                      .setSettles(true)
                      .setHello(Wire.signed(signer.hello(clock.wallMs(), Bytes32.of(nonce))))
                      .addAllOffers(terms.stream().map(offers::sign).toList())));
      announced = terms;
      announcedPeriod = period;
    }

    private synchronized void send(InferenceEvent.Builder event) {
      if (out != null && ended == null) {
        out.onNext(event.build());
      }
    }

    @Override
    public void onNext(InferenceCommand command) {
      long id = command.getId();
      if (command.hasCancel()) {
        Optional.ofNullable(cancellations.get(id)).ifPresent(flag -> flag.set(true));
      } else if (command.hasCall() && calls.tryAcquire()) {
        AtomicBoolean cancelled = new AtomicBoolean();
        cancellations.put(id, cancelled);
        workers.execute(() -> answer(id, command.getCall(), cancelled));
      } else if (command.hasFinish() && calls.tryAcquire()) {
        workers.execute(() -> finish(id, command.getFinish()));
      } else if (command.hasCall() || command.hasFinish()) {
        refuse(id, Refusals.busy());
      } else if (command.getPayee().size() == Address.SIZE) {
        payments.askForFee(Address.of(command.getPayee().toByteArray()));
      }
    }

    private void finish(long id, SessionFinish command) {
      try {
        send(InferenceEvent.newBuilder().setId(id).setSessionFinal(payments.finish(command)));
      } catch (RequestRefused refused) {
        refuse(id, refused);
      } catch (InterruptedException | RuntimeException e) {
        refuse(id, Refusals.unavailable("The device cannot finish the session now."));
      } finally {
        calls.release();
      }
    }

    private void answer(long id, InferenceCall call, AtomicBoolean cancelled) {
      try {
        InferenceResult result =
            server.serve(
                call,
                delta -> send(InferenceEvent.newBuilder().setId(id).setDelta(delta)),
                () -> cancelled.get() || ended != null || stopping);
        send(InferenceEvent.newBuilder().setId(id).setResult(result));
      } catch (RequestRefused refused) {
        refuse(id, refused);
      } catch (InterruptedException e) {
        refuse(id, Refusals.unavailable("The device is shutting down."));
      } finally {
        cancellations.remove(id);
        calls.release();
      }
    }

    private void refuse(long id, RequestRefused refused) {
      send(
          InferenceEvent.newBuilder()
              .setId(id)
              .setError(
                  InferenceError.newBuilder()
                      .setStatus(refused.status())
                      .setCode(refused.code())
                      .setParam(shorten(refused.param()))
                      .setMessage(shorten(String.valueOf(refused.getMessage())))));
    }

    @Override
    public void onError(Throwable cause) {
      ended = cause;
    }

    @Override
    public void onCompleted() {
      ended = Status.UNAVAILABLE.withDescription("The coordinator ended the stream.").asException();
    }
  }

  private static String shorten(String text) {
    return text.substring(0, Math.min(MESSAGE_CHARS_MAX, text.length()));
  }
}
