package network.assay.coordinator.app.agents;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.NetworkDescription.Oracle;

/**
 * Who the oracles are, by the chain, and where they listen, by the network's description.
 *
 * @param pins of every committee that can still sign, by signing address
 */
public record OracleDirectory(
    DescribedOracles described, Supplier<Map<Address, Bytes32>> pins, Supplier<Committee> current) {

  /** The overrides, and then every other described oracle that has a pin. */
  List<OracleTarget> targets(List<OracleEntry> overrides) {
    List<OracleTarget> targets = new ArrayList<>(resolve(overrides));
    Set<Bytes32> overridden = targets.stream().map(OracleTarget::pin).collect(Collectors.toSet());
    for (Oracle oracle : described.oracles()) {
      Bytes32 pin = pins.get().get(oracle.key());
      if (pin != null && !overridden.contains(pin)) {
        targets.add(new OracleTarget(oracle.ingress().toString(), pin));
      }
    }
    return targets;
  }

  private List<OracleTarget> resolve(List<OracleEntry> overrides) {
    return overrides.stream().flatMap(entry -> entry.resolve(pins).stream()).distinct().toList();
  }

  /** The pins of the oracles that a rotation has replaced. They may stop at any time. */
  Set<Bytes32> retired() {
    Set<Bytes32> retired = new HashSet<>(pins.get().values());
    current.get().pins().forEach(retired::remove);
    return retired;
  }

  /** An override that answers may be a private route, so only a silent one counts as stale. */
  HealthReading health(List<OracleEntry> overrides, Set<Bytes32> answering) {
    Committee committee = current.get();
    List<String> problems = new ArrayList<>();
    for (OracleTarget override : resolve(overrides)) {
      int seat = committee.pins().indexOf(override.pin());
      if (seat >= 0 && !answering.contains(override.pin())) {
        described
            .staleOverride(
                "oracles", committee.keys().get(seat), override.target(), Oracle::ingress)
            .ifPresent(problems::add);
      }
    }
    // Health is public, and the cause names a path or a URL.
    if (described.problem().isPresent()) {
      problems.add(
          described
              .unacceptedMove()
              .orElse(
                  "The oracles' addresses cannot be updated from \"network\". The log has the cause."));
    }
    return problems.isEmpty()
        ? HealthReading.up(
            "%d described, %d configured".formatted(described.oracles().size(), overrides.size()))
        : HealthReading.degraded(String.join(" ", problems));
  }
}
