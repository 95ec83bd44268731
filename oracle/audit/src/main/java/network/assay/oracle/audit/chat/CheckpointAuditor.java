package network.assay.oracle.audit.chat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.checkpoint.CheckpointCodec;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.PassPrecision;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.TokenEngine;
import network.assay.oracle.verify.Finding;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Audits a checkpoint's responses with one prefill, on the oracle's reference server or its vLLM. A
 * reference server judges by the ratio if the listing has limits for it.
 */
public final class CheckpointAuditor implements Auditor, NextTokens.Source {
  /** An engine that returns the prompt's rows too sends 4 kB for each token. */
  private static final int CONTEXT_WITH_PROMPT_ROWS = 16_384;

  /** For a listing whose calibration has not compared the reference server on any long text. */
  private static final int CONTEXT_UNCOMPARED = 4_096;

  private static final int AUDITS_IN_ONE_PASS = 128;

  /** Ten times what an agent allows, so that what it could render can be rendered here. */
  private static final Duration RENDER_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration SELF_TEST_AGE_MAX = Duration.ofMinutes(10);

  private final Manifest manifest;
  private final RenderingCodec codec;
  private final TokenEngine engine;
  private final boolean skipsPromptRows;
  private final Bands bands;
  private final Optional<RatioJudge> ratios;
  private final Optional<ReferenceServer> ownServer;
  private long testedAtNs;
  private volatile Device device = new Device("vLLM", "");

  /** Returns only if the renderer is the manifest's, and the engine gives its reference logits. */
  public CheckpointAuditor(LocalModel model, ChatServing.Vllm server, Consumer<String> progress) {
    this(model, server, Optional.empty(), progress);
  }

  /** The same with a server that this auditor restarts and closes. */
  public CheckpointAuditor(LocalModel model, ReferenceServer own, Consumer<String> progress) {
    this(model, ChatServing.Vllm.at(own.url()), Optional.of(own), progress);
  }

  private CheckpointAuditor(
      LocalModel model,
      ChatServing.Vllm server,
      Optional<ReferenceServer> own,
      Consumer<String> progress) {
    this.manifest = model.manifest();
    this.ownServer = own;
    this.engine = new TokenEngine(server, manifest.name());
    if (isReference()) {
      ReferenceServer.requireText(manifest);
    }
    Optional<RatioLimits> limits = RatioLimits.of(manifest).filter(_ -> isReference());
    this.ratios = limits.map(_ -> new RatioJudge(manifest));
    this.codec = new RenderingCodec(model, server.renderer(), RENDER_TIMEOUT, progress);
    this.bands = Bands.of(manifest, InferenceTier.NONE).routed(codec.settings().experts() > 0);
    try {
      progress.accept("Comparing " + engineName() + " with the manifest's reference logits");
      requireListedModel();
      limits.ifPresent(listed -> LongSelfTest.require(manifest, listed, codec, engine));
      this.skipsPromptRows = isReference() || engine.skipsPromptRows();
    } catch (ModelException e) {
      close();
      throw isReference()
          ? e
          : new ModelException(
              e.getMessage() + " Start it with: " + ServeCommand.forOracle(manifest), e);
    }
  }

  private boolean isReference() {
    return engine.model().isReference();
  }

  private String engineName() {
    return isReference() ? "the reference server" : "vLLM";
  }

  private synchronized void requireListedModel() {
    ReferenceLogits.Comparison found =
        ReferenceLogits.of(manifest).compare(codec, engine, Prediction.TOKENS);
    if (found.distance() > Bands.SHARE_MAX * bands.distance()) {
      throw new ModelException(
          String.format(
              Locale.ROOT,
              "%s lies %.3f from the manifest's reference logits, but at most %.3f is allowed.",
              isReference() ? "The reference server" : "vLLM",
              found.distance(),
              Bands.SHARE_MAX * bands.distance()));
    }
    if (found.rows().stream().allMatch(row -> areProbabilities(row.top()))) {
      throw new ModelException("vLLM reports log probabilities, but audits need logits.");
    }
    if (isReference()) {
      JsonNode state = engine.referenceState();
      device = new Device(state.path("device").asString(""), state.path("unused_gpu").asString(""));
    }
    testedAtNs = System.nanoTime();
  }

  @Override
  public Device device() {
    return hasExited()
        ? new Device("a reference server that has exited and is restarting", "")
        : device;
  }

  @Override
  public boolean hasExited() {
    return ownServer.filter(server -> !server.process().isAlive()).isPresent();
  }

  private static boolean areProbabilities(TopLogits top) {
    double sum =
        IntStream.range(0, top.size()).mapToDouble(rank -> Math.exp(top.logits()[rank])).sum();
    return sum > 0.01 && sum < 1.01;
  }

  @Override
  public RequestCodec codec() {
    return codec;
  }

