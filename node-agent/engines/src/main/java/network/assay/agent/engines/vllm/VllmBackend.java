package network.assay.agent.engines.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.agent.engines.chat.Draft;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.audit.chat.GumbelReplay;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.Generation;
import network.assay.oracle.models.vllm.ServedModel;

/** Serves a GGUF listing from a vLLM server that the provider runs. */
public final class VllmBackend extends VllmServer {
  private static final String THINKING_REQUEST =
      """
      {"reasoning_effort":"high","messages":[{"role":"user","content":"Why is the sky blue?"}]}\
      """;
  private static final String UNLIKELY_ANSWER = "root ::= \"zq 7391 xj\"\n";

  private final ChatCodec codec;
  private volatile String servedName = "";

  public VllmBackend(Manifest manifest, ChatCodec codec, EngineOptions options) {
    super(manifest, options);
    this.codec = codec;
  }

  @Override
  public EngineProfile identify() {
    requireSeededSpeculation();
    ServedModel served = ServedModel.find(http, server.model(), manifest.name());
    servedName = served.name();
    Sampler sampler = sampler();
    requireGrammarInTraces(sampler);
    return profile(sampler, served);
  }

  private Sampler sampler() {
    int[] prompt = codec.exchange("Tell me a story.", "").prompt();
    List<Generation.Token> tokens = new ArrayList<>();
    http.stream(
        Completion.ROUTE,
        Completion.request(test(prompt), servedName).put("ignore_eos", true),
        event -> {
          tokens.addAll(Completion.tokens(event));
          return tokens.size() < TEST_TOKENS;
        });
    return samplerOf(prompt, tokens);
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
        Completion.ROUTE,
        Completion.request(
            new Generation(EnginePrompt.of(prompt.tokens()), TEST_TOKENS, forced, Bytes32.ZERO),
            servedName),
        event ->
            Completion.tokens(event).stream()
                .allMatch(token -> check.accept(known(codec.vocabulary(), token))));
  }

  @Override
  public void generate(Draft draft) {
    int[] prompt = draft.context();
    Generation generation =
        new Generation(
            EnginePrompt.of(prompt), draft.tokensLeft(), draft.sampling(), draft.cacheKey());
    Optional<GrammarCheck> grammar =
        Optional.of(draft.sampling().grammar())
            .filter(text -> !text.isEmpty())
            .map(text -> new GrammarCheck(codec.vocabulary(), text));
    GumbelReplay replay = new GumbelReplay(draft.sampling(), prompt.length, generation.maxTokens());
    http.stream(
        Completion.ROUTE,
        Completion.request(generation, servedName),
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

  private boolean accept(
      Generation.Token token, GumbelReplay replay, Optional<GrammarCheck> grammar, Draft draft) {
    int id = known(codec.vocabulary(), token);
    requireReplayed(replay, draft, token);
    boolean mayGoOn = grammar.map(check -> check.accept(id)).orElse(true);
    draft.add(id, token.top().first(Sampling.TOP_K));
    return draft.flush() && mayGoOn;
  }
}
