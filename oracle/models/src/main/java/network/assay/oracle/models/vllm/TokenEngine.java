package network.assay.oracle.models.vllm;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.LogitDistance;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A vLLM server's route that takes and returns token ids. Its own template and parsers play no
 * part. Thread-safe.
 */
public final class TokenEngine {
  private static final String ROUTE = "/inference/v1/generate";

  /** vLLM lists the tokens that a grammar forbids with -9999. */
  private static final double FORBIDDEN_BELOW = -9_000;

  /** An audit can wait for an engine that offloads its weights. */
  private static final Duration PREFILL_TIMEOUT = Duration.ofHours(4);

  private final VllmHttp http;
  private final ServedModel model;

  /**
   * The model's most likely tokens at one position of an answer, and the logit of the answer's
   * token.
   */
  public record Row(TopLogits top, float delivered) {}

  /** A reference server's rows for one answer, in 32 bits and in BF16. */
  public record Passes(List<Row> exact, List<Row> rounded) {
    /** The BF16 pass's distance from the other at each position. */
    public double[] noise() {
      return IntStream.range(0, exact.size())
          .mapToDouble(at ->
              LogitDistance.of(rounded.get(at).top().first(Sampling.TOP_K), exact.get(at).top(), 0))
          .toArray();
    }
  }

  public TokenEngine(ChatServing.Vllm server, String listedName) {
    this.http = new VllmHttp(server);
    this.model = ServedModel.find(http, server.model(), listedName);
  }

  public ServedModel model() {
    return model;
  }

  /** Asks again, because the server may have restarted. */
  public int currentContextTokens() {
    return ServedModel.find(http, Optional.of(model.name()), model.name()).contextTokens();
  }

  public String version() {
    return http.get("/version").path("version").asString("");
  }

  /** A reference server's device and counters. */
  public JsonNode referenceState() {
    return http.get("/version").path("reference");
  }

  /** Whether a reference server has this pass for its checkpoint. */
  public boolean offers(PassPrecision precision) {
    return referenceState()
        .path("precisions")
        .valueStream()
        .anyMatch(each -> each.asString("").equals(precision.label()));
  }

  /**
   * Streams an answer until an end token, the limit, or the listener ends it. Its grammar is a
   * structural tag.
   */
  public void generate(
      Generation generation, List<Integer> endTokens, Generation.Listener listener) {
    generateInBatch(generation, endTokens, generation.prompt().unexpanded().length, listener);
  }

  /**
   * The same for one of several concurrent requests. vLLM may read all their prompts in one step,
   * and sends nothing meanwhile.
   *
   * @param batchTokens the length of all the prompts, which sets the read timeout
   */
  public void generateInBatch(
      Generation generation,
      List<Integer> endTokens,
      int batchTokens,
      Generation.Listener listener) {
    ObjectNode request =
        generation
            .prompt()
            .requestInCache(model.name(), generation.cacheKey())
            .put("reasoning_ended", true);
    ObjectNode parameters =
        generation.addSampling(request.putObject("sampling_params")).put("detokenize", false);
    generation.addBias(parameters);
    endTokens.forEach(parameters.put("ignore_eos", true).putArray("stop_token_ids")::add);
    if (!generation.sampling().grammar().isEmpty()) {
      parameters
          .putObject("structured_outputs")
          .put("structural_tag", generation.sampling().grammar());
    }
    request.putObject("stream_options").put("include_usage", true);
    EnginePrompt prompt = generation.prompt();
    http.stream(ROUTE, request, batchTokens, event -> pass(event, prompt, listener));
  }

  private static boolean pass(JsonNode event, EnginePrompt prompt, Generation.Listener listener) {
    event
        .at("/usage/prompt_tokens_details/cached_tokens")
        .intValueOpt()
        .ifPresent(listener::cached);
    if (event.hasNonNull("prompt_token_ids")) {
      prompt.requireExpansion(event.path("prompt_token_ids"));
    }
    // The usage follows the last token.
    return event
            .at("/choices/0/logprobs/content")
            .valueStream()
            .map(TokenEngine::token)
            .allMatch(listener::accept)
        || event.at("/choices/0/finish_reason").isString();
  }

