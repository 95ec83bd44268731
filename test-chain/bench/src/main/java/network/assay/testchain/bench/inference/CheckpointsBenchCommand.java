package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.testchain.bench.inference.CheckpointTrials.Signer;
import network.assay.testchain.bench.inference.CheckpointTrials.Trial;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetCheckpoint;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code assay bench checkpoints}. */
@Command(
    name = "checkpoints",
    description =
        "Audit honest and dishonest answers of checkpoints on real vLLM engines, and compare their speed with the bare engine's.")
public final class CheckpointsBenchCommand extends BenchmarkCommand {
  private static final String GRANITE = "ibm-granite/granite-3.1-1b-a400m-instruct";
  private static final String SMOLLM = "HuggingFaceTB/SmolLM2-360M-Instruct";
  private static final String VISION = "HuggingFaceTB/SmolVLM-256M-Instruct";
  private static final int CHEAT_GOAL_PERCENT = 95;

  /** The band catches these two cheats only in part. Their goals show a regression. */
  private static final int FP8_GOAL_PERCENT = 75;

  private static final int SHORT_FORGERY_GOAL_PERCENT = 50;
  private static final int SPEED_GOAL_PER_MILLE = 950;

  enum Part {
    GRANITE_RATIOS,
    SMOLLM_RATIOS,
    MEMORY,
    CONTEXT,
    FP8_KERNELS,
    MARGINS,
    LONG_REDUCED,
    HONEST,
    SEARCH,
    CHEATS,
    LONG_FORGERY,
    FP8,
    DENSE,
    IMAGES,
    SPEED,
    RENDERING
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--full",
      description =
          "Use the full number of answers in each part, and record them so that the run can resume.")
  private boolean full;

  @Option(names = "--seed", description = "Of the search. Default: ${DEFAULT-VALUE}.")
  private long seed = 1;

  @Option(
      names = "--progress",
      paramLabel = "DIR",
      description =
          "Where --full records its answers, logits and audits. Default: ${DEFAULT-VALUE}.")
  private Path recorded = Path.of("checkpoint-audits");

  @Option(
      names = "--images-in-float32",
      description =
          "Answer the part IMAGES in 32 bits. Without BF16 instructions, a CPU needs many minutes for one image in BF16.")
  private boolean imagesInFloat32;

  private final Results results = Results.empty();

  @Override
  protected BenchReport measure(Path folder) throws IOException, InterruptedException {
    DevnetLogging.to(folder.resolve("assay.log"));
    Progress progress = progress();
    CheckpointTrials.Folders folders =
        new CheckpointTrials.Folders(folder, full ? recorded : folder);
    if (parts.contains(Part.GRANITE_RATIOS) || parts.contains(Part.MEMORY)) {
      ratios("Granite", GRANITE, parts.contains(Part.MEMORY), folders, progress);
    }
    if (parts.contains(Part.SMOLLM_RATIOS)) {
      ratios("SmolLM2-360M", SMOLLM, false, folders, progress);
    }
    if (parts.contains(Part.CONTEXT)) {
      contexts(folder.resolve("full-size"), progress);
    }
    if (parts.contains(Part.FP8_KERNELS)) {
      Fp8Kernels.measure(folder.resolve("fp8"), results, progress);
    }
    if (parts.contains(Part.MARGINS)) {
      Manifest forText = DevnetCheckpoint.withRatios(VISION, progress);
      try (RatioTrials trials =
          new RatioTrials("SmolVLM for text", forText, folders, results, progress)) {
        trials.margins(count(20, 40));
      }
    }
    if (parts.contains(Part.LONG_REDUCED)) {
      try (RatioTrials trials =
          new RatioTrials(
              "Granite in BF16", calibrated(GRANITE, progress), folders, results, progress)) {
        trials.longAtReduced();
      }
    }
    if (Stream.of(Part.HONEST, Part.SEARCH, Part.CHEATS, Part.LONG_FORGERY, Part.FP8)
        .anyMatch(parts::contains)) {
      try (CheckpointTrials granite =
          new CheckpointTrials(
              "Granite", calibrated(GRANITE, progress), folders, results, progress)) {
        publishedWeights(granite);
        cheaperWeights(granite);
      }
    }
    if (parts.contains(Part.DENSE)) {
      try (CheckpointTrials dense =
              new CheckpointTrials(
                  "SmolLM2", calibrated(HubModels.CHAT, progress), folders, results, progress);
          var honest = dense.provider(EngineSetup.PUBLISHED)) {
        honest.run(
            Trial.honest(
                "honest", count(20, 200), number -> CheckpointRequests.honest(number, false)));
      }
    }
    if (parts.contains(Part.IMAGES)) {
      images(folders, progress);
    }
    if (parts.contains(Part.SPEED)) {
      speed(folder, progress);
    }
    if (parts.contains(Part.RENDERING)) {
      try (RenderingCodec codec =
          new RenderingCodec(
              ModelStore.defaults().load(calibrated(GRANITE, progress), progress::say),
              Optional.empty(),
              Duration.ofMinutes(1),
              progress::say)) {
        new RenderingCost(codec, results).measure();
      }
    }
    return new BenchReport(
        "checkpoints",
        BenchReport.machine(Map.of()),
        Map.of("renderer", "vLLM " + RendererInstallation.VERSION),
        results.figures(),
        results.peers(),
        results.goals());
  }

