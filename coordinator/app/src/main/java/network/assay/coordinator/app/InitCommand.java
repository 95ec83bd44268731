package network.assay.coordinator.app;

import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.AgentEndpoint;
import network.assay.contracts.service.network.NetworkOption;
import network.assay.contracts.service.network.RpcOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code assay coordinator init}. */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = "Create the keys and a configuration. Existing files are never replaced.")
final class InitCommand implements Runnable {
  private static final int DEFAULT_PORT = 8480;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private NetworkOption network = new NetworkOption();

  @Option(
      names = "--folder",
      defaultValue = "assay-coordinator",
      description = "Folder for the configuration, keys and data. Default: ${DEFAULT-VALUE}.")
  private Path folder = Path.of("");

  @Option(
      names = "--address",
      paramLabel = "HOST[:PORT]",
      defaultValue = "127.0.0.1:" + DEFAULT_PORT,
      description =
          "This machine's public name. HTTP listens on PORT, on loopback only, and agents connect "
              + "to the next port. Default: ${DEFAULT-VALUE}.")
  private String address = "";

  @Option(
      names = "--url",
      description = "The URL of your TLS proxy for the HTTP port. Default: https://HOST.")
  private @Nullable URI url;

  @Mixin private RpcOption.WithoutVariable rpc = new RpcOption.WithoutVariable();

  @Option(
      names = "--relative",
      description =
          "Write relative paths, so that the folder can move. Start the coordinator inside it.")
  private boolean isRelative;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  private record Result(Address address, Bytes32 tlsPin, String config, String networkAddress) {}

  @Override
  public void run() {
    HostPort http = HostPort.parse(address, DEFAULT_PORT);
    String agents = http.next().toString();
    CheckedNetwork checked =
        CheckedNetwork.check(
            networkAddress().load(), rpc.given(), spec.commandLine().getErr()::println);
    Path home = folder.toAbsolutePath().normalize();
    Path data = home.resolve("data");
    Address key =
        KeyFiles.loadOrGenerate(data.resolve("coordinator.key"), Optional.empty()).address();
    Bytes32 pin = NodeCertificate.loadOrGenerate(data.resolve("coordinator-tls.pem")).pin();
    NetworkDescription served =
        checked
            .description()
            .withCoordinator(publicUrl(http))
            .withAgentEndpoint(new AgentEndpoint(agents, pin));
    Path file = folder.resolve("coordinator.json");
    if (networkAddress().location().startsWith(publicUrl(http).toString())) {
      spec.commandLine()
          .getErr()
          .println(
              "This coordinator would follow its own URL, and never learn an oracle's new address. "
                  + "Set \"network\" in coordinator.json to the team's description.");
    }
    checked.write(
        file, config(checked, home, http), data.resolve(NetworkDescription.FILE_NAME), served);
    print(new Result(key, pin, file.toString(), publicUrl(http) + "#" + served.id()), served);
  }

  private NetworkAddress networkAddress() {
    return network
        .address()
        .orElseThrow(() -> new ParameterException(spec.commandLine(), NetworkOption.MISSING));
  }

  private URI publicUrl(HostPort http) {
    return url != null
        ? url
        : URI.create(http.isLoopback() ? "http://" + http : "https://" + http.host());
  }

  /** A coordinator resolves relative paths against its working directory. */
  private String written(Path home, Path file) {
    return (isRelative ? home.relativize(file) : file).toString();
  }

  private String config(CheckedNetwork checked, Path home, HostPort http) {
    Map<String, Object> config = new LinkedHashMap<>();
    config.put("rpcUrls", checked.rpc());
    config.put("deploymentFile", written(home, home.resolve(CheckedNetwork.ADDRESS_BOOK)));
    config.put("dataFolder", written(home, home.resolve("data")));
    config.put("httpHost", http.isLoopback() ? http.host() : "127.0.0.1");
    config.put("httpPort", http.port());
    config.put("grpcHost", http.bindHost());
    config.put("grpcPort", http.next().port());
    String followed = followed(checked.description());
    config.put("network", networkAddress().isUrl() ? followed : written(home, Path.of(followed)));
    config.put("receiptRetentionS", Duration.ofDays(30).toSeconds());
    config.put("faucetPerHour", 100);
    config.put(
        "gasAllowance", new TreeMap<>(Map.of("newWalletsPercent", 15, "pricePerMillion", 20_000)));
    config.put("apiKeys", Map.of("balanceMax", 100_000_000));
    // One wallet has room for several volumes of the default size, beside its inputs.
    config.put(
        "objects", new TreeMap<>(Map.of("bytesMax", 1L << 40, "consumerBytesMax", 256L << 30)));
    // HTTP is reached only through a proxy on this machine or, in a cluster, at a private address.
    config.put(
        "limits",
        new TreeMap<>(
            Map.of(
                "perMinute",
                6_000,
                "trustedProxies",
                List.of("127.0.0.1", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"))));
    return "// docs/reference/configuration.md lists every setting.\n" + Json.writePretty(config);
  }

  private String followed(NetworkDescription description) {
    return networkAddress().absolute(description);
  }

  private void print(Result result, NetworkDescription served) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.write(result));
    } else {
      out.println("network  " + served.summary());
      out.println("follows  " + followed(served) + " (for the oracles' addresses)");
      out.println("address  " + result.address() + " (pays gas)");
      out.println("join at  " + result.networkAddress());
      out.println(
          "Send ETH to the address, then run: assay coordinator up --config " + result.config());
    }
    out.flush();
  }
}
