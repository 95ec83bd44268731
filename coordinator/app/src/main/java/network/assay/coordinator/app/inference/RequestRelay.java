package network.assay.coordinator.app.inference;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.InferenceCall;
import network.assay.contracts.wire.InferenceError;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.InferenceResult;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a request to its session's device, streams the deltas back, and checks the result. */
public final class RequestRelay {
  /** A payload with its salt and the overhead of sealing. */
  public static final int PAYLOAD_BYTES_MAX = Payload.BODY_BYTES_MAX + 256;

  private static final Logger LOG = LoggerFactory.getLogger(RequestRelay.class);

  /** The timeout of OpenAI's clients. A long prompt on a CPU can take minutes. */
  private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

  /** Only a write shows that the consumer has disconnected. */
  static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  /** A device refuses a request that is older than twice this. */
  static final Duration QUEUE_TIME = Duration.ofSeconds(InferenceRequest.CLOCK_SKEW_MAX_S / 2);

  /** Other statuses, such as 402 or a redirect, would make clients act on a device's word. */
  private static final Set<Integer> DEVICE_STATUSES =
      Set.of(400, 404, 409, 410, 413, 422, 429, 503);

  private static final Pattern CODE = Pattern.compile("[A-Z0-9_]{1,64}");
  private static final int MESSAGE_CHARS_MAX = 512;

  private final InferenceChain chain;
  private final ModelDirectory models;
  private final OfferBook book;
  private final Sessions sessions;
  private final ReceiptStore receipts;
  private final OracleAuditClient oracles;
  private final RequestedAudits audits;
  private final InterruptedRequests interrupted;
  private final DeviceCalls calls;
  private final PromptSample promptSample =
      new PromptSample(Bytes32.of(new SecureRandom().generateSeed(Bytes32.SIZE)));

  /** What a consumer wants done with its request. */
  public enum Mode {
    QUEUED,
    /** Refused if the device is full. */
    AT_ONCE,
    /** Gets only a response that the device has already signed. */
    STORED
  }

  /**
   * A request that its session's signer has signed.
   *
   * @param saltSeed of a deposit's request; with the body, it gives the payload again
   */
  record Submission(
      InferenceSession session,
      SignedMessage<InferenceRequest> request,
      byte[] payload,
      boolean storedOnly,
      Optional<Bytes32> saltSeed) {
    Submission(InferenceSession session, SignedMessage<InferenceRequest> request, byte[] payload) {
      this(session, request, payload, false, Optional.empty());
    }

    Submission withSaltSeed(Bytes32 seed) {
      return new Submission(session, request, payload, storedOnly, Optional.of(seed));
    }
  }

  /**
   * A checked response. Output and transcript are encrypted if the request was sealed.
   *
   * @param truncation says which inputs the model did not read whole
   */
  public record Delivery(
      InferenceReceipt receipt,
      byte[] payload,
      byte[] output,
      byte[] transcript,
      Optional<String> truncation) {
    /** The receipt with the salt and the text of an unsealed request. Only the payer may get it. */
    public InferenceReceipt privateReceipt() {
      return receipt.withContent(new InferenceReceipt.Content(Payload.parse(payload), output));
    }
  }

  /** Receives each delta as it arrives. */
  @FunctionalInterface
  public interface DeltaSink {
    /**
     * Passes a delta on. An empty one means that the device is still silent.
     *
     * @throws IOException if the consumer has disconnected, which cancels the request
     */
    void accept(ByteString delta) throws IOException;

    /**
     * Called when no further delta is waiting, so that those which arrive together share one write.
     */
    default void flush() throws IOException {}
  }

  RequestRelay(
      InferenceChain chain,
      ModelDirectory models,
      OfferBook book,
      Sessions sessions,
      ReceiptStore receipts,
      OracleAuditClient oracles,
      RequestedAudits audits,
      InterruptedRequests interrupted) {
    this.audits = audits;
    this.interrupted = interrupted;
    this.calls = new DeviceCalls(book, models);
    this.chain = chain;
    this.models = models;
    this.book = book;
    this.sessions = sessions;
    this.receipts = receipts;
    this.oracles = oracles;
  }

  InterruptedRequests interrupted() {
    return interrupted;
  }

