package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.agent.app.program.CheckProgramCommand;
import network.assay.agent.app.program.MeasureLoraCommand;
import network.assay.agent.app.program.WorkerCommand;
import network.assay.agent.execute.Gpu;
import network.assay.agent.gpu.GpuDiscovery;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.StopSignals;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.contracts.service.preflight.DriverWatch;
import network.assay.contracts.service.spring.ServiceStartException;
import org.slf4j.LoggerFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.StandardEnvironment;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The {@code assay agent} command, with which a provider sells this machine's compute. */
@Command(
    name = "assay",
    version = AssayVersion.TEXT,
    scope = CommandLine.ScopeType.INHERIT,
    subcommands = AgentCommand.Agent.class,
    mixinStandardHelpOptions = true)
public final class AgentCommand {
  static final String DEFAULT_CONFIG = "assay-agent/agent.json";

  /** How long a restart waits for running requests. It is short, since new work is refused. */
  private static final Duration RESTART_DRAIN = Duration.ofSeconds(30);

  /** The exit code that asks systemd for a restart: EX_TEMPFAIL of sysexits.h. */
  private static final int RESTART_STATUS = 75;

  private AgentCommand() {}

  /** Runs the command and returns its exit code. The first argument must be {@code agent}. */
  public static int execute(PrintWriter out, PrintWriter err, String... args) {
    return CommandLines.of(new AgentCommand())
        .setOut(out)
        .setErr(err)
        .setExecutionExceptionHandler(AgentCommand::sentence)
        .execute(args);
  }

  /**
   * Prints a one-line message for an error that the provider can fix. Other exceptions are bugs,
   * and are rethrown to show their stack trace.
   */
  private static int sentence(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (e instanceof ConfigProblem
        || e instanceof ServiceStartException
        || e instanceof RpcException
        || e instanceof IOException) {
      command.getErr().println("assay agent: " + e.getMessage());
      return 1;
    }
    throw e;
  }

  public static void main(String[] args) {
    // Hide RPC warnings in one-off commands. Starting the service resets the log levels.
    LoggingSystem.get(AgentCommand.class.getClassLoader())
        .setLogLevel(RpcEndpoints.class.getName(), LogLevel.ERROR);
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    if (args.length > 1 && args[1].equals("check")) {
      // Send the sandbox's and engines' logs to stderr, so that stdout has only the results.
      System.setOut(System.err);
    }
    if (!List.of(args).contains("up")) {
      CacheFiles.resumeSearches();
    }
    int code = execute(out, new PrintWriter(System.err, true, UTF_8), args);
    System.exit(code);
  }

  static void startLogging() {
    LoggingSystem logging = LoggingSystem.get(AgentCommand.class.getClassLoader());
    logging.beforeInitialize();
    logging.initialize(new LoggingInitializationContext(new StandardEnvironment()), null, null);
    logging.setLogLevel("org.apache", LogLevel.WARN);
    logging.setLogLevel("org.springframework", LogLevel.WARN);
  }

