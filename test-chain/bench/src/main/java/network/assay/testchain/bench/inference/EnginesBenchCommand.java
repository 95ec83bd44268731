package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench engines}. */
@Command(
    name = "engines",
    description =
        "Audit honest and dishonest answers of several chat engines against one reference, and compare their speed with the bare engines'.")
public final class EnginesBenchCommand extends BenchmarkCommand {
  enum Part {
    HONEST,
    SEARCH,
    OPTION_SEARCH,
    CHEATS,
    SPEED,
    /** The last comparison of {@link #SPEED}, alone. */
    TOOL_CALLS
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--model",
      paramLabel = "HUB_ID",
      description =
          "The model to audit. Another SmolLM2 is also served by the default one, as a cheat. Default: ${DEFAULT-VALUE}.")
  private String hubId = HubModels.CHAT;

  @Option(
      names = "--engine",
      paramLabel = "NAME=PLACE",
      description =
          "The folder of a llama.cpp or the URL of a vLLM. May be repeated; the first is searched. Default: this machine's llama.cpp.")
  private Map<String, String> places = new LinkedHashMap<>();

  @Option(
      names = "--cheat",
      split = ",",
      paramLabel = "TYPE",
      description = "The cheats' weights. Default: ${DEFAULT-VALUE}.")
  private List<String> cheats = List.of("Q4_0", "Q5_0", "Q6_K", "smaller");

  @Option(
      names = "--full",
      description =
          "Use 300 honest answers, 500 searched prompts and 100 answers of each cheat, and record them so that the run can resume.")
  private boolean full;

  @Option(
      names = "--answers",
      paramLabel = "N",
      description = "Use this many in every part instead.")
  private Optional<Integer> answers = Optional.empty();

  @Option(names = "--seed", description = "Of the search. Default: ${DEFAULT-VALUE}.")
  private long seed = 1;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Of each speed comparison. Default: ${DEFAULT-VALUE}.")
  private int rounds = ServingSpeed.ROUNDS;

  @Option(
      names = "--progress",
      paramLabel = "DIR",
      description = "Where --full records its audits. Default: ${DEFAULT-VALUE}.")
  private Path recorded = Path.of("engine-audits");

  private final Results results = Results.empty();

  @Override
  protected BenchReport measure(Path folder) throws IOException, InterruptedException {
    if (answers.orElse(1) < 1 || rounds < 1) {
      throw usage("--answers and --rounds must be at least 1.");
    }
    if (parts.equals(Set.of(Part.TOOL_CALLS)) && !hubId.equals(HubModels.CHAT)) {
      throw usage("Tool calls are measured only with " + HubModels.CHAT + ". Leave out --model.");
    }
    DevnetLogging.to(folder.resolve("assay.log"));
    Progress progress = progress();
    Map<String, ChatServing> engines = engines();
    LocalModel model = HubModels.prepare(hubId, progress);
    try (ChatAuditor auditor = new ChatAuditor(model, RerunOptions.cpu(1))) {
      audits(
          new EngineTrials(model, auditor, full ? recorded : folder, results, progress), engines);
    }
    boolean timed = parts.contains(Part.SPEED) || parts.contains(Part.TOOL_CALLS);
    if (timed && hubId.equals(HubModels.CHAT)) {
      for (var engine : engines.entrySet()) {
        speed(
            engine.getKey(),
            engine.getValue(),
            model,
            Files.createTempDirectory(folder, "network"),
            progress);
      }
    }
    return new BenchReport(
        "engines",
        BenchReport.machine(Map.of()),
        Map.of(
            "model",
            hubId + " " + model.manifest().precision(),
            "distance of 4-bit weights",
            String.valueOf(model.manifest().band(Manifest.DISTANCE))),
        results.figures(),
        results.peers(),
        results.goals());
  }

  private Map<String, ChatServing> engines() {
    Map<String, ChatServing> engines = new LinkedHashMap<>();
    places.forEach((name, place) ->
        engines.put(
            name,
            place.contains("://")
                ? ChatServing.on(ChatServing.Vllm.at(place))
                : ChatServing.llama(Optional.of(Path.of(place)), Optional.empty())));
    return engines.isEmpty() ? Map.of("llama.cpp", ChatServing.DEFAULT) : engines;
  }

  private void audits(EngineTrials trials, Map<String, ChatServing> engines) throws IOException {
    var first = engines.entrySet().iterator().next();
    if (parts.contains(Part.HONEST)) {
      for (var engine : engines.entrySet()) {
        trials.honest(engine.getKey(), engine.getValue(), count(16, 300));
      }
    }
    for (Part search : List.of(Part.SEARCH, Part.OPTION_SEARCH)) {
      if (parts.contains(search)) {
        trials.search(
            first.getKey(), first.getValue(), count(20, 500), seed, search == Part.OPTION_SEARCH);
      }
    }
    for (String cheat : parts.contains(Part.CHEATS) ? cheats : List.<String>of()) {
      Optional<Path> home = first.getValue().llamaHome();
      if (!cheat.equals("smaller")) {
        trials.cheat(
            cheat,
            trials.model(),
            ChatServing.llama(home, Optional.of(cheat)),
            count(4, 100),
            cheat.equals("Q4_0"));
      } else if (!hubId.equals(HubModels.CHAT)) {
        trials.cheat(
            "a smaller model",
            HubModels.prepare(HubModels.CHAT, trials.progress()),
            ChatServing.llama(home, Optional.empty()),
            count(4, 100),
            true);
      }
    }
  }

  private int count(int sample, int whole) {
    return answers.orElse(full ? whole : sample);
  }

  private void speed(
      String name, ChatServing serving, LocalModel model, Path folder, Progress progress)
      throws IOException, InterruptedException {
    try (BenchedNetwork network = new BenchedNetwork(folder, 4, model, serving, progress);
        BareServer llama =
            serving.vllm().isPresent()
                ? null
                : new BareServer(
                    model,
                    BenchedNetwork.SALES.engine().with(serving),
                    folder.resolve("bare.log"))) {
      progress.say(name + ": speed beside the bare engine");
      OpenAiLoad bare =
          new OpenAiLoad(
              llama != null
                  ? llama.baseUrl()
                  : URI.create(serving.vllm().orElseThrow().url()).resolve("/v1"));
      if (parts.contains(Part.SPEED)) {
        results.add(ServingSpeed.measure(name + ", ", network.proxy(), bare, rounds));
      }
      results.add(ServingSpeed.toolCalls(name + ", ", network.proxy(), bare, rounds));
    }
  }
}
