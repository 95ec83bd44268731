package network.assay.agent.app;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import network.assay.agent.app.cards.SharedGpus;
import network.assay.agent.app.check.ChainChecks;
import network.assay.agent.app.check.DriverChecks;
import network.assay.agent.app.check.EngineChecks;
import network.assay.agent.app.check.MachineReport;
import network.assay.agent.app.check.OfferChecks;
import network.assay.agent.app.check.Secrets;
import network.assay.agent.app.check.ServiceView;
import network.assay.agent.app.check.TrialFunds;
import network.assay.agent.app.host.LocalServer;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.inference.ModelSelection;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.GpuDiscovery;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.service.preflight.HostChecks;
import network.assay.oracle.inference.workload.ChatServing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** {@code assay agent check}. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description =
        "Check the driver, containers, SSH, engines and RPC endpoints before any stake is locked.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:No check failed. There may be warnings.",
      "1:A check failed, or the report could not be written.",
      "2:The arguments are invalid."
    })
final class CheckCommand implements Callable<Integer> {
  private static final Duration DRIVER_TIMEOUT = Duration.ofSeconds(45);

  private final Supplier<Gpu> driver;
  private final BooleanSupplier hasGpu;
  private final List<Finding> found = new ArrayList<>();
  private Secrets secrets = new Secrets(List.of(), List.of(), System.getenv());

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--config",
      description = "The agent's configuration file. Default: ${DEFAULT-VALUE}.")
  private Path file = Path.of(AgentCommand.DEFAULT_CONFIG);

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description =
          "Where to write the report, which has no secrets. Default: check-report.json beside the configuration.")
  private Optional<Path> reportFile = Optional.empty();

  @Option(names = "--skip-engines", description = "Do not download models or start their engines.")
  private boolean skipEngines;

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  CheckCommand() {
    this(GpuDiscovery::open, DriverChecks::machineHasGpu);
  }

  CheckCommand(Supplier<Gpu> driver, BooleanSupplier hasGpu) {
    this.driver = driver;
    this.hasGpu = hasGpu;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (!Files.isReadable(file) && !Files.notExists(file)) {
      throw new ConfigProblem(
          "Cannot read " + file + ": permission denied. Run this as its owner.");
    }
    if (!Files.isRegularFile(file)) {
      throw new ConfigProblem(
          "There is no file " + file + ". Run assay agent init first, or give --config.");
    }
    Path target = reportFile.orElse(file.resolveSibling("check-report.json"));
    Path folder = target.toAbsolutePath().resolveSibling("");
    if (!Files.isWritable(folder)) {
      throw new ConfigProblem(
          "Cannot write a report in " + folder + ". Give --report another place.");
    }
    Optional<AgentSettings> settings = load("settings", this::readSettings);
    say("Checking the GPU driver.");
    DriverChecks.Result opened = DriverChecks.open(driver, hasGpu.getAsBoolean(), DRIVER_TIMEOUT);
    add(opened.findings());
    if (settings.isPresent()) {
      check(settings.get(), opened.gpu());
    }
    return finish(target);
  }

  private AgentSettings readSettings() {
    AgentSettings settings = AgentSettings.read(file, System.getenv());
    List<Path> secretFiles = new ArrayList<>(settings.passwordFile().stream().toList());
    settings.inference().stream()
        .flatMap(section -> section.resolve().models().stream())
        .forEach(model ->
            model.chat().vllm().flatMap(ChatServing.Vllm::apiKeyFile).ifPresent(secretFiles::add));
    secrets = new Secrets(settings.rpc(), secretFiles, System.getenv());
    return settings;
  }

  /** A parser's message may quote a secret in any form, so it stays out of the report. */
  private <T> Optional<T> load(String check, Supplier<T> reader) {
    try {
      return Optional.of(reader.get());
    } catch (ConfigProblem | IllegalArgumentException | ProtocolException e) {
      say("assay agent: " + e.getMessage());
      add(
          List.of(
              Finding.stop(check, "they cannot be loaded", "correct what the error output names")));
      return Optional.empty();
    }
  }

  private void check(AgentSettings settings, Gpu gpu) throws InterruptedException {
    add(DriverChecks.forVllm(gpu.driverVersion(), LocalServer.of(settings.configuredModels())));
    add(DriverChecks.forModels(settings.configuredModels(), settings.gpuPlan(gpu)));
    add(OfferChecks.deviceClass(settings.deviceClass(), gpu.cards().size()));
    add(List.of(HostChecks.disk(settings.dataFolder())));
    runningStatus(settings)
        .ifPresent(status -> add(List.of(ServiceView.compare(status, gpu.uuids()))));
    settings.network().ifPresent(network -> add(AddressOverride.check(settings, network)));
    Optional<ModelSelection> models =
        load("keys, offer and address book", () -> LoadedAgent.of(settings))
            .flatMap(this::checkChain);
    if (settings.containers().isPresent()) {
      long gpus = gpu.uuids().stream().filter(settings.gpuPlan(gpu)::isForContainers).count();
      add(OfferChecks.sharing(settings.offer().concurrentMax(), gpus));
      say("Running test containers.");
      add(new ContainerChecks(settings, gpu, models).run());
    }
    if (settings.inference().isPresent()) {
      checkInference(settings, gpu, models);
    }
  }

  /** Empty unless this folder's agent runs. */
  private Optional<JsonNode> runningStatus(AgentSettings settings) {
    try {
      String body = ControlCommands.Running.configuredBy(file).ask("/status");
      return Optional.of(Json.mapper().readTree(body))
          .filter(status -> status.path("name").asString("").equals(settings.name()));
    } catch (IOException | ConfigProblem | JacksonException notRunning) {
      return Optional.empty();
    }
  }

  private void checkInference(AgentSettings settings, Gpu gpu, Optional<ModelSelection> models)
      throws InterruptedException {
    Optional<SharedGpus> shared;
    try {
      shared = SharedGpusSetup.of(settings, gpu, Set::of);
      shared
          .flatMap(SharedGpus::missingGpu)
          .ifPresent(why -> {
            throw new ConfigProblem(why);
          });
    } catch (ConfigProblem e) {
      add(
          List.of(
              Finding.stop(
                  "models on demand",
                  String.valueOf(e.getMessage()),
                  "see docs/provide/sharing.md")));
      return;
    }
    InferenceConfig config = settings.inference().orElseThrow().resolve();
    checkEngines(new EngineChecks(config, settings.gpuPlan(gpu), shared, this::say), models);
  }

  private Optional<ModelSelection> checkChain(LoadedAgent agent) {
    say("Checking the RPC endpoints.");
    TrialFunds funds =
        agent.providerKey().isPresent()
            ? new TrialFunds(agent.provider(), agent.settings().stake())
            : new TrialFunds(agent.deviceKey().address(), BigInteger.ZERO);
    ChainChecks chain =
        ChainChecks.run(agent.settings().rpc(), agent.deployment(), agent.inference(), funds);
    add(chain.findings());
    return chain.models();
  }

  private void checkEngines(EngineChecks engines, Optional<ModelSelection> models)
      throws InterruptedException {
    add(engines.servers());
    if (skipEngines) {
      add(List.of(Finding.look("engines", "not tested", "run the check without --skip-engines")));
    } else if (models.isEmpty()) {
      add(
          List.of(
              Finding.look(
                  "engines",
                  "not tested without the chain's catalog",
                  "fix the failure above first")));
    } else {
      add(engines.models(models.get()));
    }
  }

  private void add(List<Finding> findings) {
    for (Finding finding : findings) {
      found.add(secrets.removeFrom(finding));
      if (!json) {
        spec.commandLine().getOut().println(found.getLast().text());
      }
    }
  }

  private int finish(Path target) {
    MachineReport report = MachineReport.of(found);
    String verdict =
        report.ready()
            ? "No check failed. Start the agent with: assay agent up --config " + file
            : "Fix each line marked STOP, and run this check again.";
    spec.commandLine().getOut().println(json ? Json.write(report) : verdict);
    try {
      Files.writeString(target, Json.writePretty(report) + "\n");
    } catch (IOException e) {
      throw new ConfigProblem("Cannot write the report: " + e.getMessage(), e);
    }
    say("Wrote " + target + ". It has no keys or tokens, so you can attach it to a bug report.");
    return report.ready() ? 0 : 1;
  }

  private void say(String progress) {
    spec.commandLine().getErr().println(progress);
  }
}
