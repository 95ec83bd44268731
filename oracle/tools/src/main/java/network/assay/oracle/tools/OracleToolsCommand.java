package network.assay.oracle.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.util.Arrays;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.oracle.tools.attest.AttestVerifyCommand;
import network.assay.oracle.tools.device.DeviceCommand;
import network.assay.oracle.tools.rewards.RewardsCommand;
import network.assay.oracle.tools.stats.StatsCommand;
import network.assay.oracle.tools.storage.StorageCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The root command of the verification tools. Its first argument names the subcommand. */
@Command(
    name = "assay",
    mixinStandardHelpOptions = true,
    version = AssayVersion.TEXT,
    scope = CommandLine.ScopeType.INHERIT,
    description = "Verify receipts and TEE evidence.",
    subcommands = {
      VerifyCommand.class,
      AttestCommand.class,
      DeviceCommand.class,
      RewardsCommand.class,
      StorageCommand.class,
      StatsCommand.class
    })
public final class OracleToolsCommand {

  public static int execute(PrintWriter out, PrintWriter err, String... args) {
    if (args.length > 0 && args[0].equals("verify")) {
      // Build only the verify command, to avoid loading the classes of the other subcommands.
      return CommandLines.of(new VerifyCommand())
          .setCommandName("assay verify")
          .setOut(out)
          .setErr(err)
          .execute(Arrays.copyOfRange(args, 1, args.length));
    }
    CommandLine line = CommandLines.of(new OracleToolsCommand()).setOut(out).setErr(err);
    if (Arrays.asList(args).contains("--json") && args[0].equals("attest")) {
      line.setParameterExceptionHandler(
          (refused, words) -> AttestVerifyCommand.unusable(out, refused.getMessage()));
    }
    if (args.length > 0 && !args[0].equals("attest")) {
      line.setExecutionExceptionHandler(Failures::explain);
    }
    return line.execute(args);
  }

  public static void main(String[] args) {
    // These commands have no log, so hide SLF4J's warning about the missing provider.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    // Skip picocli's converters for these types: no option needs them, and they load slowly.
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    // Let searches of the chain save their position and show their progress. Offline checks skip
    // this call, because it also starts the logging library.
    if (Arrays.stream(args).anyMatch(arg -> arg.startsWith("--rpc") || arg.equals("--on-chain"))) {
      CacheFiles.resumeSearches();
    }
    int code =
        execute(
            new PrintWriter(System.out, true, UTF_8),
            new PrintWriter(System.err, true, UTF_8),
            args);
    System.exit(code);
  }
}
