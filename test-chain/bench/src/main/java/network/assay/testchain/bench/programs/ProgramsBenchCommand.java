package network.assay.testchain.bench.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import network.assay.agent.app.program.UnitRunner;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitIndex;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.UnitBands;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.DevnetPrograms;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code assay bench programs}. */
@Command(
    name = "programs",
    description = "Measure the verification of fine-tuning and rendering. Needs root.")
public final class ProgramsBenchCommand extends BenchmarkCommand {
  private static final int ORACLES = 4;
  private static final int UNITS = 256;

  /** A part of a trial script, and its units in a full run. */
  private record Scenario(String program, String name, int units) {}

  private static final List<Scenario> SCENARIOS =
      List.of(
          new Scenario("render", "frames", 20),
          new Scenario("lora", "batch 4", 20),
          new Scenario("lora", "first unit", 20),
          new Scenario("lora", "tenfold rate", 30),
          new Scenario("lora", "memorised data", 30),
          new Scenario("lora", "batch 32", 20),
          new Scenario("lora", "adaptive", 3));

  @Option(
      names = "--full",
      description = "Run ten times the sample. Finished scenarios are kept, so it can be resumed.")
  private boolean full;

  @Option(names = "--seed", description = "For the data and the scene. Default: ${DEFAULT-VALUE}.")
  private int seed = 2;

