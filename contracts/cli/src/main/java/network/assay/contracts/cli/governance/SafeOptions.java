package network.assay.contracts.cli.governance;

import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.client.governance.Units;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of a command whose transactions a Safe can send. */
public final class SafeOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--safe",
      paramLabel = "ADDRESS",
      description = "Act as this Safe: write its transactions for the Transaction Builder.")
  private Optional<String> safe = Optional.empty();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "File to write with --safe. Default: safe-ACTION-ID.json.")
  private Optional<Path> out = Optional.empty();

  public Optional<SafeFile> file() {
    if (safe.isEmpty() && out.isPresent()) {
      throw new ParameterException(
          command.commandLine(), "--out names the file of --safe, which is missing.");
    }
    return safe.map(address -> new SafeFile(Units.address(address), out));
  }
}
