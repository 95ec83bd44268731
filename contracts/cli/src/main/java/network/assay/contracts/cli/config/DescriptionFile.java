package network.assay.contracts.cli.config;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.Units;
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
    return save(network, deployment, book, publicRpc(network));
  }

  /** Keeps the published endpoints, because the network's id depends on them. */
  public static DescriptionFile update(NetworkFile network, Deployment deployment, Path book) {
    List<URI> rpc =
        earlier(deployment, book).map(NetworkDescription::rpc).orElse(publicRpc(network));
    return save(network, deployment, book, rpc);
  }

  private static DescriptionFile save(
      NetworkFile network, Deployment deployment, Path book, List<URI> rpc) {
    Map<Address, Oracle> oracles = new LinkedHashMap<>();
    earlier(deployment, book).stream()
        .flatMap(earlier -> earlier.oracles().stream())
        .forEach(oracle -> oracles.put(oracle.key(), oracle));
    oracles(network).forEach(oracle -> oracles.put(oracle.key(), oracle));
    NetworkDescription description =
        NetworkDescription.of(
            deployment, rpc, List.copyOf(oracles.values()), network.coordinator());
    DurableFile.write(beside(book), description.toJson());
    return new DescriptionFile(beside(book), description);
  }

  private static Optional<NetworkDescription> earlier(Deployment deployment, Path book) {
    return Optional.of(beside(book))
        .filter(Files::exists)
        .map(file -> new NetworkAddress(file.toString(), Optional.empty()).load())
        .filter(earlier -> earlier.deployment().committee().equals(deployment.committee()));
  }

  public static Path beside(Path book) {
    String name = String.valueOf(book.getFileName()).replaceFirst("\\.json$", "");
    return book.resolveSibling(name + "-network.json");
  }

  public static List<Oracle> oracles(NetworkFile network) {
    Stream<Oracle> committee =
        network.committee().stream()
            .flatMap(member -> member.address().map(at -> new Oracle(member.key(), at)).stream());
    Stream<Oracle> panel =
        network.panel().orElse(List.of()).stream()
            .map(member -> member.split("@", 2))
            .filter(parts -> parts.length == 2)
            .map(parts -> new Oracle(Units.address(parts[0]), parts[1]));
    return Stream.concat(committee, panel).toList();
  }

  public static List<URI> publicRpc(NetworkFile network) {
    return network.publicRpc().orElseGet(() -> withoutApiKeys(network.rpc()));
  }

  /** Hosted endpoints carry their API key in the path, the query or the user name. */
  public static List<URI> withoutApiKeys(List<URI> urls) {
    return urls.stream().filter(url -> url.toString().matches("[a-z]+://[^/?#@]+/?")).toList();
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
