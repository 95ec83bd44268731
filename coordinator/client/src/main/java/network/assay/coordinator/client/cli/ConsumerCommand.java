package network.assay.coordinator.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.ask.AskCommand;
import network.assay.coordinator.client.cli.chat.ChatCommand;
import network.assay.coordinator.client.cli.finetune.FinetuneCommand;
import network.assay.coordinator.client.cli.job.JobCommands;
import network.assay.coordinator.client.cli.mcp.McpCommand;
import network.assay.coordinator.client.cli.models.ModelCommands;
import network.assay.coordinator.client.cli.programs.ProgramCommands;
import network.assay.coordinator.client.cli.proxy.ProxyCommand;
import network.assay.coordinator.client.cli.rent.RentCommand;
import network.assay.coordinator.client.cli.run.RunCommand;
import network.assay.coordinator.client.cli.serve.ServeCommand;
import network.assay.coordinator.client.cli.usage.UsageCommand;
import network.assay.oracle.inference.manifest.ModelException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The consumer's command line. The first argument is the launcher's subcommand, such as {@code
 * job}, {@code run}, {@code models} or {@code proxy}.
 */
@Command(
    name = "assay",
    mixinStandardHelpOptions = true,
    version = AssayVersion.TEXT,
    scope = CommandLine.ScopeType.INHERIT,
    description = "Buy verified compute from a wallet.",
    subcommands = {
      JobCommands.class,
      RunCommand.class,
      RentCommand.class,
      ServeCommand.class,
      ModelCommands.class,
      ChatCommand.class,
      ProxyCommand.class,
      McpCommand.class,
      UsageCommand.class,
      AskCommand.class,
      FinetuneCommand.class,
      ProgramCommands.class
    })
public final class ConsumerCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "A command is missing. Run assay job --help or assay run --help.");
  }

  /**
   * Runs a command and returns its exit code: 0 on success, 1 if the job, coordinator or chain
   * failed, 2 for a usage error, and 3 for other errors, such as a rejected request.
   */
  public static int execute(PrintWriter out, PrintWriter err, String... args) {
    return CommandLines.of(new ConsumerCommand())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(out)
        .setErr(err)
        .setExecutionExceptionHandler(ConsumerCommand::explain)
        .execute(args);
  }

  /** Prints an expected failure and returns its exit code. Other exceptions are rethrown. */
  private static int explain(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    String reason =
        switch (e) {
          case ConsumerException refused -> refused.reason();
          case ProtocolException refused -> refused.reason();
          case SavedText.NotTextException _ -> "NOT_TEXT";
          case ModelException _ -> "MODEL_ERROR";
          case RpcException.Unavailable _ -> "CHAIN_UNAVAILABLE";
          case StoreException _ -> "CANNOT_STORE";
          case NoSuchFileException _ -> "NO_SUCH_FILE";
          case AccessDeniedException _ -> "ACCESS_DENIED";
          case FileAlreadyExistsException _ -> "CANNOT_STORE";
          default -> throw e;
        };
    boolean json = parsed.originalArgs().contains("--json");
    if (json) {
      command
          .getOut()
          .println(
              CoordinatorApi.JSON.writeValueAsString(
                  Map.of("error", reason, "message", String.valueOf(e.getMessage()))));
    } else {
      boolean isMetered = command.getParseResult().hasMatchedOption("--per-second");
      command.getErr().println(ErrorText.of(reason, message(e), isMetered));
    }
    boolean isTheirs =
        reason.startsWith("COORDINATOR") || reason.startsWith("CHAIN") || reason.startsWith("HTTP");
    return isTheirs ? 1 : 3;
  }

  /** Returns a readable message. The JDK's message for these file errors is only the file name. */
  private static String message(Exception e) {
    return switch (e) {
      case NoSuchFileException file -> file.getFile() + " does not exist.";
      case AccessDeniedException file -> "You have no permission for " + file.getFile() + ".";
      case FileAlreadyExistsException file -> file.getFile() + " exists. Choose another name.";
      default -> String.valueOf(e.getMessage());
    };
  }

  public static void main(String[] args) {
    // The command line has no logger, so hide SLF4J's warning about that.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    CacheFiles.resumeSearches();
    System.exit(
        execute(
            new PrintWriter(System.out, true, UTF_8),
            new PrintWriter(System.err, true, UTF_8),
            args));
  }
}
