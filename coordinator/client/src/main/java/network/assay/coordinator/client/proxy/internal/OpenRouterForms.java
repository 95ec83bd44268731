package network.assay.coordinator.client.proxy.internal;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.oracle.inference.manifest.ModelKind;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields without which OpenRouter's SDKs reject a response. Where Assay has no such concept,
 * the value is null, zero or false.
 */
public final class OpenRouterForms {
  private static final List<String> UNKNOWN_OF_GENERATION =
      List.of(
          "api_type",
          "app_id",
          "cancelled",
          "external_user",
          "finish_reason",
          "generation_time",
          "http_referer",
          "latency",
          "moderation_latency",
          "native_finish_reason",
          "native_tokens_completion_images",
          "native_tokens_reasoning",
          "num_fetches",
          "num_input_audio_prompt",
          "num_media_completion",
          "num_media_prompt",
          "num_search_results",
          "preset_id",
          "provider_responses",
          "router",
          "service_tier",
          "streamed",
          "upstream_inference_cost",
          "user_agent",
          "web_search_engine",
          "workspace_id");

  private OpenRouterForms() {}

  /** Completes an entry of the list of models. */
  public static void addToModel(ObjectNode model, ModelKind kind, Bytes32 id) {
    List<String> inputs = kind.readsImages() ? List.of("text", "image") : List.of("text");
    String output = kind == ModelKind.EMBEDDINGS || kind == ModelKind.RERANK ? kind.id() : "text";
    ObjectNode architecture =
        model.putObject("architecture").put("modality", String.join("+", inputs) + "->" + output);
    inputs.forEach(architecture.putArray("input_modalities")::add);
    architecture.putArray("output_modalities").add(output);
    model.put("canonical_slug", id.hex());
    model
        .putArray("endpoints")
        .add("/api/v1/" + (output.equals("text") ? "chat/completions" : output));
    model.putObject("links").put("details", "/api/v1/models/" + id.hex());
    model.putObject("top_provider").put("is_moderated", false);
    List.of("default_parameters", "per_request_limits", "supported_voices").forEach(model::putNull);
  }

  /** Completes the list of models, which has one page. */
  public static ObjectNode addToModels(ObjectNode list) {
    list.putObject("links").putNull("next");
    return list.put("total_count", list.path("data").size());
  }

  /** Completes the description of a key. */
  public static void addToKey(ObjectNode key) {
    Stream.of("", "_daily", "_weekly", "_monthly")
        .forEach(period -> key.put("byok_usage" + period, 0));
    List.of("creator_user_id", "effective_budget", "organization_id", "workspace_id")
        .forEach(key::putNull);
    key.putArray("budgets");
    key.put("include_byok_in_limit", false).put("is_management_key", false);
    key.putArray("allowed_data_regions").add("global");
    key.putObject("free_model_daily_requests").put("limit", 0).put("remaining", 0).put("used", 0);
    key.putObject("rate_limit")
        .put("requests", -1)
        .put("interval", "10s")
        .put("note", "Paid requests have no rate limit.");
  }

  /** What one response has cost, in dollars. Its id is the receipt's. */
  public static ObjectNode generation(String id, String model, InferenceReceipt receipt) {
    InferenceResponse response = receipt.response().message();
    BigInteger discount =
        response.fullPrice(receipt.session().prices()).subtract(response.amount());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ObjectNode data =
        answer
            .putObject("data")
            .put("id", id)
            .put("upstream_id", receipt.id().hex())
            .put("model", model)
            .put("provider_name", receipt.session().device().hex())
            .put(
                "created_at",
                Instant.ofEpochSecond(receipt.request().message().issuedAt()).toString())
            .put("total_cost", Units.inDollars(receipt.cost()))
            .put("usage", Units.inDollars(receipt.cost()))
            .put("cache_discount", Units.inDollars(discount))
            .put("tokens_prompt", response.inputTokens())
            .put("tokens_completion", response.outputTokens())
            .put("native_tokens_prompt", response.inputTokens())
            .put("native_tokens_completion", response.outputTokens())
            .putNull("native_tokens_cached")
            .put("data_region", "global")
            .put("is_byok", false)
            .put("origin", "");
    receipt.cachedTokens().ifPresent(tokens -> data.put("native_tokens_cached", tokens));
    UNKNOWN_OF_GENERATION.forEach(data::putNull);
    return answer;
  }

  /** OpenAI's clients expect a text as an error's code, and these SDKs the HTTP status. */
  public static ObjectNode withNumericCode(ObjectNode body, int status) {
    if (body.path("error") instanceof ObjectNode error && error.has("code")) {
      error.putObject("metadata").set("code", error.path("code"));
      error.put("code", status);
    }
    return body;
  }

  /** An error within a chat's stream is read only as part of a chunk. */
  public static ObjectNode asChunk(ObjectNode error) {
    // There, its metadata has another form.
    error.withObjectProperty("error").remove("metadata");
    ObjectNode choice = error.putArray("choices").addObject();
    choice.put("index", 0).put("finish_reason", "error").putObject("delta");
    return error
        .put("id", "")
        .put("object", "chat.completion.chunk")
        .put("created", 0)
        .put("model", "");
  }
}
