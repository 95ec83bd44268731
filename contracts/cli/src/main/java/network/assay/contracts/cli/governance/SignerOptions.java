package network.assay.contracts.cli.governance;

import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.cli.config.SignerChoice;
import network.assay.contracts.client.sign.TxSigner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say who acts: a key, a Safe, or nobody yet. */
final class SignerOptions {
  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "Key that sends the transaction. Default: the signer of --network.")
  private @Nullable Path key;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with the keystore's password. Default: $ASSAY_KEY_PASSWORD.")
  private @Nullable Path password;

  @Mixin private SafeOptions safe = new SafeOptions();

  @Option(names = "--plan", description = "Simulate and show the transaction without sending it.")
  private boolean plan;

  boolean planOnly() {
    return plan;
  }

  boolean hasKey() {
    return key != null;
  }

  /** Empty for a Safe, and for a plan without a key. */
  Optional<TxSigner> signer(Session session) {
    if (safe.file().isPresent()) {
      if (key != null) {
        throw session.usage("Give either --key or --safe.");
      }
      return Optional.empty();
    }
    if (key != null) {
      return Optional.of(SignerChoice.openFile(key, password));
    }
    if (session.network().isEmpty() && !plan) {
      throw session.usage("Give --key FILE, --network FILE or --safe ADDRESS, or use --plan.");
    }
    return session.network().map(network -> network.signer().open(System.getenv()));
  }

  Optional<SafeFile> safe() {
    return safe.file();
  }
}
