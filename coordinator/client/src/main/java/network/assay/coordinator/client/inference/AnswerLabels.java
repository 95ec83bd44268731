package network.assay.coordinator.client.inference;

import java.math.BigDecimal;
import java.math.BigInteger;
import tools.jackson.databind.node.ObjectNode;

/** Adds the fields that OpenRouter's clients read to a response or a chunk. */
final class AnswerLabels {
  static final int DOLLAR_DECIMALS = 6;

  private AnswerLabels() {}

  /** Names the provider wherever the model is named. */
  static ObjectNode withProvider(ObjectNode answer, ModelOffer offer) {
    return answer.has("model") ? answer.put("provider", offer.device().hex()) : answer;
  }

  /** Also adds the cost in dollars to the usage, if the answer has one. */
  static ObjectNode withCost(ObjectNode answer, ModelOffer offer, BigInteger baseUnits) {
    if (answer.path("usage") instanceof ObjectNode usage) {
      usage.put("cost", new BigDecimal(baseUnits, DOLLAR_DECIMALS));
    }
    return withProvider(answer, offer);
  }
}
