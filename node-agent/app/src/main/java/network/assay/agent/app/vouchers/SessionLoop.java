package network.assay.agent.app.vouchers;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.agent.app.job.OfferTerms;
import network.assay.agent.app.job.OfferVolume;
import network.assay.agent.app.link.Wire;
import network.assay.agent.app.schedule.TaskGroup;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.contracts.client.assay.RateCalls;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.contracts.wire.AgentSessionsGrpc;
import network.assay.contracts.wire.SessionAnswer;
import network.assay.contracts.wire.SessionAsk;
import network.assay.contracts.wire.SessionHello;
import network.assay.contracts.wire.SessionRequest;
import network.assay.contracts.wire.SessionResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves sessions: keeps a per-request offer published, and answers the relayed requests. */
public final class SessionLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SessionLoop.class);
  private static final int RESULT_BYTES_MAX = 2 * 1024 * 1024;
  private static final int REFUSAL_CHARS_MAX = 512;
  private static final long AGAIN_MS = 1_000;

  private static final long CLAIMS_S = 15;

  /** One thread per core. More would only wait for a model and use memory. */
  private static final int THREADS = Runtime.getRuntime().availableProcessors();

  private final ManagedChannel channel;
  private final OfferTerms terms;
  private final DeviceSigner signer;
  private final Chain chain;
  private final Clock clock;
  private final OfferVolume volume;
  private final WorkloadRuntime runtime;
  private final SessionBook book;
  private final SessionClaims claims;
  private final SessionResults results = new SessionResults();
  private final SecureRandom random = new SecureRandom();
  private final ExecutorService workers = Executors.newFixedThreadPool(THREADS);
  private final TaskGroup tasks = new TaskGroup("sessions");

  SessionLoop(
      ManagedChannel channel,
      OfferTerms terms,
      DeviceSigner signer,
      Chain chain,
      Clock clock,
      WorkloadRuntime runtime,
      SessionBook book,
      SessionClaims claims) {
    this.channel = channel;
    this.terms = terms;
    this.signer = signer;
    this.chain = chain;
    this.clock = clock;
    this.volume = new OfferVolume(chain, clock);
    this.runtime = runtime;
    this.book = book;
    this.claims = claims;
  }

  public static SessionLoop start(
      ManagedChannel channel,
      OfferTerms terms,
      DeviceSigner signer,
      Chain chain,
      Clock clock,
      WorkloadRuntime runtime,
      RateCalls market,
      TransactionSender sender,
      Address provider) {
    SessionBook book =
        new SessionBook(
            signer, provider, runtime.models(), market::job, () -> clock.wallMs() / 1_000);
    SessionClaims claims = new SessionClaims(book, market, sender);
    SessionLoop loop = new SessionLoop(channel, terms, signer, chain, clock, runtime, book, claims);
    loop.tasks.every("serve sessions", Duration.ofMillis(AGAIN_MS), loop::serve);
    return loop;
  }

  /** Serves one stream until it breaks, and renews the offer halfway through its lifetime. */
  private void serve() throws PortException, InterruptedException {
    claimVouchers();
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    Answers answers = new Answers(over);
    answers.begin(AgentSessionsGrpc.newStub(channel).serve(answers));
    try {
      long renewAtS = 0;
      while (!over.isDone()) {
        long nowS = chain.chainTimeS();
        if (nowS >= renewAtS) {
          answers.offer(signer.sessionOffer(offer()));
          renewAtS = nowS + terms.ttlS() / 2;
        }
        claims.step(nowS);
        try {
          var _ = over.get(CLAIMS_S, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
          LOG.trace("sessions are served");
          volume.published();
        }
      }
    } catch (ExecutionException e) {
      throw new PortException("coordinator: " + e.getCause(), e);
    } finally {
      answers.end();
    }
  }

  /** Redeems overdue vouchers. This works even while the coordinator is unreachable. */
  private void claimVouchers() throws InterruptedException {
    try {
      claims.step(chain.chainTimeS());
    } catch (PortException | RuntimeException e) {
      LOG.debug("Failed to claim vouchers: {}", e.getMessage());
    }
  }

  private Offer offer() throws PortException {
    return new Offer(
        signer.device(),
        terms.deviceClass(),
        Offer.REQUEST,
        terms.pricePerRequest().orElseThrow(),
        terms.durationMinS(),
        terms.durationMaxS(),
        volume.of(signer.device(), Offer.RATE).add(terms.volumeMax()),
        SessionBook.SESSIONS_MAX,
        terms.regions(),
        Grade.ACCEPTED.bit(),
        clock.wallMs(),
        chain.chainTimeS() + terms.ttlS());
  }

  private SessionHello hello(Signed<Offer> offer) {
    byte[] nonce = new byte[Bytes32.SIZE];
    random.nextBytes(nonce);
    return SessionHello.newBuilder()
        .setHello(Wire.signed(signer.hello(clock.wallMs(), Bytes32.of(nonce))))
        .setOffer(Wire.signed(offer))
        .setLongPassages(true)
        .addAllModels(runtime.models().stream().map(Bytes32::hex).toList())
        .build();
  }

  /** Receives the requests of one stream, and sends the responses. */
  private final class Answers implements StreamObserver<SessionAsk> {
    private final CompletableFuture<Boolean> over;
    private volatile @Nullable Signed<Offer> offer;
    private @Nullable StreamObserver<SessionAnswer> out;

    Answers(CompletableFuture<Boolean> over) {
      this.over = over;
    }

    synchronized void begin(StreamObserver<SessionAnswer> to) {
      out = to;
    }

    void offer(Signed<Offer> fresh) {
      offer = fresh;
      say(SessionAnswer.newBuilder().setHello(hello(fresh)).build());
    }

    synchronized void end() {
      StreamObserver<SessionAnswer> to = out;
      out = null;
      if (to != null) {
        to.onCompleted();
      }
    }

    private synchronized void say(SessionAnswer answer) {
      if (out != null) {
        out.onNext(answer);
      }
    }

    @Override
    public void onNext(SessionAsk ask) {
      workers.execute(() -> {
        SessionAnswer.Builder answer = SessionAnswer.newBuilder().setId(ask.getId());
        try {
          if (ask.hasOpen()) {
            Order order = Order.fromWords(ask.getOpen().getWords().toByteArray());
            answer.setAccept(
                ByteString.copyFrom(book.open(order, Objects.requireNonNull(offer)).toArray()));
          } else {
            SessionRequest request = ask.hasRepeat() ? ask.getRepeat() : ask.getRequest();
            answer.setResult(results.once(request, SessionLoop.this::compute));
          }
        } catch (RuntimeException | WorkloadRuntime.WorkRefusedException e) {
          String why = String.valueOf(e.getMessage());
          answer.setRefused(why.substring(0, Math.min(REFUSAL_CHARS_MAX, why.length())));
        } catch (InterruptedException e) {
          answer.setRefused("this agent is stopped");
        }
        say(answer.build());
      });
    }

    @Override
    public void onError(Throwable problem) {
      var _ = over.completeExceptionally(problem);
    }

    @Override
    public void onCompleted() {
      var _ = over.complete(true);
    }
  }

  private SessionResult compute(SessionRequest request)
      throws WorkloadRuntime.WorkRefusedException, InterruptedException {
    Bytes32 model = Bytes32.of(request.getModel().toByteArray());
    long jobId = request.getJobId();
    book.pay(
        jobId,
        model,
        new BigInteger(1, request.getCumulative().toByteArray()),
        Signature.of(request.getSignature().toByteArray()));
    boolean done = false;
    try {
      byte[] input = request.getInput().toByteArray();
      SessionResult result =
          Workload.ofModel(model) == Workload.CHAT
              ? answer(model, input)
              : embed(model, input, request.getLongPassages());
      done = true;
      // Poll the chain faster, so that the per-second offer soon accounts for this session.
      chain.keepAwake();
      return result;
    } finally {
      if (!done) {
        book.forgive(jobId);
      }
    }
  }

  private SessionResult answer(Bytes32 model, byte[] input)
      throws WorkloadRuntime.WorkRefusedException {
    ChatAnswer answer = runtime.answer(model, Conversation.parse(input));
    return SessionResult.newBuilder()
        .setPlaintext(ByteString.copyFrom(answer.toBytes()))
        .setRows(answer.tokens().size())
        .build();
  }

  private SessionResult embed(Bytes32 model, byte[] input, boolean longPassages)
      throws WorkloadRuntime.WorkRefusedException, InterruptedException {
    JobSpec spec =
        new JobSpec(
                1,
                Workload.EMBEDDINGS.text(),
                model,
                ModelNames.precision(model),
                ContentRoot.of(input),
                input.length,
                RESULT_BYTES_MAX)
            .withLongPassages(longPassages);
    List<float[]> vectors = new ArrayList<>();
    int[] rows = {0};
    runtime.run(
        spec,
        input,
        0,
        unit -> {
          vectors.add(unit.embedding());
          rows[0] += unit.rows().length;
        });
    return SessionResult.newBuilder()
        .setPlaintext(ByteString.copyFrom(EmbeddingLeaves.plaintext(vectors)))
        .setRows(rows[0])
        .build();
  }

  @Override
  public void close() {
    tasks.close();
    workers.shutdownNow();
    channel.shutdownNow();
  }
}