  /** Serves a consumer's signed request. The device validates its content and the budget. */
  public Delivery serve(
      SignedMessage<InferenceRequest> signed, byte[] payload, Mode mode, DeltaSink sink) {
    InferenceRequest request = signed.message();
    Eip712Domain domain = chain.terms().domain();
    StoredSession session = sessions.of(signed);
    if (!request.hasValidFlags()) {
      throw RequestRefused.invalid(
          "request",
          "The flags must be 0, 1 (audit) or 2 (sealed), plus a known tier and rules version. A turn needs version 3, or 5 if it is sealed.");
    }
    if (!request.sealed() && !Payload.parse(payload).hash().equals(request.payloadHash())) {
      throw RequestRefused.invalid(
          "payload", "The payload does not match the request's payloadHash.");
    }
    if (session.state() == StoredSession.State.OPENING) {
      throw Sessions.stillOpening();
    }
    if (session.state() != StoredSession.State.OPEN
        && receipts.find(request.digest(domain)).isEmpty()) {
      throw Refusals.of(409, "SESSION_ENDED", "The session has ended. Open another one.");
    }
    book.requireUnpaused(session.terms());
    if (mode == Mode.STORED) {
      calls.awaitDevice(session.terms(), sink, DeviceCalls.deadlineNs());
    }
    if (mode == Mode.AT_ONCE
        && book.link(session.terms().device()).freeSlots(session.terms().model()) == 0) {
      throw Refusals.busy("The device has no free slot.");
    }
    return relay(
        new Submission(session.terms(), signed, payload, mode == Mode.STORED, Optional.empty()),
        sink,
        () -> false);
  }

  /**
   * Returns once the response is checked and its receipt is stored, even after a disconnect.
   *
   * @param hasStandby whether to give up on a device that is full or silent
   */
  Delivery relay(Submission submission, DeltaSink sink, BooleanSupplier hasStandby) {
    try (Router.Slot slot = awaitSlot(submission, sink, hasStandby)) {
      boolean wasOffered = book.isOffered(submission.session());
      try {
        Delivery delivery = exchange(submission, sink, slot, hasStandby);
        slot.succeed(delivery.receipt().response().message().outputTokens());
        return delivery;
      } catch (RequestRefused refused) {
        if (refused.code().equals(Refusals.BUSY)) {
          slot.full();
        } else if (wasOffered
            && refused.status() >= 500
            && !submission.storedOnly()
            && !submission.request().message().sealed()) {
          // A consumer can provoke the refusal of a sealed request, or of a model that is loading.
          slot.fail();
        }
        throw refused;
      }
    }
  }

  private Router.Slot awaitSlot(Submission submission, DeltaSink sink, BooleanSupplier hasStandby) {
    InferenceSession session = submission.session();
    AtomicLong waitedS = new AtomicLong();
    Supplier<List<Router.Option>> device =
        () -> {
          if (waitedS.incrementAndGet() % KEEP_ALIVE.toSeconds() == 0
              && !send(sink, ByteString.EMPTY, true)) {
            throw Refusals.busy("The consumer left the queue.");
          }
          if (hasStandby.getAsBoolean()) {
            throw Refusals.busy("The device has no free slot.");
          }
          DeviceLink link = book.link(session.device());
          return List.of(
              new Router.Option(
                  new Router.Target(session.device(), session.model()),
                  Math.max(1, link.slots(session.model())),
                  link.takenElsewhere(session.model()),
                  1));
        };
    try {
      return book.router()
          .acquire(
              session.consumer(),
              RequestShape.ofSize(submission.payload().length),
              device,
              QUEUE_TIME);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusals.busy("The coordinator is stopping.");
    }
  }

