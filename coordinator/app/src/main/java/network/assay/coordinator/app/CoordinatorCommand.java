package network.assay.coordinator.app;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.StopSignals;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.contracts.service.spring.ServiceStartException;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.postgres.PostgresException;
import network.assay.coordinator.app.store.StoreException;
import org.flywaydb.core.api.FlywayException;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.StandardEnvironment;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The {@code assay coordinator} command, which runs a coordinator or checks its health. */
@Command(
    name = "assay",
    version = AssayVersion.TEXT,
    scope = CommandLine.ScopeType.INHERIT,
    subcommands = CoordinatorCommand.Coordinator.class,
    description = "Verified GPU compute, paid straight from a wallet.")
public final class CoordinatorCommand {
  private CoordinatorCommand() {}

  public static void main(String[] args) {
    // Log lines would corrupt --json output. The "up" command enables logging itself.
    LoggingSystem.get(CoordinatorCommand.class.getClassLoader()).setLogLevel("ROOT", LogLevel.OFF);
    System.exit(commandLine().execute(args));
  }

  static CommandLine commandLine() {
    return CommandLines.of(new CoordinatorCommand())
        .setExecutionExceptionHandler((problem, line, parsed) -> {
          line.getErr().println("assay coordinator: " + sentence(problem));
          return 1;
        });
  }

  /** Returns the error message, and also prints the stack trace of an unexpected exception. */
  private static String sentence(Exception problem) {
    boolean expected =
        problem instanceof ConfigProblem
            || problem instanceof ServiceStartException
            || problem instanceof StoreException
            || problem instanceof ChainUnavailable
            || problem instanceof ProtocolException
            || problem instanceof PostgresException
            || problem instanceof SQLException
            || problem instanceof FlywayException
            || problem instanceof IOException
            || problem instanceof java.io.UncheckedIOException;
    if (!expected) {
      problem.printStackTrace();
    }
    return (problem instanceof AccessDeniedException ? "Permission denied: " : "")
        + problem.getMessage();
  }

  @Command(
      name = "coordinator",
      mixinStandardHelpOptions = true,
      subcommands = {
        InitCommand.class,
        Up.class,
        Status.class,
        BackupCommand.class,
        RestoreCommand.class
      },
      description =
          "Run a coordinator, which matches orders with offers and serves results and receipts.")
  public static final class Coordinator implements Runnable {
    @Spec private @org.jspecify.annotations.Nullable CommandSpec spec;

    @Override
    public void run() {
      if (spec != null) {
        spec.commandLine().usage(spec.commandLine().getOut());
      }
    }
  }

  @Command(
      name = "up",
      mixinStandardHelpOptions = true,
      description = "Run the coordinator until it is stopped.")
  public static final class Up implements Callable<Integer> {
    /** The shutdown timeout, short enough to exit before a service manager kills the process. */
    private static final Duration STOP_MAX = Duration.ofSeconds(35);

    @Option(
        names = "--config",
        required = true,
        paramLabel = "FILE",
        description =
            "JSON configuration with at least rpcUrls, deploymentFile and dataFolder. "
                + "ASSAY_COORDINATOR_* variables override it.")
    private Path config = Path.of("coordinator.json");

    @Override
    public Integer call() throws InterruptedException {
      CoordinatorConfig settings = read();
      startLogging();
      CoordinatorNode node = CoordinatorNode.start(settings);
      node.followOracles(() -> read().oracles());
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node)));
      StopSignals.drainBeforeExit(node::drain);
      System.out.printf(
          "coordinator %s%n  consumers  http port %d%n  agents     gRPC port %d, pin %s%n",
          node.address(), node.httpPort(), node.grpcPort(), node.tlsPin());
      new CountDownLatch(1).await(); // Block until the JVM shuts down.
      return 0;
    }

    /**
     * Stops the coordinator, but waits at most {@code STOP_MAX}, since an unresponsive database
     * would delay every component. Exiting after the timeout is as safe as a crash.
     */
    private static void stop(CoordinatorNode node) {
      try {
        if (!Thread.ofPlatform().daemon().name("stop").start(node::close).join(STOP_MAX)) {
          System.err.printf(
              "assay coordinator: exiting after %d s without a clean stop. Is the database responding?%n",
              STOP_MAX.toSeconds());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private CoordinatorConfig read() {
      return CoordinatorConfig.read(config, System.getenv());
    }

    private static void startLogging() {
      LoggingSystem logging = LoggingSystem.get(CoordinatorCommand.class.getClassLoader());
      logging.beforeInitialize();
      logging.initialize(new LoggingInitializationContext(new StandardEnvironment()), null, null);
      logging.setLogLevel("ROOT", LogLevel.WARN);
      logging.setLogLevel("network.assay", LogLevel.INFO);
    }
  }

  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
      description = "Show a running coordinator's health. Exits with 0 only if it is UP.")
  public static final class Status implements Callable<Integer> {
    private static final int ANSWER_BYTES_MAX = 1 << 20;

    @Option(
        names = "--url",
        defaultValue = "http://127.0.0.1:8480",
        description = "The coordinator's URL. Default: ${DEFAULT-VALUE}.")
    private URI url = URI.create("http://127.0.0.1:8480");

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "Take the port from this configuration, instead of --url.")
    private @org.jspecify.annotations.Nullable Path config;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    private static URI localUrl(Path file) {
      CoordinatorConfig settings = CoordinatorConfig.read(file, System.getenv());
      String host = settings.httpHost().equals("0.0.0.0") ? "127.0.0.1" : settings.httpHost();
      return URI.create("http://" + host + ":" + settings.httpPort());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
      if (config != null) {
        url = localUrl(config);
      }
      HttpRequest request =
          HttpRequest.newBuilder(url.resolve("/v1/health")).timeout(Duration.ofSeconds(10)).build();
      try (HttpClient http =
          HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build()) {
        HttpResponse<java.io.InputStream> response =
            http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        byte[] body = response.body().readNBytes(ANSWER_BYTES_MAX);
        print(body);
        JsonNode health = JsonMapper.shared().readTree(body);
        return health.path("level").asString("").equals("UP") ? 0 : 1;
      } catch (java.net.ConnectException e) {
        throw new IOException(
            "no coordinator answers at "
                + url
                + "; a stopping replica closes its port before it exits",
            e);
      }
    }

    private void print(byte[] body) {
      if (json) {
        System.out.println(new String(body, java.nio.charset.StandardCharsets.UTF_8));
        return;
      }
      JsonNode health = JsonMapper.shared().readTree(body);
      System.out.println(health.path("level").asString("DOWN"));
      health
          .path("components")
          .properties()
          .forEach(e -> System.out.println("  " + e.getKey() + "  " + e.getValue().asString("")));
    }
  }
}
