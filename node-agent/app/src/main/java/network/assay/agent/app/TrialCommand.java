package network.assay.agent.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import network.assay.agent.app.inference.EngineOpener;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.app.link.GrpcOracles;
import network.assay.agent.app.link.PinnedChannels;
import network.assay.agent.app.trial.Trial;
import network.assay.agent.app.trial.TrialAnswer;
import network.assay.agent.app.trial.TrialCommittee;
import network.assay.agent.app.trial.TrialCost;
import network.assay.agent.app.trial.TrialReport;
import network.assay.agent.app.trial.TrialSession;
import network.assay.agent.engines.Engines;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.CommitteePins;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.store.ModelStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** {@code assay agent trial}. */
@Command(
    name = "trial",
    mixinStandardHelpOptions = true,
    description = {
      "Have the real committee audit three answers of this machine's chat engine, without a penalty. Start with assay agent check.",
      "It costs only the gas of two transactions, and sells nothing. The model's entry in the configuration, if any, supplies the engine's options."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The oracles allow the engine's tier, or --dry-run has stated the cost.",
      "1:They do not, too few gave a result, one did not reject the canary, or the trial could not be run.",
      "2:The arguments are invalid."
    })
public final class TrialCommand implements Callable<Integer> {
  private final EngineOpener engines;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "MODEL", description = "The name or id of a listed chat model.")
  private String name = "";

  @Mixin private EngineChoices engine = new EngineChoices();

  @Option(
      names = "--timeout",
      paramLabel = "MINUTES",
      description = "How long to wait for the oracles. Default: ${DEFAULT-VALUE}.")
  private int timeoutMinutes = 60;

  @Option(
      names = "--canary",
      paramLabel = "FILE",
      description =
          "Alter one answer's logits, to expose an oracle that passes requested audits without a re-run. Write the report with the signed results here.")
  private Optional<Path> canaryFile = Optional.empty();

  @Option(names = "--dry-run", description = "Only state the most that the trial would cost.")
  private boolean dryRun;

  @Option(
      names = "--config",
      description = "The agent's configuration file. Default: ${DEFAULT-VALUE}.")
  private Path file = Path.of(AgentCommand.DEFAULT_CONFIG);

  @Option(
      names = "--key",
      description = "The key file that pays. Default: the provider's, or else the device's.")
  private Optional<Path> keyFile = Optional.empty();

  @Option(names = "--password-file", description = "The password of an encrypted --key.")
  private Optional<Path> passwordFile = Optional.empty();

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  /** The engine need not qualify, because the trial is to show how far off it is. */
  public TrialCommand() {
    this(Engines::open);
  }

  /** A command whose engine the caller opens. */
  public TrialCommand(EngineOpener engines) {
    this.engines = engines;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (timeoutMinutes < 1) {
      throw new ParameterException(spec.commandLine(), "--timeout must be at least 1 minute.");
    }
    if (canaryFile.filter(Files::exists).isPresent()
        || canaryFile
            .map(out -> out.toAbsolutePath().getParent())
            .filter(folder -> !Files.isDirectory(folder) || !Files.isWritable(folder))
            .isPresent()) {
      throw new ParameterException(
          spec.commandLine(), "--canary needs a new file in a writable folder.");
    }
    var _ = engine.options(spec.commandLine(), EngineChoices.DEFAULTS);
    try {
      return run(AgentSettings.load(file, System.getenv()));
    } catch (PortException
        | ModelException
        | RequestRefused
        | ConfigProblem
        | RpcException
        | IOException e) {
      if (json) {
        print(
            JsonMapper.shared()
                .createObjectNode()
                .put("passes", false)
                .put("error", e.getMessage()));
      }
      say("assay agent: " + e.getMessage());
      return 1;
    }
  }

  private int run(LoadedAgent config) throws PortException, IOException, InterruptedException {
    Address device = config.deviceKey().address();
    try (var rpc =
            RpcEndpoints.open(
                RpcConfig.of(config.settings().rpc(), config.deployment().chainId()));
        var oracles = new GrpcOracles(endpoints(config, rpc), new PinnedChannels(), device)) {
      var contracts = new AssayContracts(rpc, config.deployment());
      requireEnrolled(config, contracts);
      ListedModel model = chatModel(contracts);
      var committee = TrialCommittee.ask(contracts, oracles, model.id());
      var session = new TrialSession(contracts, config.deviceKey(), payer(config), model);
      TrialCost cost = session.quote();
      if (dryRun) {
        print(json ? cost.toJson() : cost.describe());
        return 0;
      }
      EngineOptions options = engine.options(spec.commandLine(), configured(config, model));
      say(cost.describe());
      var trial = new Trial(model, committee, session, this::say);
      canaryFile.ifPresent(_ -> trial.plantCanary());
      List<TrialAnswer> answers = answer(trial, model, options);
      TrialReport report =
          trial.audit(
              answers,
              options.chat().tierOf(model.manifest()),
              config.settings().dataFolder().resolve("trial"),
              Duration.ofMinutes(timeoutMinutes));
      return finish(report);
    }
  }

  private int finish(TrialReport report) throws IOException {
    print(json ? report.toJson() : report.describe());
    if (canaryFile.isPresent()) {
      Files.writeString(canaryFile.get(), report.toJson().toPrettyString() + "\n");
    }
    return report.passes() && !report.missesCanary() ? 0 : 1;
  }

  private List<TrialAnswer> answer(Trial trial, ListedModel model, EngineOptions options) {
    LocalModel local = ModelStore.defaults().load(model.manifest(), this::say);
    say("Starting the engine");
    try (Engine started = engines.open(local, options)) {
      return trial.answer(started, options.chat().tierOf(model.manifest()), /* failedTokens= */ 0);
    }
  }

  private static Map<Address, Endpoint> endpoints(LoadedAgent config, RpcEndpoints rpc)
      throws IOException {
    Files.createDirectories(config.settings().dataFolder());
    var pins = new CommitteePins(new AssayContracts(rpc, config.deployment()));
    var addresses = new NetworkAddresses(config.settings(), pins, OracleProbe::dial);
    addresses.refresh();
    return addresses.oraclesWith(config.settings().oracleEndpoints());
  }

  /** Oracles audit only for a session, and the market opens one only with a bonded provider. */
  private void requireEnrolled(LoadedAgent config, AssayContracts contracts) {
    if (config.deployment().find(InferenceCalls.CONTRACT).isEmpty()
        || !contracts.inference().params().clears()) {
      throw new ConfigProblem("A trial needs an inference market of release 0.3.0 or later.");
    }
    if (!contracts.devices().device(config.deviceKey().address()).known()
        || !contracts.inference().account(config.provider()).bonded()) {
      throw new ConfigProblem(
          "A trial needs a registered device and the market's bond of %s, which it does not put at risk. %sRun: assay agent enroll --config %s --key %s"
              .formatted(
                  Units.dollars(contracts.inference().params().bond()),
                  config.inference().isPresent()
                      ? ""
                      : "Add \"inference\" to the configuration first. ",
                  file,
                  config
                      .settings()
                      .providerKeyFile()
                      .map(Path::toString)
                      .orElse("PROVIDER_KEY_FILE")));
    }
  }

  private ListedModel chatModel(AssayContracts contracts) {
    return new ModelCatalog(contracts)
        .find(name)
        .filter(model -> model.manifest().modelKind().isChat())
        .orElseThrow(
            () -> new ModelException("No chat model " + name + " is listed. See assay models ls."));
  }

  private Secp256k1.PrivateKey payer(LoadedAgent config) {
    return keyFile
        .map(key -> KeyFiles.load(key, KeyFiles.password(passwordFile, Optional.empty(), Map.of())))
        .or(config::providerKey)
        .orElse(config.deviceKey());
  }

  /** How the agent would run the model. An entry that names it takes precedence over {@code *}. */
  private static EngineOptions configured(LoadedAgent config, ListedModel model) {
    List<InferenceConfig.Model> entries =
        config.inference().map(InferenceConfig::models).orElse(List.of());
    EngineOptions common =
        config.inference().map(InferenceConfig::engine).orElse(EngineChoices.DEFAULTS);
    return Stream.concat(
            entries.stream()
                .filter(entry -> ModelCatalog.resolve(List.of(model), entry.name()).isPresent()),
            entries.stream().filter(entry -> entry.name().equals("*")))
        .findFirst()
        .map(entry -> common.with(entry.chat()))
        .orElse(common);
  }

  private void print(Object result) {
    spec.commandLine().getOut().println(result);
  }

  private void say(String progress) {
    spec.commandLine().getErr().println(progress);
  }
}
