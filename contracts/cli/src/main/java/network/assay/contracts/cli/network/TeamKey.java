package network.assay.contracts.cli.network;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.config.SignerChoice;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.service.ConfigProblem;
import picocli.CommandLine.Option;

/** The options that name the team's key. */
final class TeamKey {
  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The team's key. Default: the one that 'network init' was given.")
  private Optional<Path> key = Optional.empty();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with the password of --key. Default: $ASSAY_KEY_PASSWORD.")
  private Optional<Path> password = Optional.empty();

  /** The same options for a step, which runs in the team's folder. */
  List<String> options() {
    return Stream.concat(
            key.stream().map(file -> "--key=" + file.toAbsolutePath()),
            password.stream().map(file -> "--password-file=" + file.toAbsolutePath()))
        .toList();
  }

  TxSigner open(NetworkFile file) {
    if (password.isPresent() && key.isEmpty()) {
      throw new ConfigProblem("--password-file needs --key.");
    }
    if (key.isPresent()) {
      return SignerChoice.openFile(key.get(), password.orElse(null));
    }
    try {
      return file.signer().open(System.getenv());
    } catch (ConfigProblem e) {
      throw new ConfigProblem(e.getMessage() + "\nIf your key has moved, name it with --key.", e);
    }
  }
}