  /**
   * Runs the agent until it is shut down or must restart.
   *
   * @param announce called once the signal handlers for a graceful shutdown are installed
   * @param restart polled for a reason to restart the agent
   * @return whether the agent stopped in order to restart
   */
  static boolean runUntilShutdown(
      AgentNode node, Runnable announce, Supplier<Optional<String>> restart)
      throws InterruptedException {
    CountDownLatch stopped = new CountDownLatch(1);
    Thread hook =
        new Thread(() -> {
          node.close();
          stopped.countDown();
        });
    try (node) {
      Runtime.getRuntime().addShutdownHook(hook);
      StopSignals.drainBeforeExit(node::drain);
      announce.run();
      while (restart.get().isEmpty()) {
        if (stopped.await(1, TimeUnit.SECONDS)) {
          return false;
        }
      }
      LoggerFactory.getLogger(AgentCommand.class)
          .info("{} Restarting.", restart.get().orElseThrow());
      node.drain(RESTART_DRAIN);
    }
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException isShuttingDown) {
      return false;
    }
  }

  /** Supplies this machine's GPUs, and reports any driver problem that makes a GPU unusable. */
  private record WatchedGpus(DriverWatch watch) implements AgentConfiguration.GpuSource {
    @Override
    public Gpu open() {
      return GpuDiscovery.open();
    }

    @Override
    public Optional<String> problem() {
      return watch.problem();
    }
  }

  @Command(
      name = "agent",
      description = "Run and manage a node agent, which sells this machine's compute.",
      subcommands = {
        InitCommand.class,
        CheckCommand.class,
        CheckHostCommand.class,
        EnrollCommand.class,
        Up.class,
        ConfidentialCommand.class,
        Status.class,
        EarningsCommand.class,
        DemandCommand.class,
        ControlCommands.Drain.class,
        ControlCommands.Offers.class,
        ControlCommands.Faults.class,
        InferenceCommands.class,
        QualifyCommand.class,
        TrialCommand.class,
        TryCommand.class,
        CheckProgramCommand.class,
        MeasureLoraCommand.class,
        WorkerCommand.class,
        CalibrateCommand.class
      },
      mixinStandardHelpOptions = true)
  static final class Agent implements Runnable {
    @Spec CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "A command is missing. Run assay agent --help to list them.");
    }
  }

  @Command(
      name = "up",
      description = "Run the agent until it is stopped.",
      mixinStandardHelpOptions = true)
  static final class Up implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Option(
        names = "--config",
        defaultValue = DEFAULT_CONFIG,
        description = "The agent's configuration file. Default: ${DEFAULT-VALUE}.")
    Path config = Path.of(DEFAULT_CONFIG);

    @Override
    public Integer call() throws InterruptedException {
      LoadedAgent loaded = AgentSettings.load(config, System.getenv());
      startLogging();
      Supplier<Set<String>> cdi =
          loaded.settings().containers().isPresent() ? Up::cdiGpus : Set::of;
      // Restart when a new GPU appears, because GPUs are assigned only at start. Jobs and rentals
      // survive the restart.
      while (true) {
        try (DriverWatch watch = DriverWatch.start(cdi)) {
          if (!run(loaded, watch)) {
            return 0;
          }
        }
        // Under systemd, exit and let systemd restart the agent. The new process loads the current
        // drivers, and ExecStartPre runs again.
        if (Long.toString(ProcessHandle.current().pid())
            .equals(System.getenv("SYSTEMD_EXEC_PID"))) {
          return RESTART_STATUS;
        }
      }
    }

    private static Set<String> cdiGpus() {
      return AgentService.cdiNames().stream()
          .filter(name -> name.contains("nvidia.com/gpu="))
          .collect(Collectors.toSet());
    }

    private boolean run(LoadedAgent loaded, DriverWatch watch) throws InterruptedException {
      AgentNode node =
          AgentNode.start(
              loaded,
              () -> AgentSettings.read(config, System.getenv()).oracleEndpoints(),
              ports -> ports,
              AgentNode::openEngine,
              new WatchedGpus(watch));
      String started =
          "agent %s is up; health on http://127.0.0.1:%s/health"
              .formatted(loaded.settings().name(), node.healthPort());
      return runUntilShutdown(
          node, () -> spec.commandLine().getOut().println(started), watch::arrival);
    }
  }

  @Command(
      name = "status",
      description = "Show the running agent's jobs, models, earnings and problems.",
      mixinStandardHelpOptions = true)
  static final class Status implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin ControlCommands.Running agent = new ControlCommands.Running();

    @Option(names = "--json", description = "Print the result as JSON.")
    boolean json;

    @Override
    public Integer call() throws IOException {
      String body = agent.ask("/status");
      spec.commandLine()
          .getOut()
          .println(json ? body : forPeople(JsonMapper.shared().readTree(body)));
      return 0;
    }

    private static void lines(StringBuilder out, String name, JsonNode jobs) {
      for (JsonNode job : jobs) {
        out.append(name);
        for (String member : new String[] {"jobId", "phase", "note", "trouble"}) {
          out.append(' ').append(job.path(member).asString(""));
        }
        out.append(System.lineSeparator());
      }
    }

    private static String forPeople(JsonNode status) {
      StringBuilder out = new StringBuilder();
      for (String member : new String[] {"name", "device", "provider", "gpu", "tee", "challenge"}) {
        out.append("%-9s %s%n".formatted(member, status.path(member).asString("")));
      }
      String trouble = status.path("trouble").asString("");
      out.append("%-9s %s%n".formatted("trouble", trouble.isEmpty() ? "none" : trouble));
      String idle = status.path("idle").path("because").asString("");
      out.append("%-9s %s%n".formatted("idle", idle.isEmpty() ? "no, it works" : idle));
      for (JsonNode waits : status.path("idle").path("waitsFor")) {
        out.append("%-9s %s%n".formatted("waits for", waits.asString("")));
      }
      JsonNode revenue = status.path("revenue");
      out.append(
          "%-9s %s%n"
              .formatted(
                  "revenue",
                  revenue.isObject()
                      ? "credit %s, claimable %s, in challenge windows %s"
                          .formatted(
                              ControlCommands.dollars(revenue.path("credit")),
                              ControlCommands.dollars(revenue.path("claimable")),
                              ControlCommands.dollars(revenue.path("pending")))
                      : "unknown: the chain did not respond"));
      for (JsonNode card : status.path("cards")) {
        out.append(
            "%-9s %s %s: %s%n"
                .formatted(
                    "card",
                    card.path("uuid").asString(""),
                    card.path("name").asString(""),
                    card.path("health").asString("")));
      }
      for (JsonNode model : status.path("builtInModels")) {
        out.append(
            "%-9s %s: runs on %s, sold by the job%n"
                .formatted(
                    "model", model.path("name").asString(""), model.path("hardware").asString("")));
      }
      out.append(InferenceCommands.describe(status.path("inference")));
      lines(out, "job", status.path("jobs"));
      lines(out, "recent", status.path("recent"));
      return out.toString().stripTrailing();
    }
  }
}
