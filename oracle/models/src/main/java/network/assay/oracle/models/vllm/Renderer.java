package network.assay.oracle.models.vllm;

import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;

/**
 * Turns requests into token ids, and token ids into messages, with vLLM's renderer. Thread-safe.
 *
 * <p>Only the status 400 says that an input is invalid on every machine. A timeout or a server
 * error may be this machine's own, so it has another code, which never counts against a provider.
 *
 * @param onTimeout ends a renderer that is still busy with an input after the timeout
 */
public record Renderer(Supplier<String> url, Duration timeout, Runnable onTimeout) {
  /** For a renderer that its caller ends. */
  public Renderer(Supplier<String> url, Duration timeout) {
    this(url, timeout, () -> {});
  }

  /** As the last token for {@link #masks}, it asks only what the grammar allows at its position. */
  public static final int ANY_TOKEN = -1;

  private static final String SCOPE_HEADER = "Assay-Cache-Scope";
  private static final ObjectReader PARTS =
      JsonMapper.shared().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  private static final String TOKEN_IDS = "token_ids";
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final Pattern TOO_LONG =
      Pattern.compile("maximum context length is (\\d{1,9})|maximum model length of (\\d{1,9})");

  /**
   * A rendered request.
   *
   * @param grammar a structural tag for the whole answer; empty for none
   * @param endTokens those that the model's format adds to its usual ones
   */
  public record Rendering(EnginePrompt prompt, String grammar, List<Integer> endTokens) {}

  /**
   * What a grammar allows at one position.
   *
   * @param allowed those among the candidates
   * @param count in the whole vocabulary
   * @param choices some allowed tokens, if no candidate is allowed and the grammar leaves a real
   *     choice
   */
  public record Mask(List<Integer> allowed, int count, List<Integer> choices) {}

  /** The versions, parsers and limits; assay_routes.py has the fields. */
  public JsonNode describe() {
    try {
      return postOnce("/assay/model", NODES.objectNode(), Map.of());
    } catch (VllmHttp.Refusal refusal) {
      throw new ModelException(
          "The renderer lacks Assay's routes. Start it with \"./assay models render\". "
              + refusal.getMessage(),
          refusal);
    }
  }

  /**
   * Renders a conversation, or a raw {@code prompt}. Throws {@link RequestRefused} with the
   * renderer's cause.
   */
  public Rendering render(ObjectNode conversation, List<String> images) {
    return render(conversation, images, Optional.empty());
  }

  /** With a scope, the renderer reuses the tokens of earlier prompts in it; see assay_tokens.py. */
  public Rendering render(
      ObjectNode conversation, List<String> images, Optional<Bytes32> cacheScope) {
    ObjectNode request = NODES.objectNode().put("max_tokens", 1).setAll(conversation);
    Map<String, String> scope =
        cacheScope.map(key -> Map.of(SCOPE_HEADER, key.hex())).orElse(Map.of());
    try {
      JsonNode rendered =
          conversation.has("prompt")
              ? post("/v1/completions/render", request).path(0)
              : post("/v1/chat/completions/render", request.put("mm_payload", "none"), scope);
      int[] tokens = tokens(rendered);
      return new Rendering(
          new EnginePrompt(
              tokens,
              images.isEmpty() ? tokens : tokens(post("/assay/prompt", request, scope)),
              images),
          grammar(rendered, conversation),
          ids(rendered.at("/sampling_params/stop_token_ids")));
    } catch (VllmHttp.Refusal refusal) {
      throw refused(refusal);
    }
  }

  /** An error status is the input's fault only if the renderer still answers. */
  private void requireAlive() {
    var _ = describe();
  }

  private RequestRefused refused(VllmHttp.Refusal refusal) {
    requireAlive();
    String message = String.valueOf(refusal.getMessage());
    if (refusal.status() == HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
      return RequestRefused.tooCostly("messages", message);
    }
    if (refusal.status() != HttpURLConnection.HTTP_BAD_REQUEST) {
      return new RequestRefused(
          400,
          RequestRefused.RENDERER_FAILED,
          "messages",
          "The model's renderer fails on this request: " + message);
    }
    Matcher limit = TOO_LONG.matcher(message);
    return limit.find()
        ? RequestRefused.tooLong(
            Integer.parseInt(Objects.requireNonNullElse(limit.group(1), limit.group(2))), "more")
        : RequestRefused.invalid(
            "messages", "The model's renderer refuses this request: " + message);
  }

  private String grammar(JsonNode rendered, ObjectNode conversation) {
    JsonNode constraint = rendered.at("/sampling_params/structured_outputs");
    if (!constraint.isObject()) {
      return "";
    }
    ObjectNode request =
        NODES
            .objectNode()
            .put("in_reasoning", !rendered.path("reasoning_ended").booleanValue(true))
            .put(
                "strict",
                conversation.at("/response_format/json_schema/strict").booleanValue(false))
            .set("structured_outputs", constraint)
            .set("chat_template_kwargs", rendered.at("/parse_context/chat_template_kwargs"));
    return post("/assay/grammar", request).path("tag").asString();
  }

