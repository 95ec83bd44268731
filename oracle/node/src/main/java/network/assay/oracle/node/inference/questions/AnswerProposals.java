package network.assay.oracle.node.inference.questions;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.answers.AnswerRefusals;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Opening;

/** The proposed answers to one question, each of which is judged once. Thread-safe. */
final class AnswerProposals {
  private static final int PER_PEER_MAX = 4;

  /** On the public port. A provider's junk therefore uses up only its own places. */
  private static final int PER_PROVIDER_MAX = 2;

  private static final int PROVIDERS_MAX = 16;

  /** The longest question and answer need a tenth of this. */
  private static final int BYTES_MAX = 512 * 1024;

  private final QuestionContext context;
  private final OpenQuestion question;
  private final AnswerCalls.Asked asked;
  private final QuestionWork work;
  private final Map<AnswerProposal, CompletableFuture<AnswerJudge.Verdict>> verdicts =
      new HashMap<>();
  private final List<Accepted> accepted = new CopyOnWriteArrayList<>();
  private final Set<AnswerProposal> ofPeers = new HashSet<>();
  private final Map<Bytes32, Integer> countsOfPeers = new HashMap<>();
  private final Map<Address, Integer> countsOfProviders = new HashMap<>();

  /** A proposal that this oracle has accepted, and the answers that it signs for it. */
  record Accepted(AnswerProposal proposal, List<ModelAnswer> answers) {}

  /** A proposal in the form that is stored, and how to judge it. */
  private record Candidate(
      AnswerProposal proposal, Function<AnswerJudge, AnswerJudge.Verdict> rule) {}

  AnswerProposals(QuestionContext context, OpenQuestion question) {
    this.context = context;
    this.question = question;
    this.asked = question.asked();
    this.work = new QuestionWork(context, question);
  }

  /**
   * Queues a proposal, and returns its verdict once there is one.
   *
   * @param source a peer's pin, or zero for the public port
   */
  Optional<AnswerJudge.Verdict> offer(AnswerProposal message, Bytes32 source) {
    if (message.getSerializedSize() > BYTES_MAX) {
      throw Refusal.invalid("TOO_LONG", "A proposal has at most " + BYTES_MAX + " bytes.");
    }
    var _ = context.auditor(asked.question().model());
    Optional<AnswerJudge.Verdict> verdict = admit(message, source);
    if (verdict.isEmpty() && !context.hasWorkingEngine(asked)) {
      // The proposal stays queued, but peers must not hold up other questions for this vote.
      throw Refusal.unavailable(
          QuestionContext.MODEL_NOT_LOADED, "This oracle's engine for the model is down.");
    }
    return verdict;
  }

  private Optional<AnswerJudge.Verdict> admit(AnswerProposal message, Bytes32 source) {
    if (message.hasOpening()) {
      Opening opening = authenticated(message.getOpening());
      context.bindings().requireBoughtFor(question.ranked(), opening);
      return source.isZero() ? fromPublic(opening) : fromPeer(candidate(opening), source);
    }
    if (source.isZero() || question.awaitsProvider()) {
      throw Refusal.notNow("PROVIDER_AWAITED", "Only a provider's answer counts at the moment.");
    }
    int[] tokens = message.getTokensList().stream().mapToInt(Integer::intValue).toArray();
    return fromPeer(candidate(tokens), source);
  }

  /**
   * Queues this oracle's own answer ahead of its time. Questions that become due together are then
   * taken in their order, and not as their threads happen to run.
   */
  void scheduleTakeover() {
    enqueue(
        () -> question.isTakeoverDue() && context.hasModel(asked),
        () -> false,
        () -> generate().ifPresent(own -> judge(own, verdictOf(own))));
  }

  /** In the order in which they were judged. */
  List<Accepted> accepted() {
    return List.copyOf(accepted);
  }

  private Candidate candidate(Opening opening) {
    return new Candidate(
        proposal().setOpening(opening.message()).build(), own -> own.judge(opening));
  }

  private Candidate candidate(int[] tokens) {
    return new Candidate(
        proposal().addAllTokens(IntStream.of(tokens).boxed().toList()).build(),
        own -> own.judge(tokens));
  }

  private AnswerProposal.Builder proposal() {
    return AnswerProposal.newBuilder().setQuestion(Wire.bytes(asked.id()));
  }

  /** The response must be a device's answer to exactly this question, in a session on chain. */
  private Opening authenticated(ResponseOpening message) {
    Claim claim = Claim.parse(context.audits().domain(), message.getEntry());
    Opening opening = Opening.bind(claim, message);
    InferenceRules rules = claim.request().rules();
    boolean isThisQuestion =
        claim.session().model().equals(asked.question().model())
            && Arrays.equals(
                opening.signed().payload().body(), new QuestionFormat(asked.question()).body())
            && rules.version() == InferenceRules.VERSION
            && rules.tier() != InferenceTier.REDUCED;
    if (!isThisQuestion) {
      throw Refusal.invalid(
          "OTHER_REQUEST", "The response does not answer this question under the current rules.");
    }
    claim.requireDeviceSignature(context.audits().domain());
    long _ = context.audits().view().epoch(claim.request().session());
    return opening;
  }