  private void contexts(Path folder, Progress progress) throws IOException, InterruptedException {
    JsonNode found = ReferenceScript.run("full_size.py", folder, progress);
    found.forEachEntry((name, value) -> results.figures().put(name, value.asLong()));
    for (String model : List.of("gpt-oss-120b", "Llama 3.1 8B", "Qwen3-30B-A3B", "GLM-5")) {
      String name =
          "%s: derived context on %d GB".formatted(model, model.equals("GLM-5") ? 80 : 24);
      results
          .goals()
          .add(BenchReport.Goal.atLeast(name, found.required(name).asLong(), 131_072, "tokens"));
    }
  }

  private static Manifest calibrated(String hubId, Progress progress) {
    return ModelStore.defaults()
        .checkpoints()
        .calibrate(hubId, DevnetCheckpoint.options(), progress::say)
        .manifest();
  }

  private void ratios(
      String label,
      String hubId,
      boolean limitsMemory,
      CheckpointTrials.Folders folders,
      Progress progress)
      throws IOException {
    try (RatioTrials trials =
        new RatioTrials(label, calibrated(hubId, progress), folders, results, progress)) {
      // Five answers of each kind make the twenty audits that wait together.
      List<RatioTrials.Sale> mixed = new ArrayList<>();
      for (EngineSetup weights :
          List.of(EngineSetup.FP8, EngineSetup.SIX_BIT, EngineSetup.FOUR_BIT)) {
        mixed.addAll(trials.cheaper(weights, count(5, 20)).subList(0, 5));
      }
      mixed.addAll(trials.honest(count(10, 40), full, count(4, 16), seed).subList(0, 5));
      if (limitsMemory) {
        trials.withHalfTheMemory(mixed);
      }
    }
  }

  private void publishedWeights(CheckpointTrials granite) throws IOException {
    try (var provider = granite.provider(EngineSetup.PUBLISHED)) {
      if (parts.contains(Part.HONEST)) {
        provider.run(
            Trial.honest(
                "honest", count(6, 60), number -> CheckpointRequests.honest(number, true)));
      }
      if (parts.contains(Part.SEARCH)) {
        provider.search(count(10, 40), seed);
      }
      if (parts.contains(Part.CHEATS)) {
        provider.run(
            Trial.cheat(
                "an altered tool call",
                count(2, 7),
                number -> CheckpointRequests.toolCall(number, "auto"),
                (_, answer) -> CheckpointRequests.withAlteredCall(answer),
                100));
      }
    }
  }

