package network.assay.agent.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import network.assay.agent.app.inference.journal.InferenceJournal;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.wire.InferenceCall;
import network.assay.contracts.wire.InferenceResult;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.conversation.internal.PrefixChain;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.intake.ResponseIntake;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests. Two different signed responses to one request would slash the bond, so a
 * duplicate waits for the running request, and a response is stored before it is returned.
 */
final class RequestServer {
  private static final Logger LOG = LoggerFactory.getLogger(RequestServer.class);
  private static final Usage ONE_TOKEN = new Usage(1, 0);

  private final Context context;
  private final Offers offers;
  private final SessionBudgets budgets;
  private final WindowBuilder windows;
  private final PrecisionGuard guard;
  private final OnDemand onDemand;
  private final TokenSales sales;
  private final StreamAllowance allowance = new StreamAllowance();
  private final SecureRandom random = new SecureRandom();

  /**
   * vLLM asks for a salt that its other users cannot guess. It stays the same after a restart,
   * which vLLM's cache outlives.
   */
  private final byte[] cacheSecret;

  private final Map<Bytes32, CountDownLatch> running = new ConcurrentHashMap<>();

  RequestServer(
      Context context,
      Offers offers,
      SessionBudgets budgets,
      WindowBuilder windows,
      PrecisionGuard guard,
      OnDemand onDemand,
      TokenSales sales) {
    this.sales = sales;
    this.onDemand = onDemand;
    this.guard = guard;
    this.context = context;
    this.offers = offers;
    this.budgets = budgets;
    this.windows = windows;
    this.cacheSecret =
        context.deviceKey().sign(Keccak.hashUtf8("assay/agent/cache-secret/v1")).toArray();
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  /**
   * Serves one call.
   *
   * @param billable asked once, just before signing; false if the response can no longer arrive
   * @throws RequestRefused for every failure; nothing is charged then
   */
  InferenceResult serve(
      InferenceCall wire,
      Consumer<Bytes32> onModel,
      Consumer<ByteString> deltas,
      BooleanSupplier cancelled,
      BooleanSupplier billable)
      throws InterruptedException {
    SignedCall call = SignedCall.verify(wire, context.domain(), context.device());
    onModel.accept(call.session().model());
    CountDownLatch done = new CountDownLatch(1);
    for (CountDownLatch other; (other = running.putIfAbsent(call.id(), done)) != null; ) {
      other.await();
    }
    try {
      ResponseOpening content =
          context.journal().isAnswered(call.id())
              ? stored(call)
              : answer(call, deltas, cancelled, billable);
      return InferenceResult.newBuilder()
          .setResponse(content.getEntry().getResponse())
          .setEnclaveSignature(content.getEntry().getEnclaveSignature())
          .setOutput(content.getOutput())
          .setTranscript(content.getTranscript())
          .build();
    } catch (RequestRefused refused) {
      throw refused;
    } catch (RuntimeException e) {
      // An engine's message may quote the prompt.
      LOG.warn(
          "Failed to serve request {}: {}",
          call.id(),
          call.request().sealed() ? e.getClass().getName() : e.toString());
      throw Refusals.unavailable("The device failed to answer the request.");
    } finally {
      running.remove(call.id());
      done.countDown();
    }
  }

  private ResponseOpening stored(SignedCall call) {
    if (!call.request().sealed()) {
      // Request and signature are public in receipts. Only the payload proves the right to read.
      var _ = call.open(Optional.empty());
    }
    return context
        .journal()
        .content(call.id())
        .orElseThrow(() ->
            new RequestRefused(
                410,
                "RESPONSE_EXPIRED",
                "",
                "This request was answered earlier, and the response is no longer stored."));
  }

  private ResponseOpening answer(
      SignedCall call,
      Consumer<ByteString> deltas,
      BooleanSupplier cancelled,
      BooleanSupplier billable)
      throws InterruptedException {
    if (call.wire().getStoredOnly()) {
      throw Refusals.unavailable("The device has signed no response to this request.");
    }
    HostedModel.requireWanted(cancelled);
    HostedModel model = admit(call);
    try (Place _ = model.enter();
        Place _ = windows.runs().enter(call.request())) {
      return answer(call, price(call, model, cancelled), deltas, cancelled, billable);
    }
  }

  /** A valid request, with the most that it can cost. */
  private record Priced(
      HostedModel model,
      Optional<ModelEnclave> enclave,
      Payload payload,
      Call work,
      Optional<TurnBilling> turn,
      BigInteger costMax) {}

  /** Rendering is expensive, so every check that does not need it comes first. */
  private Priced price(SignedCall call, HostedModel model, BooleanSupplier cancelled)
      throws InterruptedException {
    Optional<ModelEnclave> enclave = offers.enclave(model);
    SignedCall.Opened opened = call.open(enclave);
    Payload payload = opened.payload();
    Bytes32 scope = opened.scope();
    Call.Serving serving = serving(call, scope, model);
    Call work = new Call(payload.body(), call.id(), call.request().rules(), serving);
    Optional<TurnBilling> turn =
        call.request()
            .turn()
            .map(_ -> new TurnBilling(model, call, payload, scope, context.monotonicMs()));
    budgets
        .reserve(call.request().session(), call.session().budget(), costMax(call, model, ONE_TOKEN))
        .close();
    Usage usageMax =
        confidential(call, () -> model.usageMax(work, call.session().consumer(), cancelled));
    guard.requireUnfailed(model, call.request(), work);
    return new Priced(model, enclave, payload, work, turn, costMax(call, model, usageMax));
  }

  private ResponseOpening answer(
      SignedCall call,
      Priced priced,
      Consumer<ByteString> deltas,
      BooleanSupplier cancelled,
      BooleanSupplier billable)
      throws InterruptedException {
    HostedModel model = priced.model();
    Payload payload = priced.payload();
    Optional<TurnBilling> turn = priced.turn();
    boolean streams = allowance.allowsStreaming();
    Consumer<String> onText =
        streams ? text -> deltas.accept(reply(call, payload, text.getBytes(UTF_8))) : _ -> {};
    try (SessionBudgets.Reservation reservation =
            budgets.reserve(call.request().session(), call.session().budget(), priced.costMax());
        Place _ = onDemand.beginAnswer(model.id())) {
      Answer generated =
          confidential(
              call,
              () ->
                  model.answer(
                      priced.work(),
                      onText,
                      () -> cancelled.getAsBoolean() || reservation.isOverdue()));
      if (!streams && cancelled.getAsBoolean()) {
        // Clients give up on a device that sends nothing, and must not pay for that.
        throw Refusals.unavailable("The request was cancelled before any text was sent.");
      }
      Optional<TurnBilling.Billed> billed = turn.map(each -> each.bill(generated));
      Answer answer = billed.map(TurnBilling.Billed::answer).orElse(generated);
      InferenceResponse response =
          response(call, priced, answer, billed.map(TurnBilling.Billed::cachedTokens).orElse(0));
      if (!reservation.covers(response.total())) {
        throw new IllegalStateException("The engine reported more tokens than the request allows.");
      }
      requireAcceptable(
          new SignedAnswer(
              call.session(),
              call.request(),
              response,
              payload,
              answer.output(),
              answer.transcript()),
          billed.map(TurnBilling.Billed::hashed),
          priced.work(),
          model);
      if (!billable.getAsBoolean()) {
        allowance.unpaid(
            streams && response.outputTokens() > 0 ? response.amount() : BigInteger.ZERO);
        throw Refusals.unavailable(
            "The coordinator did not confirm the response. Nothing is charged.");
      }
      ResponseOpening content =
          content(call, payload, answer, sign(call, response, priced.enclave()));
      ServedResponse served =
          new ServedResponse(
              content.getEntry(),
              reservation.epoch(),
              priced.enclave().map(ModelEnclave::id).orElse(Bytes32.ZERO),
              context.clock().wallMs());
      windows.add(new InferenceJournal.Addition(served, content, turn.flatMap(TurnBilling::base)));
      reservation.charge(response.total());
      allowance.sold(response.amount());
      model.countServed();
      sales.add(model.id(), response.amount());
      onDemand.sold(model.id(), call.session().consumer(), response.amount());
      turn.ifPresent(each -> each.remember(billed.orElseThrow(), content, context.monotonicMs()));
      return content;
    }
  }

  /** A response that oracles refuse would be forfeited, or slash the bond. */
  private void requireAcceptable(
      SignedAnswer unsigned, Optional<PrefixChain.Hashed> chain, Call work, HostedModel model) {
    Optional<ResponseIntake.Fault> fault =
        ResponseIntake.checkOwn(
            unsigned,
            chain,
            context.params(),
            model.surcharge(),
            work.serving().contextTokens(),
            model.engine().codec());
    if (fault.isPresent()) {
      throw new IllegalStateException(
          "The engine's answer was not signed, because it " + fault.get().problem() + ".");
    }
  }

  /**
   * Each consumer has its own prompt cache, so that none can test guesses about another's prompts.
   * A scope divides it further, for the people who share a wallet.
   */
  private Call.Serving serving(SignedCall call, Bytes32 scope, HostedModel model) {
    byte[] wallet = call.session().consumer().toArray();
    // A TEE's host can fake the chain, and so a session of any wallet. It can fake neither a secret
    // scope nor the signer, but only the scope outlasts a session.
    boolean isBySigner = call.request().sealed() && !call.request().hasSecretScope();
    byte[] signer = isBySigner ? call.session().signer().toArray() : new byte[0];
    return new Call.Serving(
        Keccak.hash(cacheSecret, wallet, scope.toArray(), signer), offers.contextTokens(model));
  }

  private HostedModel admit(SignedCall call) throws InterruptedException {
    long ageS = context.clock().wallMs() / 1_000 - call.request().issuedAt();
    if (Math.abs(ageS) > InferenceRequest.CLOCK_SKEW_MAX_S) {
      throw Refusals.invalid(
          "REQUEST_EXPIRED",
          "The request's time differs from the device's clock by %d s; the limit is %d s."
              .formatted(Math.abs(ageS), InferenceRequest.CLOCK_SKEW_MAX_S));
    }
    HostedModel model =
        offers
            .onSale(call.session().model())
            .orElseThrow(() -> Refusals.unavailable("The device does not serve this model now."));
    if (model.isSealedOnly() && !call.request().sealed()) {
      throw RequestRefused.sealedOnly(model.listing().manifest().name());
    }
    if (!offers.serves(model, call.request())) {
      throw Refusals.sessionEnded(
          "The device does not sell this model at the request's tier and rules version.");
    }
    // The consumer itself checks a sealed transcript, and release 0.2.0 knows only one sampler.
    if (call.request().sealed()
        && call.request().rules().version() == 0
        && model.needsVersionedRules()) {
      throw Refusals.unavailable("Sealed requests to this device need a client newer than 0.2.0.");
    }
    if (!call.session().prices().covers(model.honouredPrices())) {
      throw Refusals.sessionEnded("The session's prices are below the device's current prices.");
    }
    if (isOverpriced(call.session().prices(), model.prices())) {
      throw Refusals.sessionEnded("The session's prices are more than twice the device's prices.");
    }
    budgets.requireOpen(call.request().session(), call.session());
    return model;
  }

  /**
   * The consumer writes a session's prices. Forfeits and the reserve target are multiples of them,
   * so inflated prices would let it choose how much the provider has at risk.
   */
  private static boolean isOverpriced(TokenPrices session, TokenPrices asked) {
    return session.input() - asked.input() > asked.input()
        || session.output() - asked.output() > asked.output();
  }

  private BigInteger costMax(SignedCall call, HostedModel model, Usage usageMax) {
    BigInteger amount =
        call.session().prices().amount(usageMax.inputTokens(), usageMax.outputTokens());
    BigInteger cost = amount.add(auditFee(call, model, amount, amount));
    if (cost.compareTo(call.request().amountMax()) > 0) {
      throw Refusals.invalid(
          "AMOUNT_TOO_LOW",
          "This request may cost %s, but it authorises only %s."
              .formatted(Units.dollars(cost), Units.dollars(call.request().amountMax())));
    }
    return cost;
  }

  private BigInteger auditFee(
      SignedCall call, HostedModel model, BigInteger fullPrice, BigInteger amount) {
    return call.request()
        .auditFee(context.params().auditFactor(), model.surcharge(), fullPrice, amount);
  }

  private InferenceResponse response(
      SignedCall call, Priced priced, Answer answer, int cachedTokens) {
    Payload payload = priced.payload();
    Usage usage = answer.usage();
    TokenPrices prices = call.session().prices();
    BigInteger fullPrice = prices.amount(usage.inputTokens(), usage.outputTokens());
    BigInteger amount =
        call.request().amount(prices, usage.inputTokens(), usage.outputTokens(), cachedTokens);
    return new InferenceResponse(
        call.id(),
        call.request().session(),
        payload.commit(answer.output()),
        payload.commit(answer.transcript()),
        usage.inputTokens(),
        usage.outputTokens(),
        amount,
        auditFee(call, priced.model(), fullPrice, amount));
  }

  private WindowEntry sign(
      SignedCall call, InferenceResponse response, Optional<ModelEnclave> enclave) {
    return call.entry()
        .setResponse(context.sign(response))
        .setEnclaveSignature(
            enclave.map(keys -> keys.countersign(response)).orElse(ByteString.EMPTY))
        .build();
  }

  /** What is stored. A sealed request is never opened to an oracle, so its payload is dropped. */
  private ResponseOpening content(
      SignedCall call, Payload payload, Answer answer, WindowEntry entry) {
    return ResponseOpening.newBuilder()
        .setEntry(entry)
        .setPayload(call.request().sealed() ? ByteString.EMPTY : call.wire().getPayload())
        .setOutput(reply(call, payload, answer.output()))
        .setTranscript(reply(call, payload, answer.transcript()))
        .build();
  }

  private ByteString reply(SignedCall call, Payload payload, byte[] plaintext) {
    if (!call.request().sealed()) {
      return ByteString.copyFrom(plaintext);
    }
    byte[] nonce = new byte[PayloadSealing.NONCE_BYTES];
    random.nextBytes(nonce);
    return ByteString.copyFrom(PayloadSealing.sealReply(payload, nonce, plaintext));
  }

  @FunctionalInterface
  private interface WorkloadCall<T> {
    T run() throws InterruptedException;
  }

  private static <T> T confidential(SignedCall call, WorkloadCall<T> work)
      throws InterruptedException {
    try {
      return work.run();
    } catch (RequestRefused refused) {
      throw call.request().sealed() ? refused.withoutQuotes() : refused;
    }
  }
}
