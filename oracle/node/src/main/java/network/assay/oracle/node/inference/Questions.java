package network.assay.oracle.node.inference;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.service.dispute.Retries;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the questions of the AnswerRouter. It stores nothing: the chain lists what is open, and a
 * second signature on one question does no harm. Thread-safe.
 */
public final class Questions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Questions.class);

  /** Later questions wait until earlier ones have ended. */
  private static final int OPEN_MAX = 256;

  /** Nobody pays for a refund's gas. Beyond this ration, the asker has to send it. */
  private static final int REFUNDS_A_DAY_MAX = 50;

  private final AuditContext context;
  private final Router router;
  private final Peers peers;
  private final Map<Bytes32, QuestionRun> runs = new ConcurrentHashMap<>();
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("assay-answers").factory());
  private final AtomicBoolean reading = new AtomicBoolean();
  private long day;
  private int refunds;

  /** The contract, its open questions, and the sender of this oracle's transactions. */
  public record Router(AnswerCalls calls, Supplier<List<AnswerCalls.Asked>> open, Retries sender) {}

  Questions(AuditContext context, Router router, Peers peers) {
    this.context = context;
    this.router = router;
    this.peers = peers;
  }

  /** Does not wait. */
  void onBlock() {
    if (reading.compareAndSet(false, true)) {
      context.executor().execute(this::readOpen);
    }
  }

  private void readOpen() {
    try {
      follow(router.open().get());
    } catch (RuntimeException e) {
      LOG.debug("The open questions cannot be read: {}", e.getMessage());
    } finally {
      reading.set(false);
    }
  }

  /** Questions that can be answered come first, so that cheap refunds cannot crowd them out. */
  private void follow(List<AnswerCalls.Asked> open) {
    Map<Bytes32, AnswerCalls.Asked> wanted = new LinkedHashMap<>();
    long nowS = context.view().nowS();
    open.stream()
        .sorted(Comparator.comparing(each -> !isAnswerable(each, nowS, context.auditors())))
        .limit(OPEN_MAX)
        .forEach(each -> wanted.put(each.id(), each));
    for (Bytes32 id : Set.copyOf(runs.keySet())) {
      if (!wanted.containsKey(id)) {
        Optional.ofNullable(runs.remove(id)).ifPresent(QuestionRun::stop);
      }
    }
    wanted.forEach((id, asked) -> runs.computeIfAbsent(id, _ -> start(asked)));
  }

  /** An engine that audits in slow passes cannot generate an answer token by token. */
  static boolean isAnswerable(AnswerCalls.Asked asked, long nowS, Auditors auditors) {
    return nowS <= asked.deadlineS()
        && auditors
            .find(asked.question().model())
            .filter(auditor -> auditor.auditsInOnePass().isEmpty())
            .isPresent();
  }

  private QuestionRun start(AnswerCalls.Asked asked) {
    QuestionRun run =
        new QuestionRun(this, context, asked, new AnswerProposals(context, asked, worker));
    context.executor().execute(run);
    return run;
  }

  /**
   * Anybody may propose, but gets no signatures: near a tie, it could choose between two outcomes.
   */
  AnswerVerdict propose(AnswerProposal proposal) {
    return endorse(proposal, Bytes32.ZERO).toBuilder().clearSignatures().build();
  }

  AnswerVerdict endorse(AnswerProposal proposal, Bytes32 source) {
    QuestionRun run = runs.get(Wire.bytes32(proposal.getQuestion()));
    if (run == null) {
      throw Refusal.notNow("QUESTION_NOT_OPEN", "This oracle knows no open question with this id.");
    }
    return run.proposals()
        .offer(proposal, source)
        .map(this::signed)
        .orElse(AnswerVerdict.getDefaultInstance());
  }

  private AnswerVerdict signed(AnswerJudge.Verdict verdict) {
    return AnswerVerdict.newBuilder()
        .setAccepted(verdict.refusal().isEmpty())
        .setRefusal(verdict.refusal())
        .addAllSignatures(
            verdict.answers().stream()
                .map(answer -> Wire.struct(answer, context.key().sign(answer.digest(domain()))))
                .toList())
        .build();
  }

  Eip712Domain domain() {
    return router.calls().domain();
  }

  AnswerVerdict askMember(Address oracle, AnswerProposal proposal) {
    return peers.ask(
        oracle,
        () -> endorse(proposal, Keccak.hash(oracle.toArray())),
        stub -> stub.endorse(proposal));
  }

  /** Callbacks can be large, so answers stop before they use the gas that audits and jobs need. */
  void deliver(AnswerVotes.Quorum quorum) {
    ModelAnswer answer = quorum.answer();
    if (context.market().hasSpareGas() && isOpen(answer.id())) {
      // The id binds the signatures, because a later attempt can have others.
      String purpose = "answer/" + Keccak.hash(quorum.signatures().signatures());
      router.sender().send(purpose, id -> router.calls().deliver(id, answer, quorum.signatures()));
      context.metrics().count("answers_delivered");
      LOG.info("Delivered the answer to question {}: {}.", answer.id(), answer.status());
    }
  }

  void refund(Bytes32 question) {
    if (context.market().hasSpareGas() && isOpen(question) && takeRefund()) {
      router
          .sender()
          .send("refund-question/" + question, id -> router.calls().refund(id, question));
    }
  }

  private boolean isOpen(Bytes32 question) {
    return router.calls().statusOf(question) == ModelAnswer.Status.OPEN;
  }

  private synchronized boolean takeRefund() {
    long today = TimeUnit.SECONDS.toDays(context.view().nowS());
    refunds = today == day ? refunds + 1 : 1;
    day = today;
    return refunds <= REFUNDS_A_DAY_MAX;
  }

  @Override
  public void close() {
    runs.values().forEach(QuestionRun::stop);
    worker.shutdownNow();
  }
}
