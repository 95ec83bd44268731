package network.assay.oracle.node.inference.questions;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelAnswer.Status;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.answers.AnswerRefusals;
import network.assay.oracle.inference.answers.Decision;
import network.assay.oracle.inference.answers.GreedyText;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.answers.ValueSearch;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.verify.Finding;
import org.springframework.util.function.SingletonSupplier;

/**
 * Decides which answers to one question this oracle signs. Its own logits determine the value. A
 * provider's answer only decides who is paid, and the near ties of a text. Used by one thread.
 */
final class AnswerJudge {
  private final Bytes32 id;
  private final QuestionFormat format;
  private final Auditor auditor;
  private final Call call;
  private final NextTokens model;
  private final Supplier<Decision> decision;

  /** The responses that have passed their audit, so that resumed work does not repeat it. */
  private final Set<Bytes32> passed = new HashSet<>();

  /**
   * What this oracle makes of a proposal.
   *
   * @param answers those that it signs, the better one first; empty after a refusal
   */
  record Verdict(List<ModelAnswer> answers, String refusal) {
    static Verdict refused(String reason) {
      return new Verdict(List.of(), reason);
    }
  }

  /**
   * Throws {@link RequestRefused} if the model cannot read the question.
   *
   * @param supervised wraps the model, and may interrupt the work with an exception. Repeated work
   *     then evaluates no token twice.
   */
  AnswerJudge(AnswerCalls.Asked asked, Auditor auditor, UnaryOperator<NextTokens> supervised) {
    this.id = asked.id();
    this.format = new QuestionFormat(asked.question());
    this.auditor = auditor;
    this.call = format.call(id);
    Function<QuestionFormat, NextTokens> open =
        each -> supervised.apply(NextTokens.of(auditor, each.call(asked.id()))).remembering();
    Map<List<String>, NextTokens> byOrder = new HashMap<>();
    Function<QuestionFormat, NextTokens> models =
        each -> byOrder.computeIfAbsent(each.shown(), _ -> open.apply(each));
    this.model = models.apply(format);
    this.decision = SingletonSupplier.of(() -> Decision.of(asked.question(), models))::obtain;
  }

  private boolean isText() {
    return format.question().kind() == ModelQuestion.Kind.TEXT;
  }

  /** The tokens with which this oracle answers in the provider's place. A value needs none. */
  int[] generate() {
    return isText() ? new GreedyText(format, model).generate() : new int[0];
  }

  /** Judges what an oracle proposes in the provider's place. */
  Verdict judge(int[] tokens) {
    return isText() ? text(tokens, Address.ZERO) : value(Address.ZERO);
  }

  /** Judges a provider's answer. Its buyer is paid only if the answer also passes an audit. */
  Verdict judge(Opening opening) {
    SignedAnswer signed = opening.signed();
    Bytes32 leaf = signed.response().leaf();
    if (!passed.contains(leaf)) {
      Finding finding = audit(signed);
      if (finding instanceof Finding.Rejected rejected) {
        return Verdict.refused(rejected.reason());
      }
      if (finding instanceof Finding.Inconclusive why) {
        throw new ModelException(why.missing());
      }
      passed.add(leaf);
    }
    return audited(
        Transcript.decode(signed.answer().transcript()).orElseThrow().answer(),
        signed.session().consumer());
  }

  private Finding audit(SignedAnswer signed) {
    Call asked = signed.call();
    return auditor.audit(
        new Call(asked.body(), asked.nonce(), asked.rules(), call.serving()), signed.answer());
  }

  private Verdict audited(int[] tokens, Address buyer) {
    if (isText()) {
      return text(tokens, buyer);
    }
    // The provider has answered only the first order of the choices.
    ValueSearch.Result own = decision.get().passes().getFirst().result();
    return own.isNearTie() || format.valueOf(model.bytesOf(tokens)).equals(own.value())
        ? value(buyer)
        : Verdict.refused(AnswerRefusals.WRONG_ANSWER);
  }

  private Verdict value(Address provider) {
    Decision own = decision.get();
    List<ModelAnswer> answers = new ArrayList<>();
    if (own.mayBeDecided()) {
      answers.add(new ModelAnswer(id, Status.DECIDED, own.value().orElseThrow(), "", provider));
    }
    if (own.mayBeUndecided()) {
      answers.add(new ModelAnswer(id, Status.UNDECIDED, 0, "", provider));
    }
    return new Verdict(answers, "");
  }

  private Verdict text(int[] tokens, Address provider) {
    GreedyText greedy = new GreedyText(format, model);
    Optional<String> text = greedy.check(tokens);
    if (text.isEmpty()) {
      return Verdict.refused(AnswerRefusals.WRONG_ANSWER);
    }
    boolean saysCut = format.question().rule().isSecondRouter() && greedy.isCut(tokens);
    Status status = saysCut ? Status.CUT : Status.STEERABLE;
    return new Verdict(List.of(new ModelAnswer(id, status, 0, text.get(), provider)), "");
  }
}