  /** The engine needs room for one more token than it evaluates. */
  @Override
  public OptionalInt contextTokens() {
    int withVllm = skipsPromptRows ? Integer.MAX_VALUE : CONTEXT_WITH_PROMPT_ROWS;
    int compared = manifest.bands().getOrDefault(RatioLimits.CONTEXT, 0.0).intValue();
    int withReference = compared > 0 ? compared : CONTEXT_UNCOMPARED;
    return OptionalInt.of(
        Math.min(engine.model().contextTokens() - 1, isReference() ? withReference : withVllm));
  }

  @Override
  public int rules() {
    return ratios.isPresent() ? InferenceRules.RATIOS : InferenceRules.VERSION;
  }

  /** A band would fail an honest answer at a reduced tier that has ratio limits. */
  @Override
  public boolean judges(InferenceRules named) {
    boolean lacksRatios =
        named.version() == InferenceRules.NEWEST
            && named.tier() == InferenceTier.REDUCED
            && ratios.isEmpty()
            && RatioLimits.of(manifest).isPresent();
    return !lacksRatios && Auditor.super.judges(named);
  }

  @Override
  public boolean hasBranches() {
    return engine.model().hasBranches();
  }

  @Override
  public OptionalInt auditsInOnePass() {
    return isReference() ? OptionalInt.of(AUDITS_IN_ONE_PASS) : OptionalInt.empty();
  }

  @Override
  public Assessment assess(Call call, Answer answer) {
    Judge.Result result = measure(call, answer);
    return new Assessment(result.finding(), result.shares().flatMap(RatioJudge.Shares::ratio));
  }

  @Override
  public Finding audit(Call call, Answer answer) {
    return measure(call, answer).finding();
  }

  @Override
  public Finding auditStart(Call call, Answer answer) {
    return audit(call, AnswerStart.of(codec, call, answer));
  }

  @Override
  public void testEngine() {
    ownServer.ifPresent(ReferenceServer::restartIfEnded);
    if (isReference()) {
      requireAnnouncedContext();
    }
    codec.requireListedRenderer();
    requireListedModel();
  }

  /** A server plans its context at each start, from the memory that is free then. */
  private void requireAnnouncedContext() {
    int announced = contextTokens().orElseThrow();
    int left = engine.currentContextTokens();
    if (left < announced) {
      // The next test starts it again, when more memory may be free.
      ownServer.ifPresent(ReferenceServer::stop);
      throw new ModelException(
          "The reference server now has memory for %,d tokens, but this oracle has announced %,d. Free memory, or set its limit."
              .formatted(left, announced));
    }
  }

  /** Audits an answer, and reports how close it came to failing. */
  public Judge.Result measure(Call call, Answer answer) {
    try {
      Judge.Result result = checkAndRerun(call, answer);
      if (result.finding() instanceof Finding.Rejected) {
        testAgainIfDue();
      }
      return result;
    } catch (RequestRefused refused) {
      return Judge.Result.of(CheckpointCodec.findingOf(refused));
    } catch (ModelException failure) {
      return Judge.Result.of(Finding.inconclusive(String.valueOf(failure.getMessage())));
    }
  }

  /** A device chooses its tokens, so those that break a parser must still face the re-run. */
  private Judge.Result checkAndRerun(Call call, Answer answer) {
    Finding exact = codec.check(call, answer);
    if (!exact.holds() && !exact.equals(RenderingCodec.PARSER_FAILED)) {
      return Judge.Result.of(exact);
    }
    Judge.Result result = rerun(call, Transcript.decode(answer.transcript()).orElseThrow());
    return result.finding().holds() && !exact.holds() ? Judge.Result.of(exact) : result;
  }

  /**
   * The operator may have restarted either server with another model, which must not cost a
   * provider anything.
   */
  private synchronized void testAgainIfDue() {
    if (System.nanoTime() - testedAtNs > SELF_TEST_AGE_MAX.toNanos()) {
      testEngine();
    }
  }

  /** No answer is rejected on cached state. */
  private Judge.Result rerun(Call call, Transcript transcript) {
    if (ratios.isPresent()) {
      return byRatio(ratios.get(), call, transcript);
    }
    Bytes32 cacheKey = skipsPromptRows && !isReference() ? call.serving().cacheKey() : Bytes32.ZERO;
    Judge.Result first = rerun(call, transcript, cacheKey);
    return first.finding().holds() || cacheKey.isZero()
        ? first
        : rerun(call, transcript, Bytes32.ZERO);
  }

  private Judge.Result rerun(Call call, Transcript transcript, Bytes32 cacheKey) {
    List<TokenEngine.Row> rows =
        engine.prefill(
            codec.enginePrompt(call),
            transcript.answer(),
            Prediction.TOKENS,
            skipsPromptRows,
            cacheKey);
    return Judge.ofOneRun(bands, deviations(call, transcript, rows));
  }

