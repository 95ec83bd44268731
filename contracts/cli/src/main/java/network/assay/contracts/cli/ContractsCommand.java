package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.util.Map;
import network.assay.contracts.cli.governance.GovernanceCommand;
import network.assay.contracts.cli.network.NetworkCommand;
import network.assay.contracts.cli.stake.StakeCommand;
import network.assay.contracts.cli.wallet.WalletCommand;
import network.assay.contracts.client.assay.DeploymentException;
import network.assay.contracts.client.governance.GovernanceException;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.cli.CommandLines;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The root command for deployment, governance, staking and diagnostics. The launcher script passes
 * the subcommand's name as the first argument.
 */
@Command(
    name = "assay",
    mixinStandardHelpOptions = true,
    version = AssayVersion.TEXT,
    scope = CommandLine.ScopeType.INHERIT,
    description = "Deploy the contracts, and diagnose a machine or a deployment.",
    subcommands = {
      NetworkCommand.class,
      DeployCommand.class,
      DoctorCommand.class,
      GovernanceCommand.class,
      SeatCommand.class,
      WalletCommand.class,
      StakeCommand.class
    })
public final class ContractsCommand {

  /**
   * Runs the command and returns its exit code: 0 for success, 1 for a rejected or failed
   * operation, 2 for a usage error and 3 for invalid input.
   */
  public static int execute(PrintWriter out, PrintWriter err, String... args) {
    return CommandLines.of(new ContractsCommand())
        .setOut(out)
        .setErr(err)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(ContractsCommand::explain)
        .execute(args);
  }

  /** Prints an expected error and returns its exit code. Other exceptions are rethrown as bugs. */
  private static int explain(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    int code =
        switch (e) {
          case RpcException chain -> 1;
          case DeploymentException failed -> 1;
          case GovernanceException refused -> 1;
          case TxOutcome.TxFailed failed -> 1;
          case StoreException store -> 3;
          case ConfigProblem input -> 3;
          case JsonProblem input -> 3;
          case ProtocolException input -> 3;
          case IllegalArgumentException input -> 3;
          default -> throw e;
        };
    if (parsed.expandedArgs().contains("--json")) {
      command.getOut().println(Json.write(Map.of("error", String.valueOf(e.getMessage()))));
    } else {
      command.getErr().println("assay: " + e.getMessage());
    }
    return code;
  }

  public static void main(String[] args) {
    CacheFiles.resumeSearches();
    System.exit(
        execute(
            new PrintWriter(System.out, true, UTF_8),
            new PrintWriter(System.err, true, UTF_8),
            args));
  }
}
