package network.assay.oracle.node.inference.questions;

import java.time.InstantSource;
import java.util.Map;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.answers.QuestionOrder;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.inference.market.MarketView;
import network.assay.oracle.node.inference.market.Opening;

/**
 * Keeps one response from earning the provider's fee of several equal questions. Its request must
 * name the question in its salt. Coordinators of release 0.4.0 choose a random salt, so the first
 * router's questions also take such a response, if it is new and unused. Thread-safe.
 */
final class ResponseBindings {
  private static final int USES_MAX = 16_384;

  private final MarketView view;
  private final Routers routers;
  private final InstantSource clock;

  /** The question that each request was first proposed for. */
  private final Map<Bytes32, Bytes32> uses = BoundedMap.lru(USES_MAX);

  ResponseBindings(MarketView view, Routers routers, InstantSource clock) {
    this.view = view;
    this.routers = routers;
    this.clock = clock;
  }

  void requireBoughtFor(QuestionOrder.Ranked question, Opening opening) {
    AnswerCalls.Asked asked = question.asked();
    if (isBound(asked, opening)) {
      return;
    }
    if (asked.question().rule().isSecondRouter()) {
      throw refusal("The salt of the response's request must be the question's id.");
    }
    if (!isNew(question, opening.claim().request())) {
      throw refusal("The response was not requested while this question was open.");
    }
  }

  /** Only for the public port, because oracles that saw different first uses must still agree. */
  synchronized void requireFirstUse(AnswerCalls.Asked asked, Opening opening) {
    Bytes32 first = uses.computeIfAbsent(opening.claim().id(), _ -> asked.id());
    if (!first.equals(asked.id()) && !isBound(asked, opening)) {
      throw refusal("The response was already proposed for question " + first + ".");
    }
  }

  private static boolean isBound(AnswerCalls.Asked asked, Opening opening) {
    Bytes32 expected = new QuestionFormat(asked.question()).payload(asked.id()).hash();
    return expected.equals(opening.claim().request().payloadHash());
  }

  /** A request has the buyer's time, from which the chain's may differ. */
  private boolean isNew(QuestionOrder.Ranked question, InferenceRequest request) {
    AnswerCalls.Asked asked = question.asked();
    long nowS = clock.instant().getEpochSecond();
    long ageS = view.nowS() - (asked.deadlineS() - routers.timeoutS(asked));
    long askedAtS = Math.min(question.seen().getEpochSecond(), nowS - ageS);
    return request.issuedAt() >= askedAtS - InferenceRequest.CLOCK_SKEW_MAX_S
        && request.issuedAt() <= nowS + InferenceRequest.CLOCK_SKEW_MAX_S;
  }

  private static Refusal refusal(String message) {
    return Refusal.invalid("OTHER_REQUEST", message);
  }
}