  /**
   * The request's rules version has no say, or a consumer could choose the band for an unlucky
   * prompt.
   */
  private Judge.Result byRatio(RatioJudge judge, Call call, Transcript transcript) {
    TokenEngine.Passes passes =
        engine.bothPasses(
            codec.enginePrompt(call),
            transcript.answer(),
            Prediction.TOKENS,
            PassPrecision.yardstickOf(AuditMethod.of(manifest)));
    Deviations deviations = deviations(call, transcript, passes.exact());
    RatioJudge.Shares shares = judge.measure(deviations, passes.noise());
    return new Judge.Result(
        judge.decide(shares, call.rules().tier(), isSteered(call, transcript)),
        LogitDistance.mean(Arrays.stream(deviations.distances())),
        Math.max(shares.second(), shares.sampling()),
        false,
        Optional.of(shares));
  }

  /** A bias on end tokens only decides the answer's length. */
  private boolean isSteered(Call call, Transcript transcript) {
    Sampling sampling = Sampling.of(codec.prompt(call), call.nonce(), transcript.sampler());
    return !sampling.grammar().isEmpty()
        || !codec.settings().endTokens().containsAll(sampling.penalties().bias().keySet());
  }

  private Deviations deviations(Call call, Transcript transcript, List<TokenEngine.Row> rows) {
    Prompt prompt = codec.prompt(call);
    EnginePrompt input = codec.enginePrompt(call);
    List<KnownLogits> known =
        prompt.grammar().isEmpty()
            ? rows.stream().map(KnownLogits::free).toList()
            : KnownLogits.constrained(
                rows,
                codec.masks(
                    prompt, transcript.answer(), rows.stream().map(TokenEngine.Row::top).toList()),
                (position, tokens) ->
                    engine.score(
                        input,
                        Arrays.copyOf(transcript.answer(), position),
                        tokens,
                        Keccak.hash(call.nonce().toArray())));
    return new PartialDeviations(
            Sampling.of(prompt, call.nonce(), transcript.sampler()), transcript)
        .of(known);
  }

  @Override
  public NextTokens nextTokens(Call call) {
    Prompt prompt = codec.prompt(call);
    EnginePrompt input = codec.enginePrompt(call);
    return new NextTokens(
        start -> allowedAfter(prompt, input, start, call.serving().cacheKey()),
        bands.margin(),
        codec.vocabulary()::text,
        codec::endsAnswer);
  }

  /** vLLM reports the most likely tokens before any grammar, so the renderer masks them. */
  private TopLogits allowedAfter(Prompt prompt, EnginePrompt input, int[] start, Bytes32 cacheKey) {
    int[] answer = NextTokens.append(start, 0);
    List<TokenEngine.Row> rows =
        engine.prefill(input, answer, Prediction.TOKENS, skipsPromptRows, cacheKey);
    if (prompt.grammar().isEmpty()) {
      return rows.getLast().top();
    }
    List<Renderer.Mask> masks =
        codec.masks(
            prompt,
            NextTokens.append(start, Renderer.ANY_TOKEN),
            rows.stream().map(TokenEngine.Row::top).toList());
    int best = rows.getLast().top().ids()[0];
    return KnownLogits.constrained(
            List.of(rows.getLast()),
            masks.stream().skip(start.length).toList(),
            (_, tokens) ->
                scoreAll(tokens, best, asked -> engine.score(input, start, asked, cacheKey)))
        .getFirst()
        .withUnlisted();
  }

  /**
   * vLLM lists the model's best token first, and then cuts the list to the number of tokens that
   * were asked for. Asking for the best one too keeps the last of the others in the list.
   */
  private static TopLogits scoreAll(
      List<Integer> tokens, int best, Function<List<Integer>, TopLogits> scorer) {
    Map<Integer, Float> logits = new TreeMap<>();
    for (List<Integer> part :
        tokens.stream().gather(Gatherers.windowFixed(Prediction.TOKENS - 1)).toList()) {
      List<Integer> asked = Stream.concat(part.stream(), Stream.of(best)).toList();
      logits.putAll(scorer.apply(asked).select(part::contains));
    }
    return TopLogits.sorted(logits);
  }

  /** Hashes the conversation and not its tokens, so that the tag needs no renderer. */
  @Override
  public long promptTag(Call call) {
    try {
      return ChatAuditor.tagOf(
          CheckpointRequest.parse(call.body(), true, JsonNodeFactory.instance.objectNode())
              .conversation()
              .toString());
    } catch (RequestRefused unreadable) {
      return 1;
    }
  }

  @Override
  public void close() {
    codec.close();
    ownServer.ifPresent(ReferenceServer::close);
  }
}
