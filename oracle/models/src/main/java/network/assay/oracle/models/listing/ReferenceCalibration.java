package network.assay.oracle.models.listing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioReading;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.checkpoint.CalibrationPrompts;
import network.assay.oracle.models.checkpoint.LongPrompt;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.checkpoint.Yardstick;
import network.assay.oracle.models.listing.CalibrationRuns.Run;
import network.assay.oracle.models.listing.CalibrationRuns.Task;
import network.assay.oracle.models.listing.CalibrationRuns.Trace;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.vllm.PassPrecision;

/** Calibrates a checkpoint that the reference server reads: its band, and its ratio limits. */
final class ReferenceCalibration {
  private static final int LONG_ANSWER_TOKENS = 384;
  private static final int WINDOW = 64;

  /** An answer that ends earlier says too little about its engine. */
  private static final int WINDOW_MIN = 48;

  private final CalibrationRuns runs;
  private final ModelConfig config;
  private final ContextChoice choice;
  private final Controls controls;
  private final PassPrecision yardstick;

  /** The band comes from so many first prompts, as it does without a reference server. */
  private final int bandPrompts;

  private final int sampleLines;

  /** One answer, with the reference server's two passes over it. */
  private record Evaluated(Trace given, Trace exact, double[] noise) {
    double[] distancesOf(Trace other) {
      return distances(other, exact);
    }
  }

  /** One engine's traces, each beside the reference's for the same answer. */
  private record Compared(String engine, List<Trace> traces, List<Evaluated> reference) {}

  ReferenceCalibration(
      CalibrationRuns plain,
      ModelConfig config,
      ContextChoice choice,
      CalibrationRuns.ReferenceCheck check,
      Controls controls) {
    this.controls = controls;
    this.yardstick =
        controls.isCurrent() && check.hasFp8Activations()
            ? PassPrecision.FLOAT8
            : PassPrecision.BFLOAT16;
    RenderingCodec codec = plain.codec();
    int context = choice.tokens();
    requireMemory(context, check);
    plain.say("Calibrating with a context of %,d tokens. %s".formatted(context, choice.reason()));
    int promptMax = context - 2 * LongSample.POSITIONS;
    this.config = config;
    this.choice = choice;
    this.bandPrompts = plain.tasks().size();
    this.sampleLines = LongPrompt.linesFor(codec, Math.min(LongPrompt.TOKENS, promptMax));
    List<Task> more = new ArrayList<>();
    CalibrationPrompts.inOtherScripts(codec, WINDOW).forEach(call -> more.add(Task.of(call)));
    more.add(
        new Task(
            CalibrationPrompts.forALongAnswer(codec, LONG_ANSWER_TOKENS),
            LONG_ANSWER_TOKENS,
            false));
    more.add(longTask(sampleLines));
    if (context > ContextChoice.TOKENS_MIN) {
      more.add(longTask(LongPrompt.linesFor(codec, promptMax)));
    }
    this.runs = plain.followedBy(more);
  }

  static void requireContext(int wanted) {
    if (wanted < ContextChoice.TOKENS_MIN) {
      throw new ModelException(
          "The context must have at least %,d tokens.".formatted(ContextChoice.TOKENS_MIN));
    }
  }

  private static void requireMemory(int context, CalibrationRuns.ReferenceCheck check) {
    if (context > check.contextTokens()) {
      throw new ModelException(
          "This machine's memory lets the reference server evaluate %,d tokens, and not %,d. Lower --context."
              .formatted(check.contextTokens(), context));
    }
  }

  private static Task longTask(int lines) {
    return new Task(LongPrompt.of(lines, LongSample.POSITIONS), LongSample.POSITIONS, true);
  }

