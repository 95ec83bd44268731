package network.assay.oracle.node.cli;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give the key of the account that sends a panel vote. */
final class PanelOptions {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Option(
      names = "--operator-key",
      required = true,
      paramLabel = "FILE",
      description =
          "Key of the account that sends the vote, as in 'assay oracle bond'. This is not "
              + "the oracle's signing key.")
  private Path operatorKey = Path.of("");

  @Option(
      names = "--operator-password-file",
      paramLabel = "FILE",
      description = "File with the operator keystore's password.")
  private @Nullable Path operatorPassword;

  OperatorAccess access(Path config) {
    return new OperatorAccess(config, operatorKey, operatorPassword, (int) TIMEOUT.toSeconds());
  }
}
