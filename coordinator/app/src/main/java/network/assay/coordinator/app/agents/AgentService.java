package network.assay.coordinator.app.agents;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.contracts.support.PrintableText;
import network.assay.contracts.wire.AcceptMessage;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.Assignment;
import network.assay.contracts.wire.CoordinatorAgentsGrpc;
import network.assay.contracts.wire.DataChunk;
import network.assay.contracts.wire.InputKeyMessage;
import network.assay.contracts.wire.InputQuery;
import network.assay.contracts.wire.JobContent;
import network.assay.contracts.wire.JobLog;
import network.assay.contracts.wire.JobProgress;
import network.assay.contracts.wire.JobUsage;
import network.assay.contracts.wire.LogLine;
import network.assay.contracts.wire.OfferMessage;
import network.assay.contracts.wire.OfferReply;
import network.assay.contracts.wire.RentalStage;
import network.assay.contracts.wire.ResultChunk;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.VoucherQuery;
import network.assay.contracts.wire.WatchRequest;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.JobContentRecovery;
import network.assay.coordinator.app.placement.AcceptRequests;
import network.assay.coordinator.app.placement.EarlyAccepts;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Acceptances;
import network.assay.coordinator.app.store.Billing;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobLogs;
import network.assay.coordinator.app.store.JobLogs.Line;
import network.assay.coordinator.app.store.JobVouchers;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.NodeClaims;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.StoreException;
import network.assay.coordinator.app.store.Transaction;
import network.assay.coordinator.app.store.Usage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/** The gRPC service for agents; see coordinator.proto. A rejection's status names its cause. */
public final class AgentService extends CoordinatorAgentsGrpc.CoordinatorAgentsImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(AgentService.class);
  private static final int CHUNK_BYTES = 256 * 1024;
  private static final int MESSAGE_CHARS_MAX = 512;
  private static final int LINES_AT_ONCE_MAX = 500;

  /** The bound on log line numbers, so that JavaScript in browsers can represent them exactly. */
  private static final long LOG_SEQ_MAX = 1L << 53;

  private static final Set<String> LOG_KINDS = Set.of("stdout", "stderr", "metric");
  private static final Set<String> PHASES =
      Set.of(
          "DECLINED", "FETCHING", "ACCEPTED", "EXECUTING", "EVIDENCE", "OPENING", "DONE", "FAILED");

  private final Database database;
  private final OfferService offerService;
  private final AssignmentHub hub;
  private final AgentAuthenticator authenticator;
  private final ChangeNotifier notifier;
  private final LongSupplier clockMs;
  private final EarlyAccepts accepts;
  private final AcceptRequests asked;
  private final JobContentRecovery lost;

  public AgentService(
      Database database,
      OfferService offerService,
      AssignmentHub hub,
      EarlyAccepts accepts,
      AcceptRequests asked,
      ChangeNotifier notifier,
      network.assay.contracts.protocol.Eip712Domain marketDomain,
      LongSupplier clockMs) {
    this.database = database;
    this.offerService = offerService;
    this.hub = hub;
    this.notifier = notifier;
    this.accepts = accepts;
    this.asked = asked;
    this.lost = new JobContentRecovery(database, marketDomain);
    this.authenticator = new AgentAuthenticator(database, marketDomain, clockMs);
    this.clockMs = clockMs;
  }

  public static StatusRuntimeException refusal(RuntimeException e) {
    return switch (e) {
      case StatusRuntimeException status -> status;
      case ProtocolException p ->
          Status.FAILED_PRECONDITION.withDescription(p.getMessage()).asRuntimeException();
      case RefusedException r ->
          Status.FAILED_PRECONDITION
              .withDescription(r.reason() + ": " + r.detail())
              .asRuntimeException();
      case ChainUnavailable c ->
          Status.UNAVAILABLE.withDescription(c.getMessage()).asRuntimeException();
      case StoreException _, DataAccessException _ ->
          Status.UNAVAILABLE
              .withDescription("the coordinator's database is not responding")
              .asRuntimeException();
      default -> {
        LOG.error("an agent's call failed", e);
        yield Status.INTERNAL.withDescription("the coordinator failed").asRuntimeException();
      }
    };
  }

  private static <T> void answer(StreamObserver<T> reply, Supplier<T> work) {
    T value;
    try {
      value = work.get();
    } catch (RuntimeException e) {
      reply.onError(refusal(e));
      return;
    }
    reply.onNext(value);
    reply.onCompleted();
  }

  private Address greet(SignedStruct hello) {
    return authenticator.greet(hello.getWords().toByteArray(), hello.getSignature().toByteArray());
  }

  @Override
  public void putOffer(OfferMessage message, StreamObserver<OfferReply> reply) {
    answer(
        reply,
        () -> {
          if (message.getModelsCount() > OfferService.MODELS_MAX) {
            throw new ProtocolException(
                "TOO_MANY", OfferService.MODELS_MAX + " models", message.getModelsCount());
          }
          Set<Bytes32> models = new HashSet<>();
          message.getModelsList().forEach(model -> models.add(Bytes32.fromHex(model)));
          Bytes32 hash =
              offerService.put(
                  Offer.fromWords(message.getOffer().getWords().toByteArray()),
                  Signature.of(message.getOffer().getSignature().toByteArray()),
                  message.getDeviceName(),
                  models,
                  message.hasHardware()
                      ? HardwareClaims.of(message.getHardware())
                      : NodeClaims.NOTHING,
                  clockMs.getAsLong());
          return OfferReply.newBuilder().setOfferHash(ByteString.copyFrom(hash.toArray())).build();
        });
  }

  @Override
  public void putInputKey(InputKeyMessage message, StreamObserver<Accepted> reply) {
    answer(
        reply,
        () -> {
          authenticator.keep(
              InputKey.fromWords(message.getInputKey().getWords().toByteArray()),
              Signature.of(message.getInputKey().getSignature().toByteArray()),
              message.getFamily(),
              message.getEvidence().toByteArray());
          return Accepted.getDefaultInstance();
        });
  }

  @Override
  public void putAccept(AcceptMessage message, StreamObserver<Accepted> reply) {
    answer(
        reply,
        () -> {
          Accept accept = Accept.fromWords(message.getAccept().getWords().toByteArray());
          Address device =
              accepts.take(accept, Signature.of(message.getAccept().getSignature().toByteArray()));
          asked.answered(accept.jobId(), device, true);
          return Accepted.getDefaultInstance();
        });
  }

  @Override
  public void watchAssignments(WatchRequest request, StreamObserver<Assignment> reply) {
    try {
      Address device = greet(request.getHello());
      ServerCallStreamObserver<Assignment> stream = (ServerCallStreamObserver<Assignment>) reply;
      // Without a cancel handler, onNext would throw after the agent has disconnected.
      stream.setOnCancelHandler(() -> hub.hungUp(device, stream));
      hub.watch(device, stream);
    } catch (RuntimeException e) {
      reply.onError(refusal(e));
    }
  }

  @Override
  public void getInput(InputQuery query, StreamObserver<DataChunk> reply) {
    byte[] input;
    try {
      Attempt attempt = authenticator.own(query.getJobId(), greet(query.getHello()));
      input =
          database
              .transaction(tx -> Jobs.input(tx, attempt.orderHash()))
              .orElseThrow(() ->
                  new ProtocolException(
                      "INPUT_LOST",
                      "an input that this coordinator stores",
                      "a database that lost it"));
    } catch (RuntimeException e) {
      reply.onError(refusal(e));
      return;
    }
    for (int at = 0; at == 0 || at < input.length; at += CHUNK_BYTES) {
      DataChunk.Builder chunk = DataChunk.newBuilder();
      if (at == 0) {
        chunk.setTotalBytes(input.length);
      }
      int length = Math.min(CHUNK_BYTES, input.length - at);
      reply.onNext(chunk.setData(ByteString.copyFrom(input, at, length)).build());
    }
    reply.onCompleted();
  }

  @Override
  public void getAcceptance(InputQuery query, StreamObserver<SignedStruct> reply) {
    answer(
        reply,
        () -> {
          Attempt attempt = authenticator.own(query.getJobId(), greet(query.getHello()));
          Acceptance.Signed signed =
              database
                  .transaction(tx -> Acceptances.find(tx, attempt.jobId()))
                  .orElseThrow(() -> whyNotAccepted(attempt).asRuntimeException());
          return struct(signed.message(), signed.signature());
        });
  }

  private Status whyNotAccepted(Attempt attempt) {
    boolean isAbandoned =
        database.transaction(
            tx -> Billing.isAbandoned(tx, Jobs.find(tx, attempt.orderHash()).orElseThrow()));
    return isAbandoned
        ? Status.ABORTED.withDescription("the consumer has stopped the job")
        : Status.NOT_FOUND.withDescription("the consumer has not accepted the result yet");
  }

  @Override
  public void getVoucher(VoucherQuery query, StreamObserver<SignedStruct> reply) {
    answer(
        reply,
        () -> {
          long jobId = authenticator.own(query.getJobId(), greet(query.getHello())).jobId();
          return database
              .transaction(tx -> {
                JobVouchers.putRunTime(tx, jobId, Integer.toUnsignedLong(query.getRunS()));
                return JobVouchers.highest(tx, jobId);
              })
              .map(signed -> struct(signed.voucher(), signed.signature()))
              .orElse(SignedStruct.getDefaultInstance());
        });
  }

  private static SignedStruct struct(TypedStruct message, Signature signature) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(message.words()))
        .setSignature(ByteString.copyFrom(signature.toArray()))
        .build();
  }

  @Override
  public StreamObserver<ResultChunk> putResult(StreamObserver<Accepted> reply) {
    return new ResultReceiver(authenticator, reply);
  }

  @Override
  public void putProgress(JobProgress progress, StreamObserver<Accepted> reply) {
    answer(
        reply,
        () -> {
          Attempt attempt = authenticator.own(progress.getJobId(), greet(progress.getHello()));
          if (progress.getPhase().equals("VACATED")) {
            return vacate(attempt);
          }
          if (!PHASES.contains(progress.getPhase())
              || progress.getMessage().length() > MESSAGE_CHARS_MAX) {
            throw new ProtocolException(
                "MALFORMED_PROGRESS",
                "a phase of " + PHASES + " and at most " + MESSAGE_CHARS_MAX + " characters",
                progress.getMessage().length() + " characters");
          }
          Note note =
              new Note(
                  clockMs.getAsLong(),
                  "agent",
                  progress.getPhase(),
                  printable(progress.getMessage()));
          database.run(tx -> Notes.add(tx, attempt.jobId(), note));
          if (progress.getPhase().equals("FAILED")) {
            database.run(tx -> endRental(tx, attempt.jobId(), note.text()));
          }
          if (progress.getPhase().equals("DECLINED") && attempt.device() != null) {
            asked.declined(attempt.jobId(), attempt.device(), note.text());
          }
          notifier.publish("job", Set.of(JobIds.text(attempt.jobId())));
          return Accepted.getDefaultInstance();
        });
  }

  /**
   * Marks the rental of a failed job as ended, unless the device is still saving its files. An
   * agent reports FAILED if the job closes on chain during the save, but may still upload the
   * files.
   */
  private static void endRental(Transaction tx, long jobId, String cause) {
    boolean isSaving = Rentals.find(tx, jobId).filter(Rentals.Row::isGone).isPresent();
    if (!isSaving || cause.startsWith("RENTAL_ENDED")) {
      Rentals.report(tx, jobId, RentalStage.RENTAL_STAGE_DONE, "");
    }
  }

  /** Ends the billing of a rental that has freed its GPUs, and refreshes the offer. */
  private Accepted vacate(Attempt attempt) {
    database.run(tx -> Rentals.report(tx, attempt.jobId(), RentalStage.RENTAL_STAGE_DONE, ""));
    if (database.transaction(tx -> Jobs.vacate(tx, attempt.jobId()))) {
      offerService.refresh(Objects.requireNonNull(attempt.device()));
    }
    return Accepted.getDefaultInstance();
  }

  @Override
  public void putContent(JobContent content, StreamObserver<Accepted> reply) {
    answer(
        reply,
        () -> {
          lost.take(
              authenticator.own(content.getJobId(), greet(content.getHello())),
              Offer.fromWords(content.getOffer().getWords().toByteArray()),
              Signature.of(content.getOffer().getSignature().toByteArray()),
              content.getSpec().toByteArray(),
              content.getInput().toByteArray());
          return Accepted.getDefaultInstance();
        });
  }

  @Override
  public void putLog(JobLog log, StreamObserver<Accepted> reply) {
    answer(
        reply,
        () -> {
          Attempt attempt = authenticator.own(log.getJobId(), greet(log.getHello()));
          if (log.getLinesCount() > LINES_AT_ONCE_MAX) {
            throw new ProtocolException(
                "TOO_MANY", LINES_AT_ONCE_MAX + " lines at once", log.getLinesCount());
          }
          boolean rotates =
              log.getLinesList().stream().anyMatch(line -> line.getSeq() >= JobLogs.LINES_MAX)
                  && hasRotatingLog(attempt);
          long seqMax = rotates ? LOG_SEQ_MAX : JobLogs.LINES_MAX;
          List<Line> lines = log.getLinesList().stream().map(line -> line(line, seqMax)).toList();
          database.run(tx -> {
            JobLogs.add(tx, attempt.jobId(), lines);
            if (log.hasUsage()) {
              usage(log.getUsage()).put(tx, attempt.jobId(), clockMs.getAsLong());
            }
          });
          notifier.publish("job", Set.of(JobIds.text(attempt.jobId())));
          return Accepted.getDefaultInstance();
        });
  }

  private static Usage usage(JobUsage said) {
    return new Usage(
        said.hasCpuNs() ? Long.valueOf(said.getCpuNs() / 1_000_000) : null,
        said.hasMemoryPeakBytes() ? Long.valueOf(said.getMemoryPeakBytes()) : null,
        said.hasIoBytes() ? Long.valueOf(said.getIoBytes()) : null);
  }

  private boolean hasRotatingLog(Attempt attempt) {
    return database
        .transaction(tx -> Jobs.find(tx, attempt.orderHash()))
        .filter(job -> JobSpec.parse(job.spec()).has(ContainerFeature.FULL_RESULT))
        .isPresent();
  }

  private static Line line(LogLine line, long seqMax) {
    boolean known = LOG_KINDS.contains(line.getKind());
    if (!known
        || line.getSeq() < 0
        || line.getSeq() >= seqMax
        || line.getText().length() > JobLogs.LINE_CHARS_MAX) {
      throw new ProtocolException(
          "MALFORMED_LOG",
          "a kind of %s, a number below %d and at most %d characters"
              .formatted(LOG_KINDS, seqMax, JobLogs.LINE_CHARS_MAX),
          "line " + line.getSeq() + " with " + line.getText().length() + " characters");
    }
    return new Line(line.getSeq(), line.getAtMs(), line.getKind(), printable(line.getText()));
  }

  /** Removes control characters, which PostgreSQL rejects (NUL) or a terminal could execute. */
  public static String printable(String text) {
    return PrintableText.ofProse(text, " ", "");
  }
}