  /**
   * Runs each engine in turn.
   *
   * @param honest set-ups of vLLM that may sell at {@code full}, with the published one first
   * @param lessPrecise further ones that the band must allow, and that may sell at {@code reduced}
   */
  Calibration measure(List<EngineSetup> honest, List<EngineSetup> lessPrecise) {
    List<Run> generated =
        Stream.concat(honest.stream(), lessPrecise.stream()).map(runs::generate).toList();
    List<Trace> answers = generated.stream().flatMap(run -> run.traces().stream()).toList();
    Run passes = runs.evaluateOnReference(EngineSetup.PUBLISHED, answers, answers, yardstick);
    List<Compared> engines = compare(generated, evaluated(answers, passes.traces()));
    List<Evaluated> published = engines.getFirst().reference();
    // Long prompts would take most of the controls' time.
    List<Evaluated> shorter = published.stream().filter(each -> !isLong(each)).toList();
    List<Compared> emulated = emulatedGpu(published);
    List<Compared> wrong = wrongControls(shorter);
    List<Compared> bandControls = new ArrayList<>(wrong);
    if (config.experts() > 1) {
      bandControls.add(
          control(
              EngineSetup.FEWER_EXPERTS, shorter.subList(0, bandPrompts), PassPrecision.FLOAT32));
    }
    List<Compared> reduced = new ArrayList<>(engines.subList(honest.size(), engines.size()));
    if (!config.isQuantized()) {
      Stream.of(EngineSetup.FP8, EngineSetup.SIX_BIT)
          .forEach(setup -> reduced.add(control(setup, shorter, PassPrecision.BFLOAT16)));
    }
    return new Calibration(
        "Transformers " + passes.version() + " in 32 bits",
        Calibration.joined(engines, emulated).stream().map(this::forBand).toList(),
        bandControls.stream().map(this::forBand).toList(),
        Calibration.referenceLogitsOf(published.stream().map(Evaluated::exact).toList()),
        Optional.of(
            ratios(
                Calibration.joined(engines.subList(0, honest.size()), emulated),
                reduced,
                controls.isCurrent() ? bandControls : wrong)),
        generated.getFirst().sizing(lengthOf(published.getLast()), choice.reason()),
        passes.rerunFactor(generated));
  }

  /** This machine's GPU may keep activations in 16 bits, and the limits must admit newer ones. */
  private List<Compared> emulatedGpu(List<Evaluated> published) {
    EngineSetup setup = new EngineSetup("FP8 activations", List.of(), Optional.empty(), false);
    return yardstick == PassPrecision.FLOAT8
        ? List.of(control(setup, published, PassPrecision.FLOAT8_OTHER))
        : List.of();
  }

  private List<Compared> wrongControls(List<Evaluated> reference) {
    List<Compared> wrong = new ArrayList<>();
    for (EngineSetup setup :
        Calibration.joined(List.of(EngineSetup.FOUR_BIT), controls.edited(runs))) {
      wrong.add(control(setup, reference, PassPrecision.FLOAT32));
    }
    for (Run copy :
        controls.evaluateCopies(runs, reference.stream().map(Evaluated::given).toList())) {
      wrong.add(new Compared(Calibration.describe(copy), copy.traces(), reference));
    }
    if (!controls.isCurrent() && runs.isChangedBy(EngineSetup.FOUR_BIT_EXPERTS)) {
      warnOfUnlistedControl(reference);
    }
    return wrong;
  }

  /** A new listing could pose as an older one, to avoid this control. */
  private void warnOfUnlistedControl(List<Evaluated> reference) {
    Compared experts = control(EngineSetup.FOUR_BIT_EXPERTS, reference, PassPrecision.FLOAT32);
    double least = ratiosOf(experts, meanNoise(reference), Optional.empty()).least();
    runs.say(
        "Warning: this listing has the format of release 0.5.0, which ignores 4-bit experts. Their ratios start at %s, so higher limits admit them. Refuse a new listing in this format."
            .formatted(RatioReading.format(least)));
  }

  private static List<Evaluated> evaluated(List<Trace> answers, List<Trace> passes) {
    return IntStream.range(0, answers.size())
        .mapToObj(i ->
            new Evaluated(
                answers.get(i),
                passes.get(i),
                distances(passes.get(answers.size() + i), passes.get(i))))
        .toList();
  }

  private List<Compared> compare(List<Run> generated, List<Evaluated> all) {
    int count = runs.tasks().size();
    return IntStream.range(0, generated.size())
        .mapToObj(i ->
            new Compared(
                Calibration.describe(generated.get(i)),
                generated.get(i).traces(),
                all.subList(i * count, (i + 1) * count)))
        .toList();
  }

