package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.chat.Bands;
import network.assay.oracle.audit.chat.Deviations;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.audit.chat.RatioJudge;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.checkpoint.Yardstick;
import network.assay.oracle.models.listing.Calibration;
import network.assay.oracle.models.listing.RatioCalibration;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.PassPrecision;
import network.assay.oracle.models.vllm.TokenEngine;
import network.assay.oracle.models.vllm.VllmProcess;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calibrates an FP8 copy of a model as an A100 would, and then judges each emulated kernel's
 * answers to other prompts.
 */
final class Fp8Kernels {
  private static final String CALIBRATED = "Marlin";
  private static final String CHEAPER = "4-bit weights";
  private static final List<String> HONEST = List.of(CALIBRATED, "CUTLASS");

  private final JsonNode answers;
  private final TokenEngine reference;

  /** A greedy answer, with its engine's largest logits. */
  record Generated(
      boolean isHeldOut, List<Integer> prompt, List<Integer> answer, List<TopLogits> rows) {
    EnginePrompt input() {
      return EnginePrompt.of(prompt.stream().mapToInt(Integer::intValue).toArray());
    }

    int[] tokens() {
      return answer.stream().mapToInt(Integer::intValue).toArray();
    }
  }

  private record Audited(Generated given, List<TopLogits> rows, TokenEngine.Passes passes) {
    double[] distances() {
      return IntStream.range(0, rows.size())
          .mapToDouble(at -> LogitDistance.of(rows.get(at), passes.exact().get(at).top(), 0))
          .toArray();
    }

    Deviations deviations() {
      return new Deviations(
          distances(),
          passes.exact().stream()
              .mapToDouble(row -> row.top().logits()[0] - row.delivered())
              .toArray(),
          passes.exact().stream().mapToDouble(row -> uncertainty(row.top().logits())).toArray());
    }

    private static double uncertainty(float[] logits) {
      return 1
          - 1
              / IntStream.range(0, logits.length)
                  .mapToDouble(rank -> Math.exp(logits[rank] - logits[0]))
                  .sum();
    }

    double ratio(double usualNoise) {
      return new Yardstick(passes.noise(), usualNoise)
          .ratio(distances(), 0, rows.size())
          .orElseThrow()
          .value();
    }
  }

  private Fp8Kernels(JsonNode answers, TokenEngine reference) {
    this.answers = answers;
    this.reference = reference;
  }

  static void measure(Path folder, Results results, Progress progress)
      throws IOException, InterruptedException {
    JsonNode answers = ReferenceScript.run("fp8_kernels.py", folder, progress, HubModels.CHAT);
    try (var server =
        new ReferenceServer(
            folder, ReferenceOptions.DEFAULT, VllmProcess.ANY_PORT, progress::say)) {
      var kernels = new Fp8Kernels(answers, new TokenEngine(ChatServing.Vllm.at(server.url()), ""));
      RatioJudge judge = kernels.calibrate(results);
      for (String kernel : answers.propertyNames()) {
        progress.say("Auditing the answers of " + kernel);
        kernels.judge(kernel, judge, results);
      }
    }
  }

  private List<Audited> audit(String kernel, boolean heldOut) {
    return answers
        .path(kernel)
        .valueStream()
        .map(json -> JsonMapper.shared().treeToValue(json, Generated.class))
        .filter(given -> given.isHeldOut() == heldOut)
        .gather(Gatherers.mapConcurrent(20, this::audit))
        .toList();
  }

  private Audited audit(Generated given) {
    return new Audited(
        given,
        given.rows(),
        reference.bothPasses(
            given.input(), given.tokens(), Prediction.TOKENS, PassPrecision.FLOAT8));
  }

  private Audited withFp8Activations(Audited audited) {
    Generated given = audited.given();
    List<TopLogits> rows =
        reference
            .evaluate(given.input(), given.tokens(), Sampling.TOP_K, PassPrecision.FLOAT8_OTHER)
            .stream()
            .map(TokenEngine.Row::top)
            .toList();
    return new Audited(given, rows, audited.passes());
  }

  private RatioJudge calibrate(Results results) {
    List<Audited> own = audit(CALIBRATED, false);
    List<Audited> honest =
        Stream.concat(own.stream(), own.stream().map(this::withFp8Activations)).toList();
    List<Audited> cheaper = audit(CHEAPER, false);
    double noise =
        LogitDistance.mean(
            own.stream().flatMapToDouble(each -> Arrays.stream(each.passes().noise())));
    var ratios =
        new RatioCalibration(
            noise, ratios(honest, noise), List.of(), ratios(cheaper, noise), 0, Map.of());
    double band = new Calibration("", distances(honest), distances(cheaper), "").band();
    results.peers().put("FP8 copy, limits", ratios.limits().toBands() + ", band " + band);
    return new RatioJudge(ratios.limits(), new Bands(band, band, false), ratios.excessMax());
  }

  private static List<RatioCalibration.Ratios> ratios(List<Audited> group, double noise) {
    return List.of(
        new RatioCalibration.Ratios("", group.stream().map(each -> each.ratio(noise)).toList(), 0));
  }

  private static List<Calibration.Distances> distances(List<Audited> group) {
    return List.of(
        new Calibration.Distances(
            "",
            group.stream()
                .map(each -> LogitDistance.mean(Arrays.stream(each.distances())))
                .toList()));
  }

  private void judge(String kernel, RatioJudge judge, Results results) {
    List<Judge.Result> audits =
        audit(kernel, true).stream()
            .map(each -> judge.measure(each.deviations(), each.passes().noise()))
            .map(shares ->
                new Judge.Result(
                    judge.decide(shares, InferenceTier.FULL, false),
                    0,
                    0,
                    false,
                    Optional.of(shares)))
            .toList();
    RatioFigures figures =
        new RatioFigures("FP8 copy, " + kernel, audits, results).withOutcomes().withShares();
    if (HONEST.contains(kernel)) {
      figures.expect("passed", RatioFigures::isPassed, 100);
    } else if (kernel.equals(CHEAPER)) {
      figures.expect("not passed", audit -> !RatioFigures.isPassed(audit), 95);
    }
  }
}
