package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.cli.CommandLines;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The entry point of {@code assay demo} and {@code assay devnet}. The first argument is the name of
 * the subcommand.
 */
@Command(
    name = "assay",
    mixinStandardHelpOptions = true,
    version = AssayVersion.TEXT,
    scope = CommandLine.ScopeType.INHERIT,
    subcommands = {DemoCommand.class, DevnetCommands.class})
public final class DevnetCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "A command is missing. Run assay demo or assay devnet up.");
  }

  public static int execute(PrintWriter out, PrintWriter err, String... args) {
    return CommandLines.of(new DevnetCommand())
        .setOut(out)
        .setErr(err)
        .setExecutionExceptionHandler((e, command, parsed) -> {
          if (e instanceof DevnetException) {
            command.getErr().println(e.getMessage());
            return 1;
          }
          throw e;
        })
        .execute(args);
  }

  public static void main(String[] args) {
    System.exit(
        execute(
            new PrintWriter(System.out, true, UTF_8),
            new PrintWriter(System.err, true, UTF_8),
            args));
  }
}