  /**
   * In 32 bits a control lies as near as a cheat can get, and in BF16 as far as a provider does.
   */
  private Compared control(EngineSetup setup, List<Evaluated> reference, PassPrecision precision) {
    List<Trace> answers = reference.stream().map(Evaluated::given).toList();
    Run run = runs.evaluateOnReference(setup, List.of(), answers, precision);
    return new Compared(
        "Transformers " + run.version() + " with " + run.setup(), run.traces(), reference);
  }

  private Calibration.Distances forBand(Compared engine) {
    return new Calibration.Distances(
        engine.engine(),
        IntStream.range(0, bandPrompts)
            .mapToObj(i ->
                Calibration.distance(
                    engine.traces().get(i).rows(), engine.reference().get(i).exact().rows()))
            .toList());
  }

  private RatioCalibration ratios(
      List<Compared> honest, List<Compared> reduced, List<Compared> wrong) {
    List<Evaluated> published = honest.getFirst().reference();
    double usual = meanNoise(published.subList(0, bandPrompts));
    Evaluated sample = published.stream().filter(this::isLong).findFirst().orElseThrow();
    Function<Optional<Double>, RatioCalibration> withLimit =
        limit ->
            new RatioCalibration(
                usual,
                honest.stream().map(engine -> ratiosOf(engine, usual, limit)).toList(),
                reduced.stream().map(engine -> ratiosOf(engine, usual, Optional.empty())).toList(),
                wrong.stream().map(engine -> ratiosOf(engine, usual, Optional.empty())).toList(),
                lengthOf(published.getLast()),
                entriesOf(sample));
    // The honest engines' excess is measured over the limit that their windows give.
    return withLimit.apply(Optional.of(withLimit.apply(Optional.empty()).limits().full()));
  }

  private Map<String, String> entriesOf(Evaluated sample) {
    var logits = new ReferenceLogits.Sample(sample.exact().answer(), sample.exact().rows());
    Map<String, String> entries =
        new TreeMap<>(new LongSample(sampleLines, logits, meanNoise(List.of(sample))).toEntries());
    if (yardstick == PassPrecision.FLOAT8) {
      entries.put(AuditMethod.YARDSTICK, AuditMethod.FP8);
    }
    return entries;
  }

  private static RatioCalibration.Ratios ratiosOf(
      Compared engine, double usual, Optional<Double> limit) {
    List<Double> windows = new ArrayList<>();
    double excess = 0;
    for (int i = 0; i < engine.traces().size(); i++) {
      Evaluated reference = engine.reference().get(i);
      Yardstick yardstick = new Yardstick(reference.noise(), usual);
      double[] distances = reference.distancesOf(engine.traces().get(i));
      for (int from = 0; from + WINDOW_MIN <= distances.length; from += WINDOW) {
        yardstick
            .ratio(distances, from, Math.min(distances.length, from + WINDOW))
            .ifPresent(ratio -> windows.add(Calibration.rounded(ratio.value())));
      }
      excess =
          Math.max(excess, limit.map(full -> yardstick.largestExcess(distances, full)).orElse(0.0));
    }
    if (windows.isEmpty()) {
      throw new ModelException(
          "The model ends all answers within "
              + WINDOW_MIN
              + " tokens, so it cannot be calibrated.");
    }
    return new RatioCalibration.Ratios(engine.engine(), windows, Calibration.rounded(excess));
  }

  private static double meanNoise(List<Evaluated> answers) {
    return Calibration.rounded(
        LogitDistance.mean(answers.stream().flatMapToDouble(each -> Arrays.stream(each.noise()))));
  }

  private static double[] distances(Trace engine, Trace exact) {
    return IntStream.range(0, exact.rows().size())
        .mapToDouble(at ->
            LogitDistance.of(engine.rows().get(at).first(Sampling.TOP_K), exact.rows().get(at), 0))
        .toArray();
  }

  private boolean isLong(Evaluated answer) {
    return runs.tasks().get(answer.given().prompt()).isLong();
  }

  private int lengthOf(Evaluated answer) {
    Call call = runs.tasks().get(answer.given().prompt()).call();
    return runs.codec().prompt(call).tokens().length + answer.given().answer().length;
  }
}
