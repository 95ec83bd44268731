package network.assay.contracts.service.wallet;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Web3SignerTx;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The wallet's key: in a file, or at a Web3Signer. */
public final class WalletSigner {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Mixin private KeyOptions key = new KeyOptions();
  @Mixin private RemoteSignerOptions remote = new RemoteSignerOptions();

  private @Nullable EcdsaSigner opened;

  /** The wallet's key. It is opened once, so that a password is asked for once. */
  public EcdsaSigner signer() {
    if (opened == null) {
      opened = usesRemoteSigner() ? openRemote() : key.open();
    }
    return opened;
  }

  Optional<Path> generateIfMissing() {
    return usesRemoteSigner() ? Optional.empty() : key.generateIfMissing();
  }

  /** Whether the command line chooses the key, instead of a variable or the default file. */
  public boolean isChosen() {
    return usesRemoteSigner() || spec.commandLine().getParseResult().hasMatchedOption("--key");
  }

  /** The variables alone do not select the signer, because earlier releases ignored them here. */
  private boolean usesRemoteSigner() {
    ParseResult given = spec.commandLine().getParseResult();
    boolean isNamed = given.hasMatchedOption("--signer") || given.hasMatchedOption("--address");
    if (isNamed && given.hasMatchedOption("--key")) {
      throw new ConfigProblem("Give either --key, or --signer with --address.");
    }
    return isNamed;
  }

  private EcdsaSigner openRemote() {
    URI url =
        remote
            .url()
            .orElseThrow(() ->
                new ConfigProblem(
                    "--address names the account at --signer URL. Give both, or neither."));
    String address =
        remote.address().orElseThrow(() -> new ConfigProblem(RemoteSignerOptions.ADDRESS_MISSING));
    return Web3SignerTx.open(url, Units.address(address));
  }
}