  /** Parses a whole answer, given without its end token. Empty if the parsers fail on it. */
  public Optional<ParsedAnswer> parse(ObjectNode conversation, int[] prompt, int[] answer) {
    ObjectNode request = NODES.objectNode().set("chat_request", conversation);
    request.putPOJO("prompt_token_ids", prompt);
    ObjectNode choice =
        request
            .putObject("generate_response")
            .putArray("choices")
            .addObject()
            .put("index", 0)
            .put("finish_reason", "length");
    IntStream.of(answer).forEach(choice.putArray("token_ids")::add);
    try {
      JsonNode message = post("/v1/chat/completions/derender", request).at("/choices/0/message");
      return Optional.of(
          new ParsedAnswer(
              message.path("reasoning").asString(""),
              message.path("content").asString(""),
              message
                  .path("tool_calls")
                  .valueStream()
                  .map(call ->
                      new ToolCall(
                          call.at("/function/name").asString(""),
                          call.at("/function/arguments").asString("")))
                  .toList()));
    } catch (VllmHttp.Refusal _) {
      requireAlive();
      return Optional.empty();
    }
  }

  /**
   * One mask for each token of an answer. The list ends before the first token that the grammar
   * forbids.
   */
  public List<Mask> masks(
      String grammar, List<Integer> endTokens, int[] answer, List<TopLogits> candidates) {
    return postMasks(masksRequest(grammar, endTokens, answer, candidates))
        .path("rows")
        .valueStream()
        .map(row ->
            new Mask(ids(row.path("allowed")), row.path("count").asInt(), ids(row.path("choices"))))
        .toList();
  }

  /**
   * How long an answer's masks take from a position on. An attached renderer of release 0.4.0
   * computes them all and reports no time, so its whole call counts.
   */
  public Duration timeMasks(
      String grammar, List<Integer> endTokens, List<Integer> tokens, int from) {
    int[] answer = tokens.stream().mapToInt(Integer::intValue).toArray();
    ObjectNode request =
        masksRequest(
            grammar, endTokens, answer, Collections.nCopies(answer.length, TopLogits.NONE));
    long startNs = System.nanoTime();
    JsonNode response = postMasks(request.put("timed_from", from));
    return Duration.ofNanos(response.path("took_ns").longValue(System.nanoTime() - startNs));
  }

  private static ObjectNode masksRequest(
      String grammar, List<Integer> endTokens, int[] answer, List<TopLogits> candidates) {
    return NODES
        .objectNode()
        .put("tag", grammar)
        .putPOJO("end_tokens", endTokens)
        .putPOJO("answer", answer)
        .putPOJO("candidates", candidates.stream().map(TopLogits::ids).toList());
  }

  private JsonNode postMasks(ObjectNode request) {
    try {
      return post("/assay/masks", request);
    } catch (VllmHttp.Refusal refusal) {
      if (refusal.status() == HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
        throw refused(refusal);
      }
      // The renderer has compiled this grammar, and the tokens are the vocabulary's.
      throw VllmHttp.failed(refusal);
    }
  }

  private JsonNode post(String route, ObjectNode request) {
    return post(route, request, Map.of());
  }

  private JsonNode post(String route, ObjectNode request, Map<String, String> headers) {
    try {
      return postOnce(route, request, headers);
    } catch (ModelException e) {
      if (!(e.getCause() instanceof SocketTimeoutException)) {
        throw e;
      }
      onTimeout.run();
      throw RequestRefused.tooCostly(
          "messages",
          "The model's renderer needs more than %d s for this request. Simplify its schemas."
              .formatted(timeout.toSeconds()));
    }
  }

  private JsonNode postOnce(String route, ObjectNode request, Map<String, String> headers) {
    return new VllmHttp(url.get()).post(route, request, timeout, headers, Renderer::readResponse);
  }

  /** Reads a prompt's token ids as one array, because a node for each is several times slower. */
  private static JsonNode readResponse(JsonParser parser) {
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      return PARTS.readTree(parser);
    }
    ObjectNode response = NODES.objectNode();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      if (parser.nextToken() == JsonToken.START_ARRAY && name.equals(TOKEN_IDS)) {
        response.putPOJO(name, PARTS.forType(int[].class).readValue(parser));
      } else {
        response.set(name, PARTS.readTree(parser));
      }
    }
    return response;
  }

  private static int[] tokens(JsonNode rendered) {
    JsonNode ids = rendered.path(TOKEN_IDS);
    return ids instanceof POJONode read && read.getPojo() instanceof int[] tokens
        ? tokens
        : ids.valueStream().mapToInt(JsonNode::asInt).toArray();
  }

  private static List<Integer> ids(JsonNode list) {
    return list.valueStream().map(JsonNode::asInt).toList();
  }
}
