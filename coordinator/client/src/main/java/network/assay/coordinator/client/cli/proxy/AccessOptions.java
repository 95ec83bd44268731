package network.assay.coordinator.client.cli.proxy;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import network.assay.contracts.service.cli.OptionHeading;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Who may call the proxy. */
@OptionHeading("Access from other machines and web pages")
final class AccessOptions {
  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description =
          "IP address to listen on, such as 0.0.0.0. Needs an API key. Default: ${DEFAULT-VALUE}.")
  String listen = "127.0.0.1";

  @Option(
      names = "--allow-origin",
      paramLabel = "ORIGIN",
      split = ",",
      description = "Web origin that may call the proxy, or * for any. Needs an API key.")
  Set<String> origins = new HashSet<>();

  @Option(
      names = "--api-key-file",
      paramLabel = "FILE",
      description =
          "File with the API key that clients must send (or the key in $ASSAY_PROXY_API_KEY).")
  @Nullable Path apiKeyFile;
}