  private Optional<AnswerJudge.Verdict> fromPublic(Opening opening) {
    // Any buyer can cancel a response, so it must not use up an honest provider's places.
    if (isCancelled(opening)) {
      return refused(AnswerRefusals.INCOMPLETE_ANSWER);
    }
    Address provider = context.audits().view().provider(opening.claim().session().device());
    context.audits().view().requireBond(provider);
    context.bindings().requireFirstUse(asked, opening);
    return fromProvider(candidate(opening), provider);
  }

  private static boolean isCancelled(Opening opening) {
    try {
      ChatOutput output = ChatOutput.decode(opening.signed().answer().output());
      return output.finish() == ChatOutput.Finish.CANCELLED;
    } catch (ModelException _) {
      return false; // Only its device can have done this, and the audit refuses it.
    }
  }

  private synchronized Optional<AnswerJudge.Verdict> fromProvider(
      Candidate candidate, Address provider) {
    if (!verdicts.containsKey(candidate.proposal())) {
      int earlier = countsOfProviders.getOrDefault(provider, 0);
      if (earlier >= PER_PROVIDER_MAX
          || (earlier == 0 && countsOfProviders.size() >= PROVIDERS_MAX)) {
        return refused(AnswerRefusals.TOO_MANY_PROPOSALS);
      }
      countsOfProviders.put(provider, earlier + 1);
      CompletableFuture<AnswerJudge.Verdict> verdict = verdictOf(candidate);
      enqueue(
          () -> !accepted.isEmpty() || context.unpaid().hasFailed(provider),
          () -> {
            judge(candidate, verdict);
            if (AnswerRefusals.blamesDevice(verdict.join().refusal())) {
              context.unpaid().providerFailed(provider);
            }
          });
    }
    return finished(candidate);
  }

  /**
   * A peer has accepted this proposal, and needs this oracle's vote. It may already be queued as
   * unpaid work, so it is queued again. The fee covers one proposal of each peer.
   */
  private synchronized Optional<AnswerJudge.Verdict> fromPeer(Candidate candidate, Bytes32 peer) {
    if (finished(candidate).isEmpty() && !ofPeers.contains(candidate.proposal())) {
      int count = countsOfPeers.merge(peer, 1, Integer::sum);
      if (count > PER_PEER_MAX) {
        return refused(AnswerRefusals.TOO_MANY_PROPOSALS);
      }
      ofPeers.add(candidate.proposal());
      question.start();
      CompletableFuture<AnswerJudge.Verdict> verdict = verdictOf(candidate);
      enqueue(() -> count > 1, () -> judge(candidate, verdict));
    }
    return finished(candidate);
  }

  private static Optional<AnswerJudge.Verdict> refused(String reason) {
    return Optional.of(AnswerJudge.Verdict.refused(reason));
  }

  private synchronized CompletableFuture<AnswerJudge.Verdict> verdictOf(Candidate candidate) {
    return verdicts.computeIfAbsent(candidate.proposal(), _ -> new CompletableFuture<>());
  }

  private synchronized Optional<AnswerJudge.Verdict> finished(Candidate candidate) {
    return Optional.ofNullable(verdicts.get(candidate.proposal()))
        .filter(CompletableFuture::isDone)
        .map(CompletableFuture::join);
  }

  private void enqueue(BooleanSupplier unpaid, Runnable task) {
    enqueue(() -> true, unpaid, task);
  }

  private void enqueue(BooleanSupplier due, BooleanSupplier unpaid, Runnable task) {
    Runnable withRetry =
        () -> {
          try {
            task.run();
          } catch (QuestionWork.RetryLater _) {
            enqueue(due, unpaid, task);
          }
        };
    context
        .queue()
        .add(
            new QuestionQueue.Task(
                question,
                () -> due.getAsBoolean() && work.isReady(),
                () -> unpaid.getAsBoolean() || work.isLikelyUnpaid(),
                withRetry));
  }

  private Optional<Candidate> generate() {
    return work.run(own -> candidate(own.generate()));
  }

  private void judge(Candidate candidate, CompletableFuture<AnswerJudge.Verdict> result) {
    if (result.isDone()) {
      return;
    }
    AnswerJudge.Verdict verdict =
        work.run(candidate.rule())
            .orElseGet(() ->
                AnswerJudge.Verdict.refused(
                    work.isTooLate()
                        ? AnswerRefusals.QUESTION_EXPIRED
                        : AnswerRefusals.NOT_JUDGED));
    result.complete(verdict);
    if (verdict.refusal().isEmpty()) {
      question.awaitPeers();
      accepted.add(new Accepted(candidate.proposal(), verdict.answers()));
    }
  }
}
