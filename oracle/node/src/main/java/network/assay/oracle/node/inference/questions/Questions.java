package network.assay.oracle.node.inference.questions;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.oracle.inference.answers.QuestionOrder;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.engines.Auditors;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.MarketView;
import network.assay.oracle.node.inference.market.Peers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the questions of both routers. It stores nothing: the chain lists what is open, and a
 * second signature on one question does no harm. Thread-safe.
 */
public final class Questions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Questions.class);

  /** Questions further back in the order wait until earlier ones have ended. */
  private static final int WAITING_MAX = 256;

  private static final int REFUNDING_MAX = 64;

  /** Leaves room for the questions that are started, or that a peer asks about. */
  private static final int RUNS_MAX = 4 * WAITING_MAX;

  /** The last fifth of a question's time is left for collecting and delivering its answer. */
  private static final int LATE_PARTS = 5;

  private final QuestionContext context;
  private final Peers peers;
  private final InstantSource clock;
  private final QuestionOrder order;
  private final QuestionTransactions transactions;
  private final DeclinedModels declined;
  private final Map<Bytes32, QuestionRun> runs = new HashMap<>();
  private final AtomicBoolean reading = new AtomicBoolean();
  private Map<Bytes32, QuestionOrder.Ranked> open = Map.of();

  public Questions(AuditContext audits, Routers routers, Peers peers, InstantSource clock) {
    this.context =
        new QuestionContext(
            audits,
            routers,
            new QuestionQueue(),
            new UnpaidWork(clock),
            new AnswerSpeeds(clock),
            new ResponseBindings(audits.view(), routers, clock),
            new QuestionReports(audits.metrics()));
    this.peers = peers;
    this.clock = clock;
    this.order = new QuestionOrder(clock);
    this.transactions = new QuestionTransactions(context);
    this.declined = new DeclinedModels(audits, routers);
    context.queue().start();
  }

  public boolean servesSecondRouter() {
    return context.routers().hasSecond();
  }

  /** Does not wait. */
  public void onBlock() {
    declined.onBlock();
    if (reading.compareAndSet(false, true)) {
      context.audits().executor().execute(this::readOpen);
    }
  }

  private void readOpen() {
    try {
      follow(context.routers().open(), context.audits().view().nowS());
    } catch (RuntimeException e) {
      LOG.debug("The open questions cannot be read: {}", e.getMessage());
    } finally {
      reading.set(false);
    }
  }

  private void follow(List<AnswerCalls.Asked> listed, long nowS) {
    if (!listed.isEmpty()) {
      context.audits().chain().pollSoon();
    }
    listed.forEach(this::reportMissingModel);
    context.reports().listed(listed, nowS);
    List<QuestionOrder.Ranked> ranked = order.rank(listed, nowS);
    // Without gas for the delivery, this oracle only joins what a peer has started.
    boolean canDeliver = !listed.isEmpty() && context.audits().market().hasSpareGas();
    Stream<QuestionOrder.Ranked> startable =
        ranked.stream().filter(each -> canDeliver && isStartable(each, nowS));
    Stream<QuestionOrder.Ranked> expired =
        ranked.stream().filter(each -> nowS > each.asked().deadlineS());
    update(ranked, ids(startable.limit(WAITING_MAX)), ids(expired.limit(REFUNDING_MAX)), nowS);
  }

  private static Set<Bytes32> ids(Stream<QuestionOrder.Ranked> questions) {
    return questions.map(each -> each.asked().id()).collect(Collectors.toSet());
  }

  private void reportMissingModel(AnswerCalls.Asked asked) {
    Bytes32 model = asked.question().model();
    Auditors auditors = context.audits().auditors();
    boolean isLoading = auditors.find(model).isEmpty() && auditors.isExpected(model);
    try {
      if (!isLoading) {
        var _ = context.auditor(model);
      }
    } catch (Refusal refusal) {
      context.reports().refused(asked, String.valueOf(refusal.getMessage()));
    }
  }

  private boolean isStartable(QuestionOrder.Ranked question, long nowS) {
    AnswerCalls.Asked asked = question.asked();
    if (!context.hasModel(asked)) {
      return false;
    }
    long timeoutS = context.routers().timeoutS(asked);
    long neededS = neededS(question, timeoutS);
    if (neededS > timeoutS) {
      context.reports().refused(asked, "It is too long for this oracle's speed with the model.");
    }
    return asked.deadlineS() - nowS >= neededS;
  }

  /** The work counts twice, because a peer may begin only when this oracle has finished. */
  private long neededS(QuestionOrder.Ranked question, long timeoutS) {
    return timeoutS / LATE_PARTS + 2 * context.speeds().estimateS(question);
  }

  /** The queue asks again before it starts, because its last work may have raised the estimate. */
  private BooleanSupplier hasTimeFor(QuestionOrder.Ranked question) {
    long timeoutS = context.routers().timeoutS(question.asked());
    MarketView view = context.audits().view();
    return () -> question.asked().deadlineS() - view.nowS() >= neededS(question, timeoutS);
  }

  private synchronized void update(
      List<QuestionOrder.Ranked> ranked, Set<Bytes32> startable, Set<Bytes32> expired, long nowS) {
    open = ranked.stream().collect(Collectors.toMap(each -> each.asked().id(), each -> each));
    for (QuestionRun run : List.copyOf(runs.values())) {
      OpenQuestion question = run.question();
      Bytes32 id = question.asked().id();
      boolean isInProgress =
          question.isStarted() && open.containsKey(id) && nowS <= question.asked().deadlineS();
      if (!isInProgress && !startable.contains(id) && !expired.contains(id)) {
        question.end();
        runs.remove(id);
      }
    }
    Stream.concat(startable.stream(), expired.stream()).forEach(this::join);
    // In the order of work, so that the queue cannot start a later question first.
    for (QuestionOrder.Ranked each : ranked) {
      Bytes32 id = each.asked().id();
      BooleanSupplier condition = startable.contains(id) ? hasTimeFor(each) : () -> false;
      Optional.ofNullable(runs.get(id)).ifPresent(run -> run.question().allowStartWhile(condition));
    }
  }

  /** Starts the run of an open question, unless it has one. */
  private synchronized void join(Bytes32 id) {
    QuestionOrder.Ranked ranked = open.get(id);
    if (ranked != null && !runs.containsKey(id) && runs.size() < RUNS_MAX) {
      long blockS = context.audits().view().deadlines().blockS();
      var question = new OpenQuestion(ranked, clock, blockS, context.audits().chain().idleStep());
      QuestionRun run = new QuestionRun(this, context, question);
      runs.put(id, run);
      run.proposals().scheduleTakeover();
      context.audits().executor().execute(run);
    }
  }

  private synchronized QuestionRun runOf(AnswerProposal proposal, boolean isFromPeer) {
    Bytes32 id = Wire.bytes32(proposal.getQuestion());
    if (isFromPeer) {
      join(id);
    }
    return Optional.ofNullable(runs.get(id))
        .orElseThrow(() ->
            Refusal.notNow(
                QuestionContext.QUESTION_NOT_OPEN,
                "This oracle works on no question with this id."));
  }

  /**
   * Anybody may propose, but gets no signatures: near a tie, it could choose between two outcomes.
   */
  public AnswerVerdict propose(AnswerProposal proposal) {
    return endorse(proposal, Bytes32.ZERO).toBuilder().clearSignatures().build();
  }

  /**
   * Returns this oracle's verdict, or an empty one while it works.
   *
   * @param source a peer's pin, or zero for the public port
   */
  public AnswerVerdict endorse(AnswerProposal proposal, Bytes32 source) {
    QuestionRun run = runOf(proposal, !source.isZero());
    Eip712Domain domain = context.routers().domain(run.question().asked());
    return run.proposals()
        .offer(proposal, source)
        .map(verdict -> signed(verdict, domain))
        .orElse(AnswerVerdict.getDefaultInstance());
  }

  private AnswerVerdict signed(AnswerJudge.Verdict verdict, Eip712Domain domain) {
    return AnswerVerdict.newBuilder()
        .setAccepted(verdict.refusal().isEmpty())
        .setRefusal(verdict.refusal())
        .addAllSignatures(
            verdict.answers().stream()
                .map(each -> Wire.struct(each, context.audits().key().sign(each.digest(domain))))
                .toList())
        .build();
  }

  AnswerVerdict askMember(Address oracle, AnswerProposal proposal) {
    return peers.ask(
        oracle,
        () -> endorse(proposal, Keccak.hash(oracle.toArray())),
        stub -> stub.endorse(proposal));
  }

  QuestionTransactions transactions() {
    return transactions;
  }

  @Override
  public synchronized void close() {
    runs.values().forEach(run -> run.question().end());
    context.queue().close();
  }
}