  private static Generation.Token token(JsonNode position) {
    Map<Integer, Float> logits = new TreeMap<>();
    Stream.concat(Stream.of(position), position.path("top_logprobs").valueStream())
        .filter(entry -> entry.path("logprob").asDouble() > FORBIDDEN_BELOW)
        .forEach(entry ->
            logits.put(entry.path("token_id").asInt(), (float) entry.path("logprob").asDouble()));
    return Generation.Token.of(position.path("token_id").asInt(), logits);
  }

  /**
   * Whether the server can leave out the prompt's own rows, as vLLM 0.36 does and 0.32 does not.
   */
  public boolean skipsPromptRows() {
    try {
      return !prefill(EnginePrompt.of(new int[] {1, 1}), new int[] {1}, 1, true).isEmpty();
    } catch (ModelException _) {
      return false;
    }
  }

  /**
   * Evaluates a prompt and an answer in one pass, and returns a row of {@code count} tokens for
   * each of the answer's.
   */
  public List<Row> prefill(EnginePrompt prompt, int[] answer, int count, boolean skipsPromptRows) {
    return prefill(prompt, answer, count, skipsPromptRows, Bytes32.ZERO);
  }

  /**
   * The same with the engine's prefix cache. vLLM 0.32 returns invalid logits from its cache, so
   * only an engine that skips the prompt's rows uses it.
   *
   * @param cacheKey calls share the cache only if they have the same one; zero reads no cache
   */
  public List<Row> prefill(
      EnginePrompt prompt, int[] answer, int count, boolean skipsPromptRows, Bytes32 cacheKey) {
    ObjectNode request = prefillRequest(prompt, answer, count, skipsPromptRows);
    if (skipsPromptRows && !cacheKey.isZero()) {
      request.put("cache_salt", cacheKey.hex());
      request.withObjectProperty("sampling_params").put("skip_reading_prefix_cache", false);
    }
    return post(request, new PrefillReader(prompt, answer, count)::read);
  }

  /** A reference server's pass. */
  public List<Row> evaluate(EnginePrompt prompt, int[] answer, int count, PassPrecision precision) {
    if (precision == PassPrecision.FLOAT32) {
      return prefill(prompt, answer, count, true);
    }
    return post(
        prefillRequest(prompt, answer, count, true).put("precision", precision.label()),
        new PrefillReader(prompt, answer, count)::read);
  }

  /** Asks a reference server for both passes at once, so that it reads the weights only once. */
  public Passes bothPasses(EnginePrompt prompt, int[] answer, int count, PassPrecision yardstick) {
    List<List<Row>> rows =
        Stream.of(PassPrecision.FLOAT32, yardstick)
            .gather(
                Gatherers.mapConcurrent(2, precision -> evaluate(prompt, answer, count, precision)))
            .toList();
    return new Passes(rows.getFirst(), rows.getLast());
  }

  private ObjectNode prefillRequest(
      EnginePrompt prompt, int[] answer, int count, boolean skipsPromptRows) {
    ObjectNode request = prompt.request(model.name(), answer);
    ObjectNode parameters = oneToken(request).put("prompt_logprobs", count);
    if (skipsPromptRows || model.isReference()) {
      parameters.put("prompt_logprob_start", prompt.tokens().length - 1);
    }
    return request;
  }

  /**
   * The logits of chosen tokens after the start of an answer.
   *
   * @param cacheKey lets the questions about one answer share the engine's cache
   */
  public TopLogits score(
      EnginePrompt prompt, int[] answerStart, Collection<Integer> tokens, Bytes32 cacheKey) {
    ObjectNode request =
        prompt.request(model.name(), answerStart).put("cache_salt", cacheKey.hex());
    tokens.forEach(
        oneToken(request).put("logprobs", tokens.size()).putArray("logprob_token_ids")::add);
    JsonNode response = post(request, JsonParser::readValueAsTree);
    return TopLogits.sorted(
        token(response.at("/choices/0/logprobs/content/0")).top().select(tokens::contains));
  }

  private static ObjectNode oneToken(ObjectNode request) {
    return request
        .putObject("sampling_params")
        .put("max_tokens", 1)
        .put("temperature", 0)
        .put("detokenize", false);
  }

  private <T> T post(ObjectNode request, Function<JsonParser, T> reader) {
    try {
      return http.post(ROUTE, request, PREFILL_TIMEOUT, reader);
    } catch (VllmHttp.Refusal refusal) {
      throw VllmHttp.failed(refusal);
    }
  }
}
