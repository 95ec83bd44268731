package network.assay.coordinator.client.proxy.completions;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import network.assay.coordinator.client.proxy.Api;
import network.assay.coordinator.client.proxy.ApiCall;
import network.assay.coordinator.client.proxy.Choices;
import network.assay.oracle.inference.chat.request.SamplerOptions;
import network.assay.oracle.inference.chat.request.internal.LimitFields;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Continues a text without the chat template. */
public final class CompletionsApi implements Api {
  private static final int DEFAULT_MAX_TOKENS = 16;
  private static final Set<String> SAME =
      Set.of(
          "model",
          "n",
          "stream",
          "stream_options",
          "max_tokens",
          "temperature",
          "top_p",
          "top_k",
          "min_p",
          "seed",
          "stop",
          "frequency_penalty",
          "presence_penalty",
          "repetition_penalty",
          "logit_bias",
          "user");

  @Override
  public void serve(ApiCall call) {
    Fields request = call.request();
    ObjectNode chat = call.startChat(SAME, Set.of("prompt", "logprobs", "echo", "suffix"));
    if (!request.get("suffix").isAbsent() && !request.get("suffix").is("")) {
      throw request
          .get("suffix")
          .refuse("is not supported. Put the model's own fill-in tokens into the prompt");
    }
    if (!LimitFields.limitsTokens(chat)) {
      chat.put("max_tokens", DEFAULT_MAX_TOKENS);
    }
    if (request.get("logprobs").node().isNumber()) {
      chat.put("logprobs", true)
          .put("top_logprobs", request.get("logprobs").integer(0, SamplerOptions.TOP_K_MAX));
    }
    Fields prompt = request.get("prompt");
    boolean isList = prompt.node().isArray() && !prompt.node().path(0).isNumber();
    List<ObjectNode> requests =
        (isList ? prompt.items(Choices.COUNT_MAX) : List.of(prompt))
            .stream()
                .flatMap(each -> Choices.split(chat.set("prompt", textOrTokens(each))).stream())
                .toList();
    if (requests.isEmpty() || requests.size() > Choices.COUNT_MAX) {
      throw prompt.refuse("and \"n\" must make 1 to " + Choices.COUNT_MAX + " choices");
    }
    boolean echoes = request.get("echo").flag(false);
    if (echoes && chat.has("logprobs")) {
      throw request
          .get("echo")
          .refuse("cannot be combined with \"logprobs\": the prompt's probabilities are not sold");
    }
    if (echoes && requests.stream().anyMatch(each -> each.path("prompt").isArray())) {
      throw request.get("echo").refuse("needs the prompt as text");
    }
    new Choices(
            call,
            envelope ->
                translate(
                    envelope, index -> requests.get(index).path("prompt").asString(""), echoes))
        .serve(requests);
  }

  private static JsonNode textOrTokens(Fields prompt) {
    if (!prompt.node().isString() && !prompt.node().isArray()) {
      throw prompt.refuse("must be a string or an array of token ids");
    }
    return prompt.node();
  }

  private static ObjectNode translate(
      ObjectNode envelope, IntFunction<String> prompts, boolean echoes) {
    for (JsonNode each : envelope.path("choices")) {
      ObjectNode choice = (ObjectNode) each;
      JsonNode message = choice.remove(choice.has("delta") ? "delta" : "message");
      String prompt = prompts.apply(choice.path("index").asInt());
      choice.put(
          "text",
          (echoes && message.has("role") ? prompt : "") + message.path("content").asString(""));
      if (choice.hasNonNull("logprobs")) {
        choice.set("logprobs", logprobs(choice.at("/logprobs/content"), prompt.length()));
      }
    }
    return envelope
        .put("object", "text_completion")
        .put("id", envelope.path("id").asString().replace("chatcmpl", "cmpl"));
  }

  private static ObjectNode logprobs(JsonNode tokens, int start) {
    ObjectNode lists = JsonNodeFactory.instance.objectNode();
    int offset = start;
    for (JsonNode token : tokens) {
      lists.withArrayProperty("tokens").add(token.path("token"));
      lists.withArrayProperty("token_logprobs").add(token.path("logprob"));
      lists.withArrayProperty("text_offset").add(offset);
      ObjectNode top = lists.withArrayProperty("top_logprobs").addObject();
      token
          .path("top_logprobs")
          .forEach(other -> top.set(other.path("token").asString(), other.path("logprob")));
      offset += token.path("token").asString().length();
    }
    return lists;
  }
}
