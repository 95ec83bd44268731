package network.assay.agent.engines.vllm;

import java.util.List;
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
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.chat.Vocabulary;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.Generation;
import network.assay.oracle.models.vllm.ServedModel;
import network.assay.oracle.models.vllm.VllmHttp;

/**
 * What the backends for a provider's own vLLM server share: its health, and the replay of its
 * sampler.
 */
abstract class VllmServer implements ChatBackend {
  private static final String SPECULATION_ADVICE =
      "For speculative decoding, install Assay's plug-in, and leave VLLM_PLUGINS unset"
          + " (docs/provide/engines.md#speculative-decoding). Or remove --speculative-config.";
  private static final String UNKNOWN_SAMPLER =
      "vLLM has an unknown sampler, so its answers would fail audits. Turn off logits processors, and keep"
          + " the default --logprobs-mode. On a GPU, use vLLM 0.36.0. "
          + SPECULATION_ADVICE;
  static final int TEST_TOKENS = 24;
  private static final long POLL_S = 2;

  /** On the server's own logits, only ties and the rounding of 16-bit logits cause a margin. */
  private static final double OWN_MARGIN_MAX = 0.5;

  final Manifest manifest;
  final ChatServing.Vllm server;
  final VllmHttp http;
  private final EngineOptions options;
  private final AtomicLong outages = new AtomicLong();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("vllm-health").factory());
  private volatile boolean up = true;

  VllmServer(Manifest manifest, EngineOptions options) {
    this.manifest = manifest;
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

  /** A short test may propose no draft, and every later answer with one would go unsigned. */
  void requireSeededSpeculation() {
    String metrics = http.metrics();
    if (metrics.contains("vllm:spec_decode_num_drafts")
        && !metrics.contains("assay_seeded_speculation")) {
      throw new ModelException(
          "vLLM speculates by a rule that oracles cannot replay. " + SPECULATION_ADVICE);
    }
  }

  EngineProfile profile(Sampler sampler, ServedModel served) {
    int context =
        Math.min(
            manifest.contextTokens(),
            options.chat().contextTokens().orElse(ChatCodec.CONTEXT_TOKENS_MAX));
    return new EngineProfile(
        sampler,
        options.chat().tierOf(manifest),
        Math.max(1, options.slots()),
        Math.min(context, served.contextTokens()));
  }

  /** An answer from which {@link #samplerOf} can tell the sampler, if no token ends it early. */
  static Generation test(int[] prompt) {
    return new Generation(
        EnginePrompt.of(prompt), TEST_TOKENS, testSampling(Sampler.VLLM_GPU), Bytes32.ZERO);
  }

  static Sampler samplerOf(int[] prompt, List<Generation.Token> tokens) {
    for (Sampler sampler : List.of(Sampler.VLLM_GPU, Sampler.VLLM_CPU)) {
      GumbelReplay replay = new GumbelReplay(testSampling(sampler), prompt.length, TEST_TOKENS);
      if (tokens.size() == TEST_TOKENS
          && IntStream.range(0, TEST_TOKENS)
              .allMatch(at -> isReplayed(replay, at, tokens.get(at)))) {
        return sampler;
      }
    }
    throw new ModelException(UNKNOWN_SAMPLER);
  }

  private static Sampling testSampling(Sampler sampler) {
    return new Sampling(2, 1, Bytes32.ZERO, "", sampler);
  }

  /**
   * Replays every token, because a server may change its sampling under load. Such an answer is
   * never signed. The reported logits do not suffice to replay a bias or penalties.
   */
  static void requireReplayed(GumbelReplay replay, Draft draft, Generation.Token token) {
    if (draft.sampling().penalties().isNeutral() && !isReplayed(replay, draft.size(), token)) {
      throw new ModelException(UNKNOWN_SAMPLER);
    }
  }

  private static boolean isReplayed(GumbelReplay replay, int position, Generation.Token token) {
    TopLogits top = token.top();
    return replay.margin(position, top, token.id(), top.logits()[top.rankOf(token.id())])
        <= OWN_MARGIN_MAX;
  }

  static int known(Vocabulary vocabulary, Generation.Token token) {
    if (!vocabulary.contains(token.id())) {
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
