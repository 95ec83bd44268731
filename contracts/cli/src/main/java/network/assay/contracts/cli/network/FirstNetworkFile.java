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
import network.assay.contracts.client.rpc.RawHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.HostPort;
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

  /** Creates the nodes' keys, which the file names. */
  String text(TeamFolder folder, RpcEndpoints chain) {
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

  /** Sets aside a file that has other options, unless a transaction may have been sent for it. */
  void reconcile(TeamFolder folder) throws IOException {
    Path file = folder.networkFile();
    Optional<String> option = differingOption(NetworkFile.read(file));
    if (option.isEmpty()) {
      return;
    }
    if (Files.exists(folder.startMarker()) || Files.exists(folder.book())) {
      throw new ConfigProblem(
          "%s was set up with another %s. Repeat the first command, or choose a new --folder. To change only --rpc, edit \"rpc\" in that file too."
              .formatted(file, option.get()));
    }
    AtomicWriter.STATE.publish(file, file.resolveSibling(file.getFileName() + ".old"));
  }

  private Optional<String> differingOption(NetworkFile earlier) {
    Map<String, Boolean> isSame = new LinkedHashMap<>();
    isSame.put("--address", earlier.coordinator().equals(Optional.of(coordinatorUrl())));
    isSame.put("--rpc", earlier.rpc().equals(rpc));
    isSame.put("--public-rpc", earlier.publicRpc().orElse(List.of()).equals(publicRpc));
    isSame.put("--model", earlier.models().orElse(List.of()).contains(model));
    isSame.put("--free-dollars", earlier.minter().isEmpty() == hasFreeDollars);
    return isSame.entrySet().stream()
        .filter(each -> !each.getValue())
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
