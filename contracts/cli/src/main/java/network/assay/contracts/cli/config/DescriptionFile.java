package network.assay.contracts.cli.config;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;

/** The network description that {@code deploy} writes beside the address book. */
public record DescriptionFile(Path file, NetworkDescription description) {

  /** Fails before anything is deployed if the network file's public values are invalid. */
  static void validate(NetworkFile network) {
    var _ =
        new NetworkDescription(
            NetworkDescription.FORMAT,
            publicRpc(network),
            oracles(network),
            network.coordinator(),
            Optional.empty(),
            Json.mapper().createObjectNode());
  }

  /** Oracles that were added to an earlier description, for a later committee, are kept. */
  public static DescriptionFile write(NetworkFile network, Deployment deployment, Path book) {
    String name = String.valueOf(book.getFileName()).replaceFirst("\\.json$", "");
    Path file = book.resolveSibling(name + "-network.json");
    Map<Address, Oracle> oracles = new LinkedHashMap<>();
    if (Files.exists(file)) {
      NetworkDescription earlier = new NetworkAddress(file.toString(), Optional.empty()).load();
      if (earlier.deployment().committee().equals(deployment.committee())) {
        earlier.oracles().forEach(oracle -> oracles.put(oracle.key(), oracle));
      }
    }
    oracles(network).forEach(oracle -> oracles.put(oracle.key(), oracle));
    NetworkDescription description =
        NetworkDescription.of(
            deployment, publicRpc(network), List.copyOf(oracles.values()), network.coordinator());
    DurableFile.write(file, description.toJson());
    return new DescriptionFile(file, description);
  }

  private static List<Oracle> oracles(NetworkFile network) {
    return network.committee().stream()
        .flatMap(member -> member.address().map(at -> new Oracle(member.key(), at)).stream())
        .toList();
  }

  /** Hosted endpoints carry their API key in the path, the query or the user name. */
  public static List<URI> publicRpc(NetworkFile network) {
    return network
        .publicRpc()
        .orElseGet(() ->
            network.rpc().stream()
                .filter(url -> url.toString().matches("[a-z]+://[^/?#@]+/?"))
                .toList());
  }

  /** What participants pass as {@code --network}. */
  public String address() {
    return description.coordinator().map(URI::toString).orElse(file.toString())
        + "#"
        + description.id();
  }

  public Map<String, String> json() {
    return Map.of("file", file.toString(), "id", description.id(), "address", address());
  }

  public String text() {
    String text = "Network description: %s%nNetwork address: %s".formatted(file, address());
    if (description.oracles().isEmpty()) {
      text += "\nTo let others join, give each member of \"committee\" an \"address\" and repeat.";
    }
    if (description.coordinator().isEmpty()) {
      text +=
          "\nIt names no \"coordinator\", so oracles that join from this file learn new addresses only from their copy.";
    }
    if (description.rpc().isEmpty()) {
      text += "\nIt names no RPC endpoint, so participants need --rpc. See \"publicRpc\".";
    }
    return text;
  }
}