  /** A cheat computes in 32 bits, which brings it as near to the reference as its weights allow. */
  private void cheaperWeights(CheckpointTrials granite) throws IOException {
    int count = count(4, 20);
    Signer plain = (_, answer) -> answer;
    try (var fewerExperts = granite.provider(EngineSetup.FEWER_EXPERTS.like(EngineSetup.FLOAT32))) {
      if (parts.contains(Part.CHEATS)) {
        fewerExperts.run(
            Trial.cheat("six of eight experts", count, cheated(64), plain, CHEAT_GOAL_PERCENT));
      }
    }
    try (var fourBit = granite.provider(EngineSetup.FOUR_BIT.like(EngineSetup.FLOAT32))) {
      if (parts.contains(Part.CHEATS)) {
        fourBit.run(
            Trial.cheat("4-bit weights", count, cheated(64), plain, CHEAT_GOAL_PERCENT),
            Trial.cheat(
                "4-bit prefill forger, 64 tokens",
                count,
                cheated(64),
                granite::withRealLogits,
                SHORT_FORGERY_GOAL_PERCENT));
      }
      if (parts.contains(Part.LONG_FORGERY)) {
        fourBit.run(
            Trial.cheat(
                "4-bit prefill forger, 512 tokens",
                count(1, 8),
                cheated(512),
                granite::withRealLogits,
                CHEAT_GOAL_PERCENT));
      }
    }
    try (var fp8 = granite.provider(EngineSetup.FP8.like(EngineSetup.FLOAT32))) {
      if (parts.contains(Part.FP8)) {
        fp8.run(Trial.cheat("FP8 weights", count, cheated(64), plain, FP8_GOAL_PERCENT));
      }
    }
  }

  private static IntFunction<Call> cheated(int tokens) {
    return number ->
        AuditRequests.limited(AuditRequests.cheated(AuditTrial.FORGERY, number, 1), tokens);
  }

  private void images(CheckpointTrials.Folders folders, Progress progress) throws IOException {
    IntFunction<Call> asked = number -> CheckpointRequests.aboutPicture(number, false);
    String label = imagesInFloat32 ? "SmolVLM in 32 bits" : "SmolVLM";
    try (CheckpointTrials vision =
            new CheckpointTrials(label, calibrated(VISION, progress), folders, results, progress);
        var provider =
            vision.provider(imagesInFloat32 ? EngineSetup.FLOAT32 : EngineSetup.PUBLISHED)) {
      // Each answer is audited for its own image, and as the answer of a provider that was given
      // another.
      provider.run(
          Trial.honest("honest", count(2, 10), asked),
          Trial.cheat(
              "another image",
              count(2, 10),
              number -> CheckpointRequests.aboutPicture(number, true),
              (_, answer) -> answer,
              100));
    }
  }

  private void speed(Path folder, Progress progress) throws IOException, InterruptedException {
    Manifest manifest = calibrated(GRANITE, progress);
    EngineSetup withTools =
        EngineSetup.honest(
            "--enable-auto-tool-choice --tool-call-parser granite --no-enable-prefix-caching");
    try (DevnetCheckpoint engine =
            DevnetCheckpoint.start(manifest, withTools, folder.resolve("speed"), progress);
        BenchedNetwork network = new BenchedNetwork(folder.resolve("network"), engine, progress)) {
      OpenAiLoad bare = new OpenAiLoad(URI.create(engine.engine().url() + "/v1"));
      // The first request waits for its session's deposit.
      var _ = network.proxy().greedy(GRANITE, cheated(1).apply(0));
      for (boolean tools : List.of(false, true)) {
        progress.say("Speed beside the bare engine, " + (tools ? "with" : "without") + " tools");
        IntFunction<Call> requests =
            number ->
                tools ? CheckpointRequests.toolCall(number, "auto") : cheated(64).apply(number);
        Estimate perMille =
            ServingSpeed.perMille(
                number -> network.proxy().greedy(GRANITE, requests.apply(number)),
                number -> bare.greedy("model", requests.apply(number)),
                count(4, 10));
        results.figure((tools ? "tool calls" : "text") + ": throughput, per mille", perMille);
        results
            .goals()
            .add(
                BenchReport.Goal.atLeast(
                    (tools ? "tool calls" : "text") + ": throughput beside the bare engine",
                    perMille,
                    SPEED_GOAL_PER_MILLE,
                    "per mille"));
      }
    }
  }

  private int count(int sample, int whole) {
    return full ? whole : sample;
  }
}
