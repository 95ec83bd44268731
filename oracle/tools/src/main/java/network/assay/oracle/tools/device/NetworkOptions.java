package network.assay.oracle.tools.device;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The network of a command that needs no key: the named one, or that of the device's folder. */
final class NetworkOptions {
  @Option(
      names = "--network",
      paramLabel = "URL|FILE",
      defaultValue = "${ASSAY_NETWORK}",
      description = NetworkAddress.HELP + " Default: $ASSAY_NETWORK, or the device's network.")
  private @Nullable String address;

  @Mixin private DeviceFolder folder = new DeviceFolder();

  DeviceFolder folder() {
    return folder;
  }

  NetworkDescription load() throws IOException {
    if (address != null) {
      return NetworkAddress.parse(address).loadCached();
    }
    if (!folder.exists()) {
      throw new ConfigProblem(
          "Name the network with --network or $ASSAY_NETWORK, or a device's folder with --dir.");
    }
    return folder.settings().network();
  }

  /** The endpoints that {@code assay device init} was given for this network. */
  List<URI> savedRpc(NetworkDescription network) throws IOException {
    boolean isSaved = folder.exists() && folder.settings().network().id().equals(network.id());
    return isSaved ? folder.settings().rpc() : List.of();
  }
}
