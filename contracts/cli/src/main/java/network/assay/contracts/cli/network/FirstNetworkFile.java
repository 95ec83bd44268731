package network.assay.contracts.cli.network;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.config.PresetTemplate;
import network.assay.contracts.client.chains.ChainPreset;
import network.assay.contracts.client.chains.internal.DrawDelay;
import network.assay.contracts.client.rpc.RawHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.support.AtomicWriter;

/**
 * The network file of a new team: the chain's preset or the testnet template, filled in.
 *
 * @param coordinator its host is also that of all nodes
 * @param signer the value of the key {@code signer}
 */
record FirstNetworkFile(
    List<URI> rpc,
    List<URI> publicRpc,
    HostPort coordinator,
    String model,
    Map<String, String> signer,
    boolean hasFreeDollars) {
  private static final String SHORT_TIMELOCK =
      "\"timelockDelayS\": 3600, // delay of proposals; the first hand-over raises it to a week";

  /** The hash of the file as it was written, which shows whether the team has edited it. */
  private static final String HASH_FILE = ".assay/network-hash";

  FirstNetworkFile {
    // The published endpoints are part of the network's id, so a later correction changes it.
    List<URI> published = publicRpc.isEmpty() ? DescriptionFile.withoutApiKeys(rpc) : publicRpc;
    boolean isUsable =
        published.stream()
            .anyMatch(url ->
                coordinator.isLoopback()
                    || !new HostPort(String.valueOf(url.getHost()), 1).isLoopback());
    if (!isUsable) {
      throw new ConfigProblem(
          publicRpc.isEmpty()
              ? "Your users need an endpoint that they can reach, and a URL with a path may hold your API key. Name one to publish with --public-rpc."
              : "--public-rpc is on loopback, where your users cannot reach it.");
    }
  }

  URI coordinatorUrl() {
    return URI.create(
        coordinator.isLoopback() ? "http://" + coordinator : "https://" + coordinator.host());
  }

  /** Whether the file may be replaced: it has no edit, and nothing was sent for it. */
  static boolean isReplaceable(TeamFolder folder) throws IOException {
    Path hash = folder.root().resolve(HASH_FILE);
    return !Files.exists(folder.networkFile())
        || (!folder.hasStarted()
            && Files.exists(hash)
            && Files.readString(hash)
                .equals(Keccak.hashUtf8(Files.readString(folder.networkFile())).hex()));
  }

  /** Also creates the nodes' keys, which the file names. */
  void write(TeamFolder folder, RpcEndpoints chain) throws IOException {
    String text = text(folder, chain);
    AtomicWriter.DURABLE.write(folder.root().resolve(HASH_FILE), Keccak.hashUtf8(text).hex());
    AtomicWriter.PRIVATE.write(folder.networkFile(), text);
  }

  private String text(TeamFolder folder, RpcEndpoints chain) {
    Map<String, String> edits = new LinkedHashMap<>();
    edits.put("\"chainId\": \\d+", "\"chainId\": " + chain.chainId());
    edits.put("\"rpc\": .*", setting("rpc", rpc));
    edits.put("// \"coordinator\": .*", setting("coordinator", coordinatorUrl()));
    edits.put("\"signer\": .*", setting("signer", new TreeMap<>(signer)));
    // The team needs thousands of dollars for its stakes, which no issuer's faucet gives.
    edits.put(
        "(?m)^  (?:// )?\"token\": .*|// Circle issues no USDC.*",
        "  // \"token\": {\"address\": \"0x…\", \"name\": \"USDC\", \"version\": \"2\"},");
    edits.put("(?s)\"committee\": \\[.*?\\],", members("committee", folder, false));
    edits.put("\"panel\": .*", members("panel", folder, true));
    edits.put("\"models\": .*", setting("models", List.of(model)));
    edits.put("\"timelockDelayS\": .*", SHORT_TIMELOCK);
    DrawDelay.onOpStack(chain)
        .ifPresent(blocks -> edits.put("\"delayBlocks\": \\d+", "\"delayBlocks\": " + blocks));
    if (!publicRpc.isEmpty()) {
      edits.put("// \"publicRpc\": .*", setting("publicRpc", publicRpc));
    }
    if (!hasFreeDollars) {
      edits.put("// \"minter\": .*", setting("minter", "deployer"));
    }
    if (!hasRandao(chain)) {
      edits.put("\"randao\": \\w+", "\"randao\": false");
    }
    String text =
        ChainPreset.of(chain.chainId())
            .map(PresetTemplate::of)
            .orElseGet(() -> NetworkFile.template(NetworkFile.Template.TESTNET));
    for (Map.Entry<String, String> edit : edits.entrySet()) {
      text = PresetTemplate.replace(text, edit.getKey(), edit.getValue());
    }
    return text;
  }

  private static boolean hasRandao(RpcEndpoints chain) {
    return chain.read("the head", GasLimits::read).rules() != GasLimits.Rules.ARBITRUM
        && chain.read("the latest header", RawHeader::randaoProblem).isEmpty();
  }

  private static String setting(String key, Object value) {
    return "\"%s\": %s,".formatted(key, Json.write(value));
  }

  private String members(String key, TeamFolder folder, boolean isPanel) {
    return Seat.all().stream()
        .filter(seat -> seat.isPanel() == isPanel)
        .map(seat -> seat.line(folder.node(seat, coordinator.host())))
        .collect(Collectors.joining("\n", "\"" + key + "\": [\n", "\n  ],"));
  }

  /** Neither an option nor an edit may silently win over the other. */
  void requireSameOptions(TeamFolder folder) {
    Path file = folder.networkFile();
    Optional<String> option = differingOption(folder);
    if (option.isPresent()) {
      String problem =
          folder.hasStarted()
              ? "%s was set up with another %s. Repeat the first command, or choose a new --folder. To change the endpoints, run assay network rpc URL."
              : "%s has edits, and differs from %s. Make the two agree, or delete the file to start again.";
      throw new ConfigProblem(problem.formatted(file, option.get()));
    }
  }

  private Optional<String> differingOption(TeamFolder folder) {
    NetworkFile earlier = NetworkFile.read(folder.networkFile());
    List<URI> published =
        Files.exists(folder.description())
            ? NetworkAddress.parse(folder.description().toString()).load().rpc()
            : DescriptionFile.publicRpc(earlier);
    Map<String, Boolean> isSame = new LinkedHashMap<>();
    isSame.put("--address", earlier.coordinator().equals(Optional.of(coordinatorUrl())));
    isSame.put("--rpc", earlier.rpc().equals(rpc));
    isSame.put("--public-rpc", publicRpc.isEmpty() || published.equals(publicRpc));
    isSame.put("--model", earlier.models().orElse(List.of()).contains(model));
    isSame.put("--free-dollars", earlier.minter().isEmpty() == hasFreeDollars);
    return isSame.entrySet().stream()
        .filter(each -> !each.getValue())
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
