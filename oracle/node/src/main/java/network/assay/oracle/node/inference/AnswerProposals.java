package network.assay.oracle.node.inference;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;

/** The proposed answers to one question, each of which is judged once. Thread-safe. */
final class AnswerProposals {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerProposals.class);

  /** Until then only a provider's answer counts, so that oracles cannot take its fee. */
  private static final Duration TAKEOVER = Duration.ofSeconds(30);

  /** From the public port together, and from each peer. The fee does not pay for more re-runs. */
  private static final int PER_SOURCE_MAX = 4;

  /** The longest question and answer need a tenth of this. */
  private static final int BYTES_MAX = 512 * 1024;

  private final AuditContext context;
  private final AnswerCalls.Asked asked;
  private final Executor worker;
  private final Supplier<AnswerJudge> judge;
  private final long seenNs = System.nanoTime();
  private final Map<AnswerProposal, CompletableFuture<AnswerJudge.Verdict>> verdicts =
      new LinkedHashMap<>();
  private final Map<Bytes32, Integer> counts = new HashMap<>();

  /** A proposal that this oracle has accepted, and the answers that it signs for it. */
  record Accepted(AnswerProposal proposal, List<ModelAnswer> answers) {}

  /**
   * @param worker has one thread, which all questions share
   */
  AnswerProposals(AuditContext context, AnswerCalls.Asked asked, Executor worker) {
    this.context = context;
    this.asked = asked;
    this.worker = worker;
    this.judge =
        SingletonSupplier.of(
                () -> new AnswerJudge(asked, context.auditor(asked.question().model())))
            ::obtain;
  }

  /** How long the providers' time has been over. Negative before that. */
  Duration sinceTakeover() {
    return Duration.ofNanos(System.nanoTime() - seenNs).minus(TAKEOVER);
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
    if (message.hasOpening()) {
      Opening opening = authenticated(message.getOpening());
      return judged(
          proposal().setOpening(opening.message()).build(), source, own -> own.judge(opening));
    }
    if (source.isZero() || sinceTakeover().isNegative()) {
      throw Refusal.notNow("PROVIDER_AWAITED", "Only a provider's answer counts at the moment.");
    }
    int[] tokens = message.getTokensList().stream().mapToInt(Integer::intValue).toArray();
    return judged(
        proposal().addAllTokens(message.getTokensList()).build(), source, own -> own.judge(tokens));
  }

  /** Proposes this oracle's own answer. Blocks while the model generates it. */
  void takeOver(Bytes32 self) {
    int[] tokens = CompletableFuture.supplyAsync(() -> judge.get().generate(), worker).join();
    var _ = offer(proposal().addAllTokens(IntStream.of(tokens).boxed().toList()).build(), self);
  }

  /** In the order of their arrival. */
  synchronized List<Accepted> accepted() {
    return verdicts.entrySet().stream()
        .filter(each -> each.getValue().isDone() && each.getValue().join().refusal().isEmpty())
        .map(each -> new Accepted(each.getKey(), each.getValue().join().answers()))
        .toList();
  }

  private AnswerProposal.Builder proposal() {
    return AnswerProposal.newBuilder().setQuestion(Wire.bytes(asked.id()));
  }

  /** The response must be a device's answer to exactly this question, in a session on chain. */
  private Opening authenticated(ResponseOpening message) {
    Claim claim = Claim.parse(context.domain(), message.getEntry());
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
    claim.requireDeviceSignature(context.domain());
    long _ = context.view().epoch(claim.request().session());
    return opening;
  }

  private synchronized Optional<AnswerJudge.Verdict> judged(
      AnswerProposal proposal, Bytes32 source, Function<AnswerJudge, AnswerJudge.Verdict> rule) {
    if (!verdicts.containsKey(proposal)) {
      if (counts.merge(source, 1, Integer::sum) > PER_SOURCE_MAX) {
        return Optional.of(AnswerJudge.Verdict.refused("TOO_MANY_PROPOSALS"));
      }
      verdicts.put(proposal, CompletableFuture.supplyAsync(() -> run(rule), worker));
    }
    return Optional.ofNullable(verdicts.get(proposal))
        .filter(CompletableFuture::isDone)
        .map(CompletableFuture::join);
  }

  /** An engine that fails costs only this oracle's vote on this proposal. */
  private AnswerJudge.Verdict run(Function<AnswerJudge, AnswerJudge.Verdict> rule) {
    if (context.view().nowS() > asked.deadlineS()) {
      return AnswerJudge.Verdict.refused("QUESTION_EXPIRED");
    }
    try {
      return rule.apply(judge.get());
    } catch (RuntimeException e) {
      LOG.warn("An answer to question {} could not be judged: {}", asked.id(), e.getMessage());
      return AnswerJudge.Verdict.refused("NOT_JUDGED");
    }
  }
}