  /** False if the consumer has disconnected. */
  static boolean send(DeltaSink sink, ByteString delta, boolean flush) {
    try {
      sink.accept(delta);
      if (flush) {
        sink.flush();
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private Delivery exchange(
      Submission submission, DeltaSink sink, Router.Slot slot, BooleanSupplier hasStandby) {
    InferenceSession session = submission.session();
    DeviceLink link = book.link(session.device());
    ModelDirectory.Loaded model =
        models
            .loaded(session.model())
            .orElseThrow(() ->
                Refusals.deviceUnavailable(session.device(), "does not offer this model now"));
    Manifest manifest = model.listed().manifest();
    if (manifest.modelKind().isSealedOnly() && !submission.request().message().sealed()) {
      throw RequestRefused.sealedOnly(manifest.name());
    }
    Optional<DeviceOffer> offer = Optional.ofNullable(link.offers().get(session.model()));
    offer.ifPresent(terms -> book.limits().requireAuditable(model, terms, submission));
    Optional<Enclave> enclave = offer.flatMap(DeviceOffer::enclave);
    // Nothing changes the payload, and a copy would stay in memory for the whole answer.
    InferenceCall call =
        InferenceCall.newBuilder()
            .setRequest(WireMessages.write(submission.request()))
            .setPayload(UnsafeByteOperations.unsafeWrap(submission.payload()))
            .setSession(ByteString.copyFrom(session.words()))
            .setStoredOnly(submission.storedOnly())
            .build();
    StringBuilder streamed = new StringBuilder();
    Bytes32 id = submission.request().message().digest(chain.terms().domain());
    // A device may charge even a request that it refuses, so the record stays until the session
    // closes.
    interrupted.begin(id, submission.request(), submission.saltSeed());
    InferenceResult result =
        calls.run(
            session, call, sink, exchange -> stream(exchange, slot, sink, streamed, hasStandby));
    try {
      ResponseCheck check = new ResponseCheck(chain.terms(), model, submission, enclave, result);
      InferenceReceipt receipt = accept(check, submission, streamed.toString());
      return new Delivery(
          receipt,
          submission.payload(),
          check.output(),
          check.transcript(),
          truncation(model, submission));
    } catch (RequestRefused e) {
      LOG.warn("Device {}: {}", session.device(), e.getMessage());
      book.penalize(session.device());
      throw e;
    }
  }

  private static InferenceResult stream(
      DeviceLink.Exchange exchange,
      Router.Slot slot,
      DeltaSink sink,
      StringBuilder streamed,
      BooleanSupplier hasStandby) {
    boolean connected = true;
    InferenceEvent event = exchange.next(KEEP_ALIVE);
    for (long silent = 0;
        event == null ? silent < SILENCE_MAX.dividedBy(KEEP_ALIVE) : event.hasDelta();
        event = exchange.next(KEEP_ALIVE)) {
      ByteString delta = event == null ? ByteString.EMPTY : event.getDelta();
      silent = delta.isEmpty() ? silent + 1 : 0;
      if (!delta.isEmpty()) {
        slot.token();
      } else if (slot.isSilent(Duration.ZERO) && hasStandby.getAsBoolean()) {
        throw Refusals.deviceUnavailable(slot.target().device(), "sent no token in time");
      }
      if (connected && send(sink, delta, !exchange.hasDelta())) {
        streamed.append(delta.toStringUtf8());
      } else if (connected) {
        connected = false;
        exchange.cancel();
      }
    }
    if (event == null) {
      throw Refusals.deviceUnavailable(slot.target().device(), "stopped responding");
    }
    if (!event.hasResult()) {
      throw refusal(event.getError());
    }
    return event.getResult();
  }

  static RequestRefused refusal(InferenceError error) {
    return new RequestRefused(
        DEVICE_STATUSES.contains(error.getStatus()) ? error.getStatus() : 502,
        CODE.matcher(error.getCode()).matches() ? error.getCode() : "DEVICE_ERROR",
        clip(error.getParam()),
        error.getMessage().isBlank()
            ? "The device failed without giving a reason."
            : clip(error.getMessage()));
  }

  private static String clip(String text) {
    return text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
  }

  /** Stores the receipt of a rejected response too, because the device may still claim it. */
  private InferenceReceipt accept(ResponseCheck check, Submission submission, String streamed) {
    Optional<String> problem = check.charge();
    Optional<String> provable = Optional.empty();
    if (problem.isEmpty() && !submission.request().message().sealed()) {
      Payload payload = Payload.parse(submission.payload());
      problem = check.hashes(payload);
      provable = problem.isEmpty() ? check.content(payload, promptSample) : Optional.empty();
      provable.ifPresent(_ -> oracles.complain(check.opening(payload)));
      problem = provable.isPresent() ? provable : problem.or(() -> check.deltas(payload, streamed));
    }
    InferenceReceipt stored = receipts.add(check.receipt(), provable.isPresent());
    if (!stored.response().message().equals(check.receipt().response().message())) {
      chain.contradict(stored.response(), check.receipt().response());
      problem = Optional.of("The device has signed another response to this request before.");
    }
    if (problem.isPresent()) {
      throw Refusals.invalidResponse(problem.get() + " See receipt " + stored.id() + ".");
    }
    if (submission.request().message().auditRequested()
        && chain.terms().params().clears()
        && stored.audit().results().isEmpty()) {
      audits.start(
          stored,
          sessions.get(submission.request().message().session()).epoch(),
          check.opening(Payload.parse(submission.payload())));
    }
    return stored;
  }

  private static Optional<String> truncation(ModelDirectory.Loaded model, Submission submission) {
    return submission.request().message().sealed()
        ? Optional.empty()
        : model.codec().truncation(Payload.parse(submission.payload()).body());
  }
}
