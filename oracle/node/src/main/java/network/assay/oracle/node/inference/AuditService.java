package network.assay.oracle.node.inference;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.network.AuditWait;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.Accusation;
import network.assay.contracts.wire.AccusationAnswer;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.contracts.wire.AuditPasses;
import network.assay.contracts.wire.AuditQuery;
import network.assay.contracts.wire.AuditSeed;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.AuditStates;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.FailedAudit;
import network.assay.contracts.wire.FailedAudits;
import network.assay.contracts.wire.FailureQuery;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.SignedWarning;
import network.assay.contracts.wire.WindowEntry;
import network.assay.contracts.wire.WindowProposal;
import network.assay.contracts.wire.WindowQuery;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.audit.FollowedWindow;
import network.assay.oracle.node.inference.engines.Auditors;
import network.assay.oracle.node.inference.engines.Downtime;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.questions.Questions;
import network.assay.oracle.node.inference.rerun.RecentFailures;
import network.assay.oracle.node.store.WindowStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The OracleAudits service of the ingress port. Anybody may call it. Runs on virtual threads. */
final class AuditService extends OracleAuditsGrpc.OracleAuditsImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(AuditService.class);
  private static final int QUERIED_MAX = 1_024;

  private final AuditContext context;
  private final List<MarketAudits> markets;
  private final Optional<Questions> questions;
  private final Downtime downtime;
  private final MarketProbe probe;

  AuditService(
      List<MarketAudits> markets,
      Optional<Questions> questions,
      Downtime downtime,
      MarketProbe probe) {
    this.probe = probe;
    this.downtime = downtime;
    this.questions = questions;
    this.context = markets.getFirst().context;
    this.markets = markets;
  }

  private MarketAudits marketOf(WindowEntry entry) {
    return MarketAudits.of(markets, entry);
  }

  private MarketAudits marketOf(WindowProposal proposal) {
    return proposal.getEntriesCount() == 0 ? markets.getFirst() : marketOf(proposal.getEntries(0));
  }

  private Optional<FollowedWindow> window(Bytes32 id) {
    return markets.stream().flatMap(market -> market.windows.find(id).stream()).findFirst();
  }

  @Override
  public void listModels(Accepted request, StreamObserver<AuditedModels> reply) {
    respond(reply, this::models);
  }

  private AuditedModels models() {
    // No block starts the probe while every endpoint is down.
    context.executor().execute(probe::runIfDue);
    Set<Bytes32> down = downtime.models();
    AuditedModels.Builder models =
        AuditedModels.newBuilder()
            .setRules(InferenceRules.NEWEST)
            .setVersion(AssayVersion.NUMBER)
            .setSamplesByBlock(true)
            .setAuditLagS(MarketAudits.lagS(markets))
            .addAllOverdueWaits(
                MarketAudits.overdueWaits(markets).stream().map(AuditWait::name).toList())
            .addAllDownModels(Messages.bytes(down))
            .setOutOfGas(!context.market().hasGas())
            .setServesSecondRouter(questions.filter(Questions::servesSecondRouter).isPresent());
    if (!down.contains(Auditors.ALL)) {
      for (Bytes32 id : context.auditors().loaded()) {
        context.auditors().findWorking(id).ifPresent(auditor -> list(models, id, auditor));
      }
    }
    return models.build();
  }

  private void list(AuditedModels.Builder models, Bytes32 id, Auditor auditor) {
    models
        .addModels(Wire.bytes(id))
        .addContextTokens(auditor.contextTokens().orElse(0))
        .addModelRules(auditor.rules());
    if (auditor.rules() >= InferenceRules.RATIOS) {
      models.addDrawsPenalties(Wire.bytes(id));
    }
    if (questions.isEmpty() || !auditor.answersQuestions()) {
      models.addCannotAnswer(Wire.bytes(id));
    }
  }

  @Override
  public void listFailures(FailureQuery query, StreamObserver<FailedAudits> reply) {
    respond(reply, () -> failuresOf(Address.of(query.getDevice().toByteArray())));
  }

  private FailedAudits failuresOf(Address device) {
    List<FailedAudit> failures =
        markets.stream()
            .flatMap(market -> market.reruns.failures().of(device).stream())
            .limit(RecentFailures.PER_DEVICE_MAX)
            .toList();
    List<SignedWarning> warnings =
        markets.stream().flatMap(market -> market.warnings.ofDevice(device)).toList();
    return FailedAudits.newBuilder().addAllFailures(failures).addAllWarnings(warnings).build();
  }

  @Override
  public void certify(WindowProposal proposal, StreamObserver<SignedStruct> reply) {
    if (!respond(reply, () -> marketOf(proposal).certifier.certify(proposal))) {
      context.metrics().count("inference_windows_refused");
    }
  }

  @Override
  public void reveal(WindowQuery query, StreamObserver<AuditSeed> reply) {
    respond(reply, () -> AuditSeed.newBuilder().setSeed(Wire.bytes(seed(query))).build());
  }

  private Bytes32 seed(WindowQuery query) {
    return window(Wire.bytes32(query.getWindow()))
        .orElseThrow(() ->
            new Refusal(
                Status.Code.NOT_FOUND, "UNKNOWN_WINDOW", "This oracle does not follow the window."))
        .reveal(Messages.hashes(query.getSeedHashesList()));
  }

  @Override
  public void open(ResponseOpening opening, StreamObserver<Accepted> reply) {
    accept(reply, () -> keep(opening));
  }

  /** A nearly full disk may still take heartbeats, but this opening was not withheld. */
  private void keep(ResponseOpening opening) {
    try {
      marketOf(opening.getEntry()).intake.open(opening);
    } catch (StoreException e) {
      downtime.noteOutage();
      throw e;
    }
  }

  @Override
  public void complain(ResponseOpening opening, StreamObserver<Accepted> reply) {
    accept(reply, () -> marketOf(opening.getEntry()).intake.complain(opening));
  }

  @Override
  public void audit(ResponseOpening opening, StreamObserver<AuditState> reply) {
    respond(reply, () -> marketOf(opening.getEntry()).intake.audit(opening));
  }

  @Override
  public void pass(AuditPasses passes, StreamObserver<Accepted> reply) {
    accept(reply, () -> marketOf(passes.getEntry()).passes.add(passes));
  }

  @Override
  public void propose(AnswerProposal proposal, StreamObserver<AnswerVerdict> reply) {
    respond(reply, () -> require(questions).propose(proposal));
  }

  static Questions require(Optional<Questions> questions) {
    return questions.orElseThrow(() ->
        Refusal.unavailable("NOT_SUPPORTED", "This oracle's address book has no AnswerRouter."));
  }

  /** An answer can hold a prompt, so only authenticated oracles may accuse. */
  @Override
  public void accuse(Accusation accusation, StreamObserver<AccusationAnswer> reply) {
    reply.onError(
        Refusal.toStatus(
            new Refusal(
                Status.Code.PERMISSION_DENIED,
                "PEERS_ONLY",
                "Only oracles may accuse, on the peer port.")));
  }

  @Override
  public void getAudits(AuditQuery query, StreamObserver<AuditStates> reply) {
    respond(reply, () -> audits(query));
  }

  private AuditStates audits(AuditQuery query) {
    if (query.getRequestsCount() > QUERIED_MAX) {
      throw Refusal.invalid("TOO_LONG", "A query names at most " + QUERIED_MAX + " requests.");
    }
    List<Bytes32> ids = query.getRequestsList().stream().map(Wire::bytes32).toList();
    List<WindowStore.Request> known =
        context
            .store()
            .inTransaction(
                tx -> ids.stream().flatMap(id -> WindowStore.request(tx, id).stream()).toList());
    return AuditStates.newBuilder().addAllStates(known.stream().map(this::state).toList()).build();
  }

  private AuditState state(WindowStore.Request request) {
    boolean selected =
        window(request.window())
            .map(window -> window.selected().containsKey(request.id()))
            .orElse(request.selected());
    AuditState.Builder state =
        AuditState.newBuilder()
            .setResponse(Messages.stored(SignedStruct.parser(), request.response()))
            .setWindow(Wire.bytes(request.window()))
            .setSelected(selected);
    request
        .result()
        .ifPresent(result -> state.setResult(Messages.stored(SignedStruct.parser(), result)));
    request
        .ratio()
        .ifPresent(ratio -> state.setRatio(Messages.stored(SignedStruct.parser(), ratio)));
    if (!state.hasResult()) {
      // A requested audit can end before its window is acknowledged.
      byte[] words = state.getResponse().getWords().toByteArray();
      state.mergeFrom(markets.getFirst().openings.result(InferenceResponse.fromWords(words)));
    }
    return state.build();
  }

  private static void accept(StreamObserver<Accepted> reply, Runnable action) {
    respond(
        reply,
        () -> {
          action.run();
          return Accepted.getDefaultInstance();
        });
  }

  /** Replies with the result or a status, and returns whether there was a result. */
  static <T> boolean respond(StreamObserver<T> reply, Supplier<T> handler) {
    T result;
    try {
      result = handler.get();
    } catch (RuntimeException e) {
      reply.onError(status(e));
      return false;
    }
    reply.onNext(result);
    reply.onCompleted();
    return true;
  }

  private static StatusRuntimeException status(RuntimeException failure) {
    if (failure instanceof ChainException || failure instanceof RpcException) {
      LOG.debug("An inference call could not read the chain: {}", failure.getMessage());
      return Refusal.toStatus(
          Refusal.unavailable(
              "CHAIN_UNAVAILABLE", "This oracle cannot read the chain, or is behind it."));
    }
    StatusRuntimeException status = Refusal.toStatus(failure);
    if (status.getStatus().getCode() == Status.Code.INTERNAL) {
      LOG.warn("An inference call failed.", failure);
    }
    return status;
  }
}
