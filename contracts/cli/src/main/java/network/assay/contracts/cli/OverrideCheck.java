package network.assay.contracts.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.config.ConfigLoader;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import tools.jackson.databind.JsonNode;

/**
 * Compares the addresses in a role's configuration file with the network's description. A
 * difference is only noted, because it can be a private route.
 */
record OverrideCheck(JsonNode config, NetworkDescription described) {
  private static final String CHECK = "address overrides";

  static List<CheckResult> run(Path file, NetworkDescription described) {
    if (!Files.exists(file)) {
      throw new ConfigProblem("The configuration " + file + " does not exist.");
    }
    var check = new OverrideCheck(ConfigLoader.read(file), described);
    List<CheckResult> stale = new ArrayList<>(check.oracles("oracles", Oracle::ingress));
    stale.addAll(check.oracles("peers", Oracle::peer));
    stale.addAll(check.oracles("disputes.oracles", Oracle::ingress));
    stale.addAll(check.oracles("telemetry.peers", oracle -> oracle.telemetry().getAuthority()));
    check.coordinator().ifPresent(stale::add);
    check.followedNetwork().ifPresent(stale::add);
    return stale.isEmpty()
        ? List.of(new CheckResult.Accepted(CHECK, "none differs from the network's description"))
        : stale;
  }

  private List<CheckResult> oracles(String setting, Function<Oracle, ?> port) {
    List<CheckResult> stale = new ArrayList<>();
    for (JsonNode entry : config.at("/" + setting.replace('.', '/'))) {
      // A coordinator's entry can have a target and a pin instead of a key.
      String key = entry.path("oracle").asString("");
      List<String> published =
          described.oracles().stream()
              .filter(oracle -> key.isEmpty() || oracle.key().hex().equalsIgnoreCase(key))
              .map(oracle -> port.apply(oracle).toString())
              .toList();
      compare(setting, entry.path(entry.has("target") ? "target" : "address"), published)
          .ifPresent(stale::add);
    }
    return stale;
  }

  private Optional<CheckResult> followedNetwork() {
    String followed = config.path("network").asString("");
    boolean isCurrent =
        !followed.isEmpty()
            && NetworkAddress.parse(followed).id().stream().allMatch(described.id()::equals);
    return isCurrent
        ? Optional.empty()
        : Optional.of(
            new CheckResult.Noted(
                "network setting",
                "the node learns no new addresses until \"network\" names the network "
                    + described.id()));
  }

  private Optional<CheckResult> coordinator() {
    return described
        .agentEndpoint()
        .flatMap(published ->
            compare(
                "coordinator", config.at("/coordinator/address"), List.of(published.address())));
  }

  private static Optional<CheckResult> compare(
      String setting, JsonNode entry, List<String> published) {
    String address = entry.asString("");
    if (address.isEmpty()
        || published.isEmpty()
        || published.stream().anyMatch(address::equalsIgnoreCase)) {
      return Optional.empty();
    }
    return Optional.of(
        new CheckResult.Noted(
            CHECK,
            ("\"%s\" has %s, but the network's description has %s. Unless that is a private route,"
                    + " remove the entry, make sure that \"network\" is set, and restart the node")
                .formatted(setting, address, String.join(", ", published))));
  }
}
