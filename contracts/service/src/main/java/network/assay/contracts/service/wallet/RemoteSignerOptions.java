package network.assay.contracts.service.wallet;

import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The Web3Signer that holds the wallet's key, instead of {@link KeyOptions}. */
public final class RemoteSignerOptions {
  public static final String ADDRESS_MISSING =
      "Give --address 0x…, the account whose key --signer holds.";

  @Option(
      names = "--signer",
      paramLabel = "URL",
      defaultValue = "${ASSAY_SIGNER}",
      description = "Web3Signer that holds your wallet's key, instead of --key (or $ASSAY_SIGNER).")
  private @Nullable URI url;

  @Option(
      names = "--address",
      paramLabel = "0x…",
      defaultValue = "${ASSAY_ADDRESS}",
      description = "Your wallet's address, for --signer (or $ASSAY_ADDRESS).")
  private @Nullable String address;

  public Optional<URI> url() {
    return Optional.ofNullable(url);
  }

  public Optional<String> address() {
    return Optional.ofNullable(address);
  }
}
