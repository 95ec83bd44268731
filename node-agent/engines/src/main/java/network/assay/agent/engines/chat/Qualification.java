package network.assay.agent.engines.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.chat.Bands;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.models.checkpoint.CalibrationPrompts;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.checkpoint.Yardstick;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.verify.Finding;

/**
 * The result of auditing an engine's answers as an oracle would. It holds no address, path or key,
 * so it can be shared.
 *
 * @param distance the mean distance from the reference, in logits
 * @param shareOfBand that distance over the tier's band
 * @param worstScore how close any answer came to its limit, which is 1
 * @param tokensPerSecond generated, with up to four requests at once
 * @param ratio for a checkpoint with ratio limits; the band is then the distance at the tier's
 *     limit
 */
public record Qualification(
    String model,
    String engine,
    String hardware,
    String sampler,
    String tier,
    int slots,
    int contextTokens,
    int answers,
    double distance,
    double band,
    double shareOfBand,
    double worstScore,
    double tokensPerSecond,
    Optional<String> refusal,
    Optional<Double> ratio) {
  /** The length of the answers before an offer. */
  public static final int SHORT = 16;

  /** The length of the answers for a report. */
  public static final int LONG = 96;

  public static final double SHARE_MAX = Bands.SHARE_MAX;

  private static final List<List<String>> REQUESTS =
      List.of(
          List.of("Describe a busy harbour at dawn.", "\"temperature\":1"),
          List.of(
              "Write a Go function that merges two sorted slices.",
              "\"temperature\":0.8,\"top_p\":0.9"),
          List.of("请用中文介绍一下长城的历史。", "\"temperature\":0.7"),
          List.of(
              "List three rivers with their lengths.",
              "\"temperature\":0,\"response_format\":{\"type\":\"json_object\"}"));

  /**
   * Generates answers, and then audits them on the CPU. A checkpoint is compared with its
   * manifest's logits instead.
   */
  public static Qualification run(
      LocalModel model, ChatEngine engine, int threads, int answerTokens) {
    EngineProfile profile = engine.profile().orElseThrow();
    Stream<Call> picture =
        model.manifest().modelKind().readsImages()
            ? Stream.of(CalibrationPrompts.aboutPicture(1, answerTokens))
            : Stream.of();
    List<Call> calls =
        Stream.concat(
                REQUESTS.stream().map(request -> call(request, answerTokens, profile.tier())),
                picture)
            .toList();
    long startNs = System.nanoTime();
    List<Answer> answers =
        calls.stream()
            .gather(
                Gatherers.mapConcurrent(
                    calls.size(), call -> engine.answer(call, _ -> {}, () -> false)))
            .toList();
    double speed =
        1e9
            * answers.stream().mapToDouble(answer -> (double) answer.usage().outputTokens()).sum()
            / (double) (System.nanoTime() - startNs);
    Optional<RatioLimits> limits = RatioLimits.of(model.manifest());
    Measured measured =
        limits.isPresent()
            ? byRatio(
                model.manifest(), limits.get(), engine, checkExactly(engine, calls, answers, 0))
            : byBand(
                model.manifest(),
                profile,
                model.manifest().modelKind().needsOwnEngine()
                    ? checkExactly(engine, calls, answers, engine.backend().referenceDistance())
                    : audit(model, calls, answers, threads));
    return new Qualification(
        model.manifest().name(),
        engine.backend().description(),
        engine.hardware(),
        profile.sampler().label(),
        measured.tier().label(),
        profile.slots(),
        profile.contextTokens(),
        answers.size(),
        measured.distance(),
        measured.band(),
        measured.distance() / measured.band(),
        measured.worstScore(),
        speed,
        measured.refusal(),
        measured.ratio());
  }

  /** Runs only the exact checks, for a listing without audit limits. Returns why they fail. */
  public static Optional<String> withoutReference(ChatEngine engine) {
    if (engine.codec() instanceof RenderingCodec rendering) {
      rendering.requireListedRenderer();
    }
    Call call = call(REQUESTS.getFirst(), SHORT, InferenceTier.NONE);
    Answer answer = engine.answer(call, _ -> {}, () -> false);
    return cause(checkExactly(engine, List.of(call), List.of(answer), 0));
  }

  private record Measured(
      InferenceTier tier,
      double distance,
      double band,
      double worstScore,
      Optional<String> refusal,
      Optional<Double> ratio) {}

  private static Measured byBand(
      Manifest manifest, EngineProfile profile, List<Judge.Result> results) {
    double distance = results.stream().mapToDouble(Judge.Result::distance).average().orElseThrow();
    double band = Bands.of(manifest, profile.tier()).distance();
    return new Measured(
        profile.tier(),
        distance,
        band,
        results.stream().mapToDouble(Judge.Result::score).max().orElseThrow(),
        distance > SHARE_MAX * band
            ? Optional.of(tooFar(manifest, profile, distance / band))
            : cause(results),
        Optional.empty());
  }

  private static Measured byRatio(
      Manifest manifest, RatioLimits limits, ChatEngine engine, List<Judge.Result> exactChecks) {
    LongSample sample = LongSample.of(manifest);
    double distance = engine.backend().generatedDistance(sample);
    TierChoice choice =
        TierChoice.of(limits, sample, distance, engine.profile().orElseThrow().tier());
    return new Measured(
        choice.tier(),
        distance,
        choice.limit() * Yardstick.atLeastFloor(sample.noise(), limits.noise()),
        choice.ratio() / choice.limit(),
        choice.refusal(manifest).or(() -> cause(exactChecks)),
        Optional.of(choice.ratio()));
  }

  /** The share of the band up to which this engine qualifies. */
  public double shareMax() {
    return ratio.isPresent() ? TierChoice.SHARE_MAX : SHARE_MAX;
  }

  private static Call call(List<String> request, int tokens, InferenceTier tier) {
    String body =
        "{\"max_tokens\":%s,\"messages\":[{\"role\":\"user\",\"content\":\"%s\"}],%s}"
            .formatted(tokens, request.getFirst(), request.getLast());
    return new Call(
        body.getBytes(UTF_8),
        Keccak.hashUtf8(body),
        new InferenceRules(InferenceRules.VERSION, tier));
  }

  private static List<Judge.Result> audit(
      LocalModel model, List<Call> calls, List<Answer> answers, int threads) {
    try (ChatAuditor auditor =
        new ChatAuditor(
            model,
            RerunOptions.cpu(
                threads > 0 ? threads : Runtime.getRuntime().availableProcessors() / 2))) {
      return IntStream.range(0, calls.size())
          .mapToObj(i -> auditor.measure(calls.get(i), answers.get(i)))
          .toList();
    }
  }

  private static List<Judge.Result> checkExactly(
      ChatEngine engine, List<Call> calls, List<Answer> answers, double distance) {
    return IntStream.range(0, calls.size())
        .mapToObj(i ->
            new Judge.Result(
                engine.codec().check(calls.get(i), answers.get(i)), distance, 0, false))
        .toList();
  }

  /**
   * The reduced tier has twice the band, so whether it would qualify follows from this measurement.
   */
  static String tooFar(Manifest manifest, EngineProfile profile, double shareOfBand) {
    String advice =
        manifest.modelKind().needsOwnEngine()
            ? "Serve the listed revision without further quantisation: "
                + ServeCommand.forProvider(manifest)
            : "Serve the listed model and revision with a 16-bit cache. With llama.cpp, set \"quant\" to \"%s\", the published weights; a mixture of experts may need that."
                .formatted(manifest.precision());
    boolean reducedFits = profile.tier() == InferenceTier.FULL && shareOfBand / 2 <= SHARE_MAX;
    return String.format(
        Locale.ROOT,
        "Its logits are at %.0f %% of the band, and at most %.0f %% qualify. %s%s",
        100 * shareOfBand,
        100 * SHARE_MAX,
        advice,
        reducedFits
            ? String.format(
                Locale.ROOT,
                " Or set \"tier\" to \"reduced\", where this engine is at %.0f %%.",
                50 * shareOfBand)
            : "");
  }

  private static Optional<String> cause(List<Judge.Result> results) {
    for (Judge.Result result : results) {
      if (result.finding() instanceof Finding.Inconclusive open) {
        throw new ModelException("The reference could not be run. " + open.missing());
      }
      if (result.finding() instanceof Finding.Rejected why) {
        return Optional.of(
            "An answer failed its audit with " + why.reason() + ": " + why.got() + ".");
      }
    }
    return Optional.empty();
  }
}