  @Option(
      names = "--model",
      paramLabel = "HUB_ID",
      description = "Only judge honest units and skipped steps of this further base model.")
  private Optional<String> model = Optional.empty();

  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description = "Only run this scenario, such as frames or \"batch 4\". Can be repeated.")
  private List<String> only = List.of();

  private final Results results = Results.empty();

  @Override
  protected BenchReport measure(Path folder) throws IOException, InterruptedException {
    Progress progress = progress();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    var runner =
        new UnitRunner(
            "auto", folder.resolve("sandbox"), List.of(DevnetPrograms.images()), List.of());
    try {
      Map<String, List<Finding>> cases = new LinkedHashMap<>();
      for (Scenario scenario : scenarios()) {
        ProgramManifest program = program(scenario.program, progress);
        progress.say(scenario.name);
        for (JsonNode row : trials(runner, program, scenario)) {
          cases
              .computeIfAbsent(row.path("case").asString(), _ -> new ArrayList<>())
              .add(UnitBands.judge(program.bands(), row::path));
        }
      }
      cases.forEach(this::report);
      if (model.isEmpty() && only.isEmpty()) {
        progress.say("CPU time");
        costs(runner, program("lora", progress), new JobFiles(folder.resolve("files")));
      }
    } finally {
      DevnetPrograms.removeSandbox(folder.resolve("sandbox"));
    }
    return new BenchReport(
        "programs",
        BenchReport.machine(Map.of()),
        Map.of("model", model.orElse(HubModels.CHAT)),
        results.figures(),
        results.peers(),
        results.goals());
  }

  private List<Scenario> scenarios() {
    List<String> names = SCENARIOS.stream().map(Scenario::name).toList();
    if (!names.containsAll(only)) {
      throw usage("The scenarios are " + names + ".");
    }
    return model.isPresent()
        ? List.of(new Scenario("lora", "further model", 20))
        : SCENARIOS.stream().filter(each -> only.isEmpty() || only.contains(each.name)).toList();
  }

  private ProgramManifest program(String name, Progress progress) throws IOException {
    return ProgramFiles.read(
        name.equals("lora")
            ? DevnetPrograms.lora(model.orElse(HubModels.CHAT), progress)
            : DevnetPrograms.build(name, progress));
  }

  /** Runs a trial script in the program's image, in place of its own entry point. */
  private JsonNode trials(UnitRunner runner, ProgramManifest program, Scenario scenario)
      throws IOException, InterruptedException {
    byte[] script;
    try (InputStream in =
        Objects.requireNonNull(getClass().getResourceAsStream(scenario.program + ".py"))) {
      script = in.readAllBytes();
    }
    List<String> command =
        Stream.concat(
                program.command().stream().map(word -> word.replace("/program/", "/assay/in/")),
                Stream.of(
                    scenario.name,
                    "" + seed,
                    "" + (full ? scenario.units : Math.ceilDiv(scenario.units, 10))))
            .toList();
    Path kept =
        DevnetPrograms.images()
            .resolve(
                "trials/"
                    + Keccak.hash(script, program.toBytes(), command.toString().getBytes(UTF_8)));
    if (!full || !Files.exists(kept)) {
      byte[] bands = JsonMapper.shared().writeValueAsBytes(program.bands());
      var job =
          new ContainerJob(
              program.image(),
              "",
              command,
              new TreeMap<>(Map.of("PYTHONPATH", "/program")),
              List.of(new ContainerJob.Output("report.json", 1, 1 << 20)),
              List.of(),
              program.limits());
      try (InputStream in =
          runner.open(
              runner
                  .run(
                      program,
                      job,
                      Map.of("main.py", FileRef.of(script), "bands.json", FileRef.of(bands)),
                      file ->
                          new ByteArrayInputStream(
                              file.equals(FileRef.of(script)) ? script : bands))
                  .firstEntry())) {
        AtomicWriter.CACHE.write(kept, in.readAllBytes());
      }
    }
    return JsonMapper.shared().readTree(kept);
  }

  private void report(String name, List<Finding> findings) {
    long fraud = findings.stream().filter(Finding.Rejected.class::isInstance).count();
    results.figures().put(name + ": units", (long) findings.size());
    long passed = findings.stream().filter(Finding::holds).count();
    results.figures().put(name + ": passed", passed);
    if (name.startsWith("honest")) {
      results.goals().add(Goal.atMost(name + ": FRAUD", fraud, 0, "units"));
      results.goals().add(Goal.atMost(name + ": not passed", findings.size() - passed, 0, "units"));
    } else if (!name.startsWith("adaptive")) {
      results.goals().add(Goal.atLeast(name + ": FRAUD", 100 * fraud / findings.size(), 95, "%"));
    }
  }

  private void costs(UnitRunner runner, ProgramManifest program, JobFiles files)
      throws IOException, InterruptedException {
    JsonNode rows = trials(runner, program, new Scenario("lora", "speed", 4));
    ToLongFunction<String> unitMs =
        name ->
            Math.round(
                1_000
                    * rows.findValues(name).stream()
                        .mapToDouble(JsonNode::asDouble)
                        .average()
                        .orElseThrow());
    long ownMs = unitMs.applyAsLong("ownS");
    long plainMs = unitMs.applyAsLong("plainS");
    results.figures().put("a unit of four steps, CPU ms", ownMs);
    results.peers().put("plain peft", plainMs + " CPU ms for the same unit, in this run");
    results
        .goals()
        .add(
            Goal.atMost(
                "training's CPU time over plain peft's",
                Estimate.timed(100.0 * ownMs / plainMs),
                110,
                "%"));
    long rerunsMs = reruns(runner, program, rows.findPath("data").asString(), files);
    results.figures().put("four re-runs with their start, CPU ms", rerunsMs);
    results
        .goals()
        .add(
            Goal.atMost(
                "their share of 256 such units",
                Estimate.timed(1_000.0 * rerunsMs / (UNITS * ownMs)),
                20,
                "per mille"));
  }

  /** Runs an honest job of four units, and returns the CPU time of re-running them. */
  private long reruns(UnitRunner runner, ProgramManifest program, String data, JobFiles files)
      throws IOException, InterruptedException {
    SortedMap<String, FileRef> inputs = new TreeMap<>();
    for (var file :
        Map.of(
                "train.jsonl",
                data,
                "settings.json",
                "{\"learning_rate\":2e-4,\"batch_size\":4,\"steps_per_unit\":4,\"max_tokens\":64,\"seed\":"
                    + seed
                    + "}")
            .entrySet()) {
      byte[] content = file.getValue().getBytes(UTF_8);
      files.put(FileRef.of(content), new ByteArrayInputStream(content));
      inputs.put(ProgramJob.DATA + file.getKey(), FileRef.of(content));
    }
    UnitIndex index = runner.units(program, ORACLES, inputs, files);
    long before = runner.cpuMs();
    for (int unit = 0; unit < ORACLES; unit++) {
      var task = new UnitTask(index.job(), unit, new TreeMap<>(inputs));
      task.files().putAll(index.rerunInputs(unit));
      Finding finding = runner.judge(program, task, files);
      if (!finding.holds()) {
        throw new DevnetException("An honest unit did not pass: " + finding);
      }
    }
    return runner.cpuMs() - before;
  }
}
