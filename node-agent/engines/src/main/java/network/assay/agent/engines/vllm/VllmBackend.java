package network.assay.agent.engines.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import network.assay.agent.engines.chat.ChatBackend;
import network.assay.agent.engines.chat.Draft;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.audit.chat.GumbelReplay;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.ChatCodec;
import tools.jackson.databind.JsonNode;

/** Uses a vLLM server that the provider runs. */
public final class VllmBackend implements ChatBackend {
  private static final String UNKNOWN_SAMPLER =
      "vLLM has an unknown sampler, so its answers would fail audits. Turn off speculative decoding and"
          + " logits processors, keep the default --logprobs-mode, and on a GPU use model runner V2.";
  private static final int TEST_TOKENS = 24;
  private static final String THINKING_REQUEST =
"""
{"reasoning_effort":"high","messages":[{"role":"user","content":"Why is the sky blue?"}]}\
""";
  private static final String UNLIKELY_ANSWER = "root ::= \"zq 7391 xj\"\n";
  private static final long POLL_S = 2;

  /** On the server's own logits, only ties and the rounding of 16-bit logits cause a margin. */
  private static final double OWN_MARGIN_MAX = 0.5;

  private final Manifest manifest;
  private final ChatCodec codec;
  private final EngineOptions options;
  private final ChatServing.Vllm server;
  private final VllmHttp http;
  private final AtomicLong outages = new AtomicLong();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("vllm-health").factory());
  private volatile boolean up = true;
  private volatile String servedName = "";

  public VllmBackend(Manifest manifest, ChatCodec codec, EngineOptions options) {
    this.manifest = manifest;
    this.codec = codec;
    this.options = options;
    this.server = options.chat().vllm().orElseThrow();
    this.http = new VllmHttp(server);
    var _ = timer.scheduleWithFixedDelay(this::poll, POLL_S, POLL_S, TimeUnit.SECONDS);
  }

  /** A restart takes longer than the time between two polls. */
  private void poll() {
    try {
      var _ = http.get("/health");
      up = true;
    } catch (ModelException down) {
      up = false;
      outages.incrementAndGet();
    }
  }

  @Override
  public EngineProfile identify() {
    JsonNode served = servedModel();
    servedName = served.path("id").asString();
    int context =
        Math.min(
            manifest.contextTokens(),
            options.chat().contextTokens().orElse(ChatCodec.CONTEXT_TOKENS_MAX));
    Sampler sampler = sampler();
    requireGrammarInTraces(sampler);
    return new EngineProfile(
        sampler,
        options.chat().tierOf(manifest),
        Math.max(1, options.slots()),
        Math.min(context, served.path("max_model_len").asInt(context)));
  }

  private JsonNode servedModel() {
    List<JsonNode> models = http.get("/v1/models").path("data").valueStream().toList();
    List<String> names = models.stream().map(model -> model.path("id").asString("")).toList();
    String wanted = server.model().orElse(names.size() == 1 ? names.getFirst() : manifest.name());
    if (!names.contains(wanted)) {
      throw new ModelException(
          "vLLM does not serve " + wanted + ". Set vllm.model to one of " + names + ".");
    }
    return models.get(names.indexOf(wanted));
  }

  private Sampler sampler() {
    int[] prompt = codec.exchange("Tell me a story.", "").prompt();
    List<Completion.Token> tokens = new ArrayList<>();
    http.stream(
        new Completion(prompt, TEST_TOKENS, testSampling(Sampler.VLLM_GPU), Bytes32.ZERO)
            .request(servedName)
            .put("ignore_eos", true),
        event -> {
          tokens.addAll(Completion.tokens(event));
          return tokens.size() < TEST_TOKENS;
        });
    for (Sampler sampler : List.of(Sampler.VLLM_GPU, Sampler.VLLM_CPU)) {
      GumbelReplay replay = new GumbelReplay(testSampling(sampler), prompt.length, TEST_TOKENS);
      if (tokens.size() == TEST_TOKENS
          && IntStream.range(0, TEST_TOKENS)
              .allMatch(at -> tokens.get(at).margin(replay, at) <= OWN_MARGIN_MAX)) {
        return sampler;
      }
    }
    throw new ModelException(UNKNOWN_SAMPLER);
  }

  /** With a reasoning parser, vLLM leaves the grammar off while the prompt's trace is open. */
  private void requireGrammarInTraces(Sampler sampler) {
    Prompt prompt = codec.prompt(new Call(THINKING_REQUEST.getBytes(UTF_8), Bytes32.ZERO));
    if (prompt.traceEnd().isEmpty()) {
      return;
    }
    Sampling forced = new Sampling(0, 1, Bytes32.ZERO, UNLIKELY_ANSWER, sampler);
    GrammarCheck check = new GrammarCheck(codec.vocabulary(), UNLIKELY_ANSWER);
    http.stream(
        new Completion(prompt.tokens(), TEST_TOKENS, forced, Bytes32.ZERO).request(servedName),
        event -> Completion.tokens(event).stream().allMatch(token -> check.accept(known(token))));
  }

  private static Sampling testSampling(Sampler sampler) {
    return new Sampling(2, 1, Bytes32.ZERO, "", sampler);
  }

  @Override
  public void generate(Draft draft) {
    Completion completion =
        new Completion(draft.context(), draft.tokensLeft(), draft.sampling(), draft.cacheKey());
    Optional<GrammarCheck> grammar =
        Optional.of(draft.sampling().grammar())
            .filter(text -> !text.isEmpty())
            .map(text -> new GrammarCheck(codec.vocabulary(), text));
    GumbelReplay replay =
        new GumbelReplay(draft.sampling(), completion.prompt().length, completion.maxTokens());
    http.stream(
        completion.request(servedName),
        event -> {
          event
              .at("/usage/prompt_tokens_details/cached_tokens")
              .intValueOpt()
              .ifPresent(draft::promptProgress);
          // The usage follows the last token.
          return Completion.tokens(event).stream()
                  .allMatch(token -> accept(token, replay, grammar, draft))
              || event.at("/choices/0/finish_reason").isString();
        });
  }

  /**
   * Replays every token, because a server may change its sampling under load. Such an answer is
   * never signed. The reported logits do not suffice to replay a bias or penalties.
   */
  private boolean accept(
      Completion.Token token, GumbelReplay replay, Optional<GrammarCheck> grammar, Draft draft) {
    int id = known(token);
    if (draft.sampling().penalties().isNeutral()
        && token.margin(replay, draft.size()) > OWN_MARGIN_MAX) {
      throw new ModelException(UNKNOWN_SAMPLER);
    }
    boolean mayGoOn = grammar.map(check -> check.accept(id)).orElse(true);
    draft.add(id, token.top().first(Sampling.TOP_K));
    return draft.flush() && mayGoOn;
  }

  private int known(Completion.Token token) {
    if (!codec.vocabulary().contains(token.id())) {
      throw new ModelException("vLLM serves a model with another vocabulary.");
    }
    return token.id();
  }

  @Override
  public String description() {
    return "vLLM " + http.get("/version").path("version").asString("");
  }

  /** vLLM does not report its devices. */
  @Override
  public String hardware() {
    return "vLLM server";
  }

  @Override
  public OptionalLong run() {
    return up ? OptionalLong.of(outages.get()) : OptionalLong.empty();
  }

  @Override
  public boolean hasAdvanced() {
    return false;
  }

  /**
   * Only its operator can restart the server. It is offered again once it answers a qualification.
   */
  @Override
  public void restart() {
    outages.incrementAndGet();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
