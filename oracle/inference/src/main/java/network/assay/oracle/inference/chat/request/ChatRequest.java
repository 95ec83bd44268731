package network.assay.oracle.inference.chat.request;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A validated request to {@code /v1/chat/completions}.
 *
 * @param messages include the instructions of {@code rules}
 * @param rawPrompt text to continue without the chat template; there are no messages then. It is an
 *     empty text if {@code form} has the prompt's tokens.
 * @param thinks whether a reasoning model writes a trace before its answer
 * @param includeUsage whether a stream ends with a chunk that holds only the usage
 */
public record ChatRequest(
    List<Message> messages,
    Optional<String> rawPrompt,
    PromptForm form,
    OutputRules rules,
    float temperature,
    float topP,
    SamplerOptions options,
    boolean thinks,
    OptionalLong seed,
    List<String> stop,
    OptionalInt maxTokens,
    boolean stream,
    boolean includeUsage) {
  /**
   * The rules version that added sampler options, reasoning, raw prompts, calls after text and most
   * of JSON Schema.
   */
  public static final int EXTENDED = 2;

  private static final int BYTES_MAX = 2 * 1024 * 1024;
  private static final int STOPS_MAX = 16;
  private static final int STOP_CHARS_MAX = 256;
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private static final Set<String> SUPPORTED =
      Set.of(
          "model",
          "messages",
          "temperature",
          "top_p",
          "seed",
          "stop",
          "max_tokens",
          "max_completion_tokens",
          "stream",
          "stream_options",
          "tools",
          "tool_choice",
          "parallel_tool_calls",
          "response_format");

  /** Fields that do not affect an answer. */
  private static final Set<String> IGNORED =
      Set.of(
          "user",
          "metadata",
          "store",
          "service_tier",
          "safety_identifier",
          "prompt_cache_key",
          "prompt_cache_retention",
          "prediction");

  private static final Set<String> EXTENDED_FIELDS =
      Set.of(
          "top_k",
          "min_p",
          "frequency_penalty",
          "presence_penalty",
          "repetition_penalty",
          "logit_bias",
          "logprobs",
          "top_logprobs",
          "reasoning_effort",
          "prompt");

  static final Set<String> STREAM_FIELDS = Set.of("include_usage", "include_obfuscation");

  /** Features that some or all rules versions lack, and the value that switches each off. */
  private static final JsonNode NEUTRAL =
      JSON.readTree(
          """
          {"n": 1, "frequency_penalty": 0, "presence_penalty": 0, "repetition_penalty": 1,
           "min_p": 0, "logprobs": false, "top_logprobs": 0, "logit_bias": {}, "functions": [],
           "function_call": "none", "modalities": ["text"], "reasoning_effort": "none",
           "verbosity": "medium"}
          """);

  /** Parses a request body, or throws {@link RequestRefused} that names the field at fault. */
  public static ChatRequest parse(byte[] body) {
    return parse(body, InferenceRules.VERSION);
  }

  /** The same under the rules of a given version. */
  public static ChatRequest parse(byte[] body, int version) {
    ObjectNode request = read(body);
    if (version < PromptForm.RULES_VERSION) {
      return parse(new Fields(request, ""), version >= EXTENDED, PromptForm.USUAL);
    }
    PromptForm form = PromptForm.parse(new Fields(request, ""));
    return parse(new Fields(request.without(PromptForm.CONTINUE), ""), true, form);
  }

  static ChatRequest parse(Fields request, boolean extended, PromptForm form) {
    refuseUnsupported(request, extended);
    OutputRules rules = OutputRules.parse(request, extended);
    Optional<String> rawPrompt =
        Optional.of(request.get("prompt"))
            .filter(prompt -> !prompt.isAbsent() && request.get("messages").isAbsent())
            .map(prompt -> form.tokens().isEmpty() ? prompt.text() : "");
    Fields effort = request.get("reasoning_effort");
    Fields seed = request.get("seed");
    Fields streamOptions = request.get("stream_options");
    if (!streamOptions.isAbsent()) {
      streamOptions.allowOnly(STREAM_FIELDS);
    }
    return new ChatRequest(
        rawPrompt.isPresent()
            ? List.of()
            : Conversation.parse(request.get("messages"), rules.instructions()),
        rawPrompt,
        form,
        rules,
        (float) request.get("temperature").number(0, 2, 1),
        (float) request.get("top_p").number(0, 1, 1),
        extended ? SamplerOptions.parse(request) : SamplerOptions.DEFAULT,
        rawPrompt.isEmpty()
            && !form.continues()
            && !effort.isAbsent()
            && !effort.text().equals("none"),
        seed.isAbsent()
            ? OptionalLong.empty()
            : OptionalLong.of(seed.integer(Long.MIN_VALUE, Long.MAX_VALUE)),
        stops(request.get("stop")),
        maxTokens(request),
        request.get("stream").flag(false),
        streamOptions.get("include_usage").flag(false));
  }

  /** This request with other rules for its answer. */
  public ChatRequest with(OutputRules other) {
    return new ChatRequest(
        messages,
        rawPrompt,
        form,
        other,
        temperature,
        topP,
        options,
        thinks,
        seed,
        stop,
        maxTokens,
        stream,
        includeUsage);
  }

  static ObjectNode read(byte[] body) {
    if (body.length > BYTES_MAX) {
      throw new RequestRefused(
          413, "REQUEST_TOO_LARGE", "", "A chat request may have at most " + BYTES_MAX + " bytes.");
    }
    try {
      JsonNode request = JSON.readTree(body);
      if (request instanceof ObjectNode object) {
        return object;
      }
    } catch (JacksonException malformed) {
      throw RequestRefused.invalid(
          "", "The request is not valid JSON: " + malformed.getOriginalMessage());
    }
    throw RequestRefused.invalid("", "The request must be a JSON object.");
  }

  static Set<String> fields(boolean extended) {
    Set<String> known = new HashSet<>(SUPPORTED);
    known.addAll(IGNORED);
    known.addAll(NEUTRAL.propertyNames());
    known.addAll(extended ? EXTENDED_FIELDS : Set.of());
    return known;
  }

  private static void refuseUnsupported(Fields request, boolean extended) {
    request.allowOnly(fields(extended));
    for (Map.Entry<String, JsonNode> feature : NEUTRAL.properties()) {
      Fields field = request.get(feature.getKey());
      JsonNode off = feature.getValue();
      boolean sameNumber =
          off.isNumber()
              && field.node().isNumber()
              && field.node().numberValue().doubleValue() == off.asDouble();
      boolean offered = extended && EXTENDED_FIELDS.contains(feature.getKey());
      if (!offered && !field.isAbsent() && !sameNumber && !off.equals(field.node())) {
        throw field.refuse("is supported only with the value " + off);
      }
    }
  }

  private static List<String> stops(Fields stop) {
    boolean single = stop.node().isString();
    List<String> stops = new ArrayList<>();
    for (int i = 0; i < (single ? 1 : stop.length(STOPS_MAX)); i++) {
      String text = (single ? stop : stop.get(i)).text();
      if (text.length() > STOP_CHARS_MAX) {
        throw stop.refuse("may hold only strings of at most " + STOP_CHARS_MAX + " characters");
      }
      if (!text.isEmpty()) {
        stops.add(text);
      }
    }
    return List.copyOf(stops);
  }

  private static OptionalInt maxTokens(Fields request) {
    return List.of(request.get("max_completion_tokens"), request.get("max_tokens")).stream()
        .filter(limit -> !limit.isAbsent())
        .mapToInt(limit -> (int) limit.integer(1, Integer.MAX_VALUE))
        .min();
  }
}
