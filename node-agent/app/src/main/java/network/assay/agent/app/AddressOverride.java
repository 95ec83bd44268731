package network.assay.agent.app;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.app.link.Endpoint;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.preflight.Finding;

/**
 * An address in agent.json that differs from the network's description. That may be deliberate, as
 * for a private route.
 *
 * @param oracle empty for the coordinator
 */
record AddressOverride(Optional<Address> oracle, String configured, String described) {
  static List<AddressOverride> find(
      Optional<String> coordinator,
      Map<Address, Endpoint> oracles,
      NetworkDescription description) {
    List<AddressOverride> all = new ArrayList<>();
    if (coordinator.isPresent() && description.agentEndpoint().isPresent()) {
      all.add(
          new AddressOverride(
              Optional.empty(), coordinator.get(), description.agentEndpoint().get().address()));
    }
    for (NetworkDescription.Oracle oracle : description.oracles()) {
      Endpoint configured = oracles.get(oracle.key());
      if (configured != null) {
        all.add(
            new AddressOverride(
                Optional.of(oracle.key()), configured.toString(), oracle.ingress().toString()));
      }
    }
    return all.stream().filter(each -> !each.configured.equalsIgnoreCase(each.described)).toList();
  }

  /** Contacts only the description's server. */
  static List<Finding> check(AgentSettings settings, String network) {
    try {
      return find(
              settings.coordinator().address(),
              settings.oracleEndpoints(),
              NetworkAddress.parse(network).load())
          .stream()
          .map(each ->
              Finding.look("addresses", each.describe(), "remove it, unless it is a private route"))
          .toList();
    } catch (ConfigProblem e) {
      return List.of(
          Finding.look(
              "addresses",
              String.valueOf(e.getMessage()),
              "correct \"network\", or try again later"));
    }
  }

  String describe() {
    return "agent.json has %s in %s, but the network's description has %s"
        .formatted(
            configured,
            oracle.map(key -> "\"oracles\" for " + key).orElse("\"coordinator.address\""),
            described);
  }
}
