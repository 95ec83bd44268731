package network.assay.coordinator.client.inference;

import java.math.BigDecimal;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import tools.jackson.databind.node.ObjectNode;

/** Adds the fields that OpenRouter's clients read to a response or a chunk. */
final class AnswerLabels {
  static final int DOLLAR_DECIMALS = 6;

  private AnswerLabels() {}

  /** Names the provider wherever the model is named, and gives that name its listed spelling. */
  static ObjectNode withProvider(ObjectNode answer, ModelOffer offer) {
    if (answer.path("model").asString("").equalsIgnoreCase(offer.name())) {
      answer.put("model", offer.name());
    }
    if (answer.path("object").asString("").equals("chat.completion")) {
      // OpenRouter's SDKs require this field, and OpenAI's schema does not allow null.
      answer.put("system_fingerprint", offer.model().hex());
    }
    return answer.has("model") ? answer.put("provider", offer.device().hex()) : answer;
  }

  /** Also adds the cost in dollars to the usage, if the answer has one. */
  static ObjectNode withCost(ObjectNode answer, ModelOffer offer, InferenceReceipt receipt) {
    if (answer.path("usage") instanceof ObjectNode usage) {
      usage.put("cost", new BigDecimal(receipt.cost(), DOLLAR_DECIMALS));
      // Without a turn there is no discount, and the engine's count can reveal another key's
      // prompt.
      if (receipt.request().message().turn().isEmpty()
          && usage.get("prompt_tokens_details") instanceof ObjectNode details) {
        details.put("cached_tokens", 0);
      }
    }
    return withProvider(answer, offer);
  }
}
