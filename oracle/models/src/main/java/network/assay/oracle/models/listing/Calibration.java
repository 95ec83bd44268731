package network.assay.oracle.models.listing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ReducedSetups;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.vllm.Sizing;

/**
 * How far honest engines and the protocol's controls lie from a checkpoint's reference engine. It
 * holds no address, path or key, so it can be shared.
 *
 * @param ratios present if the reference server reads the checkpoint
 * @param sizing what this machine could sell; absent in reports up to release 0.5.0
 * @param rerunFactor the time of an audit, relative to serving; absent up to release 0.6.0
 */
public record Calibration(
    String reference,
    List<Distances> honest,
    List<Distances> controls,
    String referenceLogits,
    Optional<RatioCalibration> ratios,
    Optional<Sizing> sizing,
    Optional<Double> rerunFactor) {
  /** Below this ratio, a band between the two failed honest answers in measurements. */
  public static final double SEPARATION_MIN = 1.75;

  /**
   * Two runs that differ by less have used the same kernels, and say nothing about other hardware.
   */
  private static final double HONEST_MIN = 0.005;

  /** Up to this size, a copy in 32 bits fits a 24 GB GPU. */
  private static final long FLOAT32_BYTES_MAX = 8L << 30;

  /** One engine's mean distance from the reference for each answer, in logits. */
  public record Distances(String engine, List<Double> answers) {
    double least() {
      return Collections.min(answers);
    }

    double most() {
      return Collections.max(answers);
    }
  }

  public Calibration(
      String reference, List<Distances> honest, List<Distances> controls, String referenceLogits) {
    this(
        reference,
        honest,
        controls,
        referenceLogits,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Runs each engine in turn, so the machine needs memory for only one. */
  static Calibration measure(
      CalibrationRuns runs,
      PublishedFiles files,
      ListingOptions options,
      ContextChoice longest,
      Controls more) {
    ModelConfig config = files.config();
    if (!runs.manifest().modelKind().readsImages()) {
      options.contextTokens().ifPresent(ReferenceCalibration::requireContext);
    }
    runs.requireEffect(EngineSetup.fewerBits(config));
    boolean isSmall = !config.isQuantized() && files.weightBytes() <= FLOAT32_BYTES_MAX;
    List<EngineSetup> honest = honestSetups(options);
    List<EngineSetup> lessPrecise =
        honest.size() > 1 ? List.of() : List.of(EngineSetup.honest("--kv-cache-dtype fp8"));
    CalibrationRuns.ReferenceCheck check = runs.checkReference(config);
    if (check.obstacle().isEmpty()) {
      Function<ContextChoice, Calibration> calibration =
          context ->
              new ReferenceCalibration(runs, config, context, check, more)
                  .measure(honest, isSmall ? List.of() : lessPrecise);
      Optional<Integer> given = options.contextTokens();
      ContextChoice chosen =
          longest.fit(
              given, runs.manifest().contextTokens(), check, () -> runs.longestContext(honest));
      return given.isPresent()
          ? calibration.apply(chosen)
          : chosen.runOrShorten(calibration, runs::say);
    }
    runs.say(
        "Warning: "
            + check.obstacle().get()
            + " The listing gets only a band, and its oracles need vLLM.");
    if (isSmall && runsInFloat32(runs, honest)) {
      return onVllm(runs, config, honest, EngineSetup.FLOAT32, more);
    }
    return onVllm(
        runs, config, joined(honest, lessPrecise), EngineSetup.honest("--enforce-eager"), more);
  }

  private static List<EngineSetup> honestSetups(ListingOptions options) {
    return Stream.concat(
            Stream.of(EngineSetup.PUBLISHED),
            options.honestSetups().stream().map(EngineSetup::honest))
        .toList();
  }

  /**
   * Some kernels refuse 32 bits, at the start or only at the first request. The runs are kept, so
   * this test costs nothing if it succeeds.
   */
  private static boolean runsInFloat32(CalibrationRuns runs, List<EngineSetup> honest) {
    List<CalibrationRuns.Trace> answers = tracesOf(honest.stream().map(runs::generate).toList());
    try {
      var _ = runs.evaluate(EngineSetup.FLOAT32, answers);
      return true;
    } catch (ModelException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      // The next start replaces the log.
      runs.say(
          "Warning: vLLM does not run this model in 32 bits, so the reference is --enforce-eager. "
              + String.valueOf(e.getMessage()).replaceFirst(" Its log is .*", ""));
      return false;
    }
  }

  private static List<CalibrationRuns.Trace> tracesOf(List<CalibrationRuns.Run> runs) {
    return runs.stream().flatMap(run -> run.traces().stream()).toList();
  }

  private static Calibration onVllm(
      CalibrationRuns runs,
      ModelConfig config,
      List<EngineSetup> setups,
      EngineSetup exactly,
      Controls more) {
    List<CalibrationRuns.Run> honest = setups.stream().map(runs::generate).toList();
    List<CalibrationRuns.Trace> answers = honest.getFirst().traces();
    List<EngineSetup> cheaper = new ArrayList<>(List.of(EngineSetup.fewerBits(config)));
    if (config.experts() > 1) {
      cheaper.add(EngineSetup.FEWER_EXPERTS);
    }
    cheaper.addAll(more.edited(runs));
    // With the reference's arithmetic, a control lies as near as a cheat can get.
    List<CalibrationRuns.Run> controls =
        joined(
            cheaper.stream().map(setup -> runs.evaluate(setup.like(exactly), answers)).toList(),
            more.evaluateCopies(runs, answers));
    CalibrationRuns.Run reference = runs.evaluate(exactly, tracesOf(honest));
    List<CalibrationRuns.Trace> exact = reference.traces();
    return new Calibration(
        describe(reference),
        IntStream.range(0, honest.size())
            .mapToObj(
                i -> distances(honest.get(i), exact.subList(i * answers.size(), exact.size())))
            .toList(),
        controls.stream().map(run -> distances(run, exact)).toList(),
        referenceLogitsOf(exact),
        Optional.empty(),
        honest
            .getFirst()
            .sizing(runs.manifest().contextTokens(), "A band does not limit the context."),
        reference.rerunFactor(honest));
  }

  static String referenceLogitsOf(List<CalibrationRuns.Trace> exact) {
    return new ReferenceLogits(
            exact.stream().limit(ReferenceLogits.SAMPLES).map(Calibration::sample).toList())
        .encode();
  }

  /** With the runs of another machine, so that the limits allow the honest engines of both. */
  Calibration merged(Calibration other) {
    if (ratios.isPresent() != other.ratios.isPresent()) {
      throw new ModelException(
          "Only one of the two calibrations has ratios. Make both with this release.");
    }
    return new Calibration(
        reference,
        joined(honest, other.honest),
        joined(controls, other.controls),
        referenceLogits,
        ratios.map(own -> own.merged(other.ratios.orElseThrow())),
        sizing.flatMap(
            own -> other.sizing.map(its -> its.contextTokens() < own.contextTokens() ? its : own)),
        Stream.concat(rerunFactor.stream(), other.rerunFactor.stream()).max(Double::compare));
  }

  static <T> List<T> joined(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  static String describe(CalibrationRuns.Run run) {
    return "vLLM " + run.version() + " with " + run.setup();
  }

  private static Distances distances(CalibrationRuns.Run run, List<CalibrationRuns.Trace> exact) {
    return new Distances(
        describe(run),
        IntStream.range(0, run.traces().size())
            .mapToObj(i -> distance(run.traces().get(i).rows(), exact.get(i).rows()))
            .toList());
  }

  static double distance(List<TopLogits> rows, List<TopLogits> exact) {
    return rounded(
        LogitDistance.mean(
            IntStream.range(0, rows.size())
                .mapToDouble(
                    at -> LogitDistance.of(rows.get(at).first(Sampling.TOP_K), exact.get(at), 0))));
  }

  private static ReferenceLogits.Sample sample(CalibrationRuns.Trace trace) {
    int positions = Math.min(ReferenceLogits.POSITIONS, trace.answer().length);
    return new ReferenceLogits.Sample(
        Arrays.copyOf(trace.answer(), positions), trace.rows().subList(0, positions));
  }

  public double worstHonest() {
    return honest.stream().mapToDouble(Distances::most).max().orElseThrow();
  }

  public double nearestControl() {
    return separation().nearest();
  }

  Separation separation() {
    return new Separation(
        worstHonest(),
        controls.stream()
            .map(each -> new Separation.Control(each.engine(), each.least()))
            .toList());
  }

  /** Whether one audit tells the model from every cheaper copy that was measured. */
  public boolean checksPrecision() {
    return ratios
        .map(measured -> measured.limits().method().checksPrecision())
        .orElseGet(() -> separation().isComplete());
  }

  /** The geometric mean of the worst honest answer's distance and the nearest control's. */
  public double band() {
    if (worstHonest() < HONEST_MIN) {
      throw new ModelException(
          "The honest engines give the reference's own logits, so they do not show how much other hardware differs. Add a set-up with --also, such as --also=\"--dtype float16\".");
    }
    if (!separation().allowsListing()) {
      throw new ModelException(
          String.format(
              Locale.ROOT,
              "Audits could not tell this model from a cheaper one: honest engines lie up to %.3f from the reference, and a control only %.3f. That must be %.2f times as far. Honest: %s. Controls: %s. Allow fewer set-ups: --also=--enforce-eager replaces the default FP8 cache.",
              worstHonest(),
              nearestControl(),
              SEPARATION_MIN,
              summary(honest, Distances::most),
              summary(controls, Distances::least)));
    }
    return rounded(Math.sqrt(worstHonest() * nearestControl()));
  }

  /** The draft with this calibration's bands and description. */
  Manifest applyTo(Manifest draft) {
    Map<String, Double> bands = new HashMap<>(Map.of(Manifest.DISTANCE, band()));
    Map<String, String> method = new HashMap<>(draft.calibration());
    method.putAll(description());
    ratios.ifPresent(measured -> {
      bands.putAll(measured.bands());
      method.putAll(measured.entries());
      List<String> names =
          measured.reduced().stream().map(RatioCalibration.Ratios::engine).toList();
      method.put(ReducedSetups.ENTRY, new ReducedSetups(names).text());
    });
    return draft.calibrated(bands, method);
  }

  private Map<String, String> description() {
    return Map.of(
        "reference",
        reference,
        "honest",
        summary(honest, Distances::most),
        "controls",
        summary(controls, Distances::least),
        AuditMethod.CHECKS_PRECISION,
        Boolean.toString(checksPrecision()),
        Manifest.RULES_OUT,
        separation().toldApart().stream()
            .map(this::ruledOut)
            .distinct()
            .collect(Collectors.joining(", and ", "", notRuledOut())),
        ReferenceLogits.KEY,
        referenceLogits);
  }

  private String notRuledOut() {
    List<String> near = separation().tooNear();
    return near.isEmpty() ? "" : ", but not " + String.join(" or ", near);
  }

  /** Derived from the nearest answer's mean distance, and the limit of the distance check. */
  private String ruledOut(Separation.Control control) {
    double step = Math.min(1, control.least() / band() - 1);
    long tokens = Math.round(Math.ceil(Math.min(6 / step, Math.pow(1.5 / step, 2))));
    return "%s within about %d tokens".formatted(control.name(), tokens);
  }

  private static String summary(List<Distances> engines, ToDoubleFunction<Distances> value) {
    return engines.stream()
        .map(each -> each.engine() + ": " + value.applyAsDouble(each))
        .collect(Collectors.joining("; "));
  }

  static double rounded(double value) {
    return Math.round(value * 10_000) / 10_000.0;
  }
}
