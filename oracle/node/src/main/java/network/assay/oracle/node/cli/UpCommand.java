package network.assay.oracle.node.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.operate.StartMarker;
import network.assay.oracle.node.preflight.Preflight;
import network.assay.oracle.node.preflight.SigningHistory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.web.servlet.DispatcherServlet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs the node until the process is told to stop. */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    description = "Run the node until it is stopped.")
public final class UpCommand implements Callable<Integer> {
  private static final String NEWEST = "this file is the newest, and no other process has the key";
  private static final String RPC = "network.assay.contracts.client.rpc";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--config", required = true, description = "The node's JSON configuration file.")
  private Path config = Path.of("");

  @Option(
      names = "--trust-file",
      paramLabel = "SENTENCE",
      description =
          "Start although the node's database lacks some of the key's transactions. Use this only "
              + "if you sent them yourself, and confirm with \""
              + NEWEST
              + "\". "
              + "With a lost or restored database, this can cost the whole stake.")
  private String trustFile = "";

  private boolean isNewest() {
    if (!trustFile.isEmpty() && !trustFile.equals(NEWEST)) {
      throw new ConfigProblem(
          "--trust-file must be \"" + NEWEST + "\", but is \"" + trustFile + "\".");
    }
    return trustFile.equals(NEWEST);
  }

  @Override
  public Integer call() throws InterruptedException {
    OracleConfig settings = OracleConfig.read(config, System.getenv());
    CountDownLatch stopRequested = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    try (OracleNode node = start(settings)) {
      Runtime.getRuntime()
          .addShutdownHook(
              Thread.ofPlatform()
                  .name("assay-stop")
                  .unstarted(() -> {
                    stopRequested.countDown();
                    await(closed);
                  }));
      SigningHistory.markUsed(settings, node.address());
      node.markKeyUsed();
      print(node, settings);
      while (!stopRequested.await(1, TimeUnit.SECONDS)) {
        node.exitReason().ifPresent(reason -> exit(reason, closed));
      }
    } finally {
      closed.countDown();
    }
    return 0;
  }

  private void print(OracleNode node, OracleConfig settings) {
    var out = spec.commandLine().getOut();
    out.println("oracle   " + node.address());
    out.println("TLS pin  " + node.pin());
    out.println("agents   port " + node.ingressPort());
    out.println("oracles  port " + node.peerPort());
    node.apiPort().ifPresent(port -> out.println("readers  port " + port));
    out.println("health   http://127.0.0.1:" + node.healthPort() + "/health");
    settings
        .managementListen()
        .ifPresent(_ -> out.println("probes   port " + node.managementPort()));
    out.flush();
  }

  /** Exits with an error. The exit is forced after a timeout, in case the shutdown hangs. */
  private static void exit(String reason, CountDownLatch closed) {
    String message =
        "The node cannot go on, and must be restarted (systemd: Restart=always). " + reason;
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          await(closed);
          if (closed.getCount() > 0) {
            System.err.println("assay: " + message);
            Runtime.getRuntime().exit(1);
          }
        });
    throw new OracleProblem(message);
  }

  private OracleNode start(OracleConfig settings) {
    try (StartMarker _ = StartMarker.write(settings.dataFolder())) {
      LoggingSystem logging = startLogging(settings.logFormat());
      // The startup checks test each RPC endpoint alone, so mute the "single endpoint" warning.
      logging.setLogLevel(RPC, LogLevel.ERROR);
      check(settings);
      logging.setLogLevel(RPC, LogLevel.INFO);
      return OracleNode.start(settings);
    }
  }

  /** Runs the preflight checks, prints every problem, and refuses to start on a fatal one. */
  private void check(OracleConfig settings) {
    List<Finding> found =
        Preflight.beforeStart(settings, isNewest()).stream().filter(one -> !one.isGood()).toList();
    found.forEach(one -> spec.commandLine().getErr().println(one.text()));
    if (found.stream().anyMatch(Finding::stops)) {
      throw new ConfigProblem(
          "The node was not started because of the problems above. Run assay oracle check"
              + " for all checks.");
    }
  }

  /** Starts logging. JSON uses Logstash's fields: @timestamp, level, logger_name, message. */
  private static LoggingSystem startLogging(String format) {
    if (format.equals("json")) {
      System.setProperty("CONSOLE_LOG_STRUCTURED_FORMAT", "logstash");
    }
    LoggingSystem logging = LoggingSystem.get(UpCommand.class.getClassLoader());
    logging.beforeInitialize();
    logging.initialize(new LoggingInitializationContext(new StandardEnvironment()), null, null);
    logging.setLogLevel("ROOT", LogLevel.WARN);
    // Mute the 404 warnings, with which any client of the public API could fill the log.
    logging.setLogLevel(DispatcherServlet.PAGE_NOT_FOUND_LOG_CATEGORY, LogLevel.ERROR);
    logging.setLogLevel("network.assay", LogLevel.INFO);
    return logging;
  }

  /** Waits up to 15 seconds for the node to stop, and prints a warning if it does not. */
  private static void await(CountDownLatch closed) {
    try {
      boolean inTime = closed.await(15, TimeUnit.SECONDS);
      if (!inTime) {
        System.err.println("assay: The node did not stop within 15 s. Its database is intact.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
