package network.assay.oracle.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.util.List;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.contracts.service.spring.ServiceStartException;
import network.assay.oracle.node.cli.AppointCommand;
import network.assay.oracle.node.cli.BondCommand;
import network.assay.oracle.node.cli.CanaryCommand;
import network.assay.oracle.node.cli.CheckCommand;
import network.assay.oracle.node.cli.DrainCommand;
import network.assay.oracle.node.cli.ExitCommand;
import network.assay.oracle.node.cli.ExplainCommand;
import network.assay.oracle.node.cli.InitCommand;
import network.assay.oracle.node.cli.PanelCommand;
import network.assay.oracle.node.cli.RefollowCommand;
import network.assay.oracle.node.cli.ReloadCommand;
import network.assay.oracle.node.cli.StatusCommand;
import network.assay.oracle.node.cli.UpCommand;
import network.assay.oracle.node.cli.WatchCommand;
import network.assay.oracle.node.error.OracleProblem;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The oracle operator's command line. The launcher passes {@code oracle} as the first argument. */
@Command(
    name = "assay",
    mixinStandardHelpOptions = true,
    version = AssayVersion.TEXT,
    scope = CommandLine.ScopeType.INHERIT,
    description = "Run and manage an oracle node.",
    subcommands = OracleCommand.Oracle.class)
public final class OracleCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** The {@code assay oracle} command, which only groups its subcommands. */
  @Command(
      name = "oracle",
      mixinStandardHelpOptions = true,
      description = "Run and manage an oracle node.",
      subcommands = {
        InitCommand.class,
        CheckCommand.class,
        BondCommand.class,
        PanelCommand.class,
        WatchCommand.class,
        AppointCommand.class,
        CanaryCommand.class,
        UpCommand.class,
        StatusCommand.class,
        ExplainCommand.class,
        ReloadCommand.class,
        DrainCommand.class,
        RefollowCommand.class,
        ExitCommand.class
      })
  public static final class Oracle implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "A command is missing. Run assay oracle --help to list them.");
    }
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "A command is missing. Run assay oracle --help to list them.");
  }

  /**
   * Runs the command and returns the exit code: 0 for success, 1 for failure, 2 for a usage error
   * and 3 for an invalid configuration.
   */
  public static int execute(PrintWriter out, PrintWriter err, String... args) {
    return CommandLines.of(new OracleCommand())
        .setOut(out)
        .setErr(err)
        .setExecutionExceptionHandler(OracleCommand::explain)
        .execute(args);
  }

  /** Prints a message for an error that the operator can fix, and rethrows any other as a bug. */
  private static int explain(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConfigProblem
          || cause instanceof OracleProblem
          || cause instanceof StoreException
          || cause instanceof RpcException) {
        command.getErr().println("assay: " + cause.getMessage());
        return cause instanceof ConfigProblem ? 3 : 1;
      }
    }
    if (e instanceof ServiceStartException) {
      command.getErr().println("assay: " + e.getMessage());
      return 1;
    }
    throw e;
  }

  public static void main(String[] args) {
    // Logging is off so that commands print only their output. The `up` command enables it again.
    LoggingSystem.get(OracleCommand.class.getClassLoader()).setLogLevel("ROOT", LogLevel.OFF);
    if (!List.of(args).contains("up")) {
      CacheFiles.resumeSearches();
    }
    System.exit(
        execute(
            new PrintWriter(System.out, true, UTF_8),
            new PrintWriter(System.err, true, UTF_8),
            args));
  }
}
