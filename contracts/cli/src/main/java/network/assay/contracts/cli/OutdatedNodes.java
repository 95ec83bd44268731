package network.assay.contracts.cli;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.network.SaleStatus;

/** Names the nodes with faults that an update closes, from a coordinator's untrusted status. */
final class OutdatedNodes {
  private static final String CHECK = "known fault (outdated nodes)";
  private static final String UPDATE =
      " Update the oracles first, then coordinators, agents and proxies.";
  private static final String UP_TO_030 =
      " release 0.3.0 or older, whose inference faults are in docs/reference/older-releases.md."
          + UPDATE;
  private static final String UP_TO_040 =
      " release 0.4.0 or older. See \"Known faults of release 0.4.0\" in docs/reference/older-releases.md."
          + UPDATE;

  private OutdatedNodes() {}

  static List<CheckResult> check(SaleStatus status, Committee committee) {
    return Stream.of(
            upTo030(status, committee),
            coordinator(status),
            oracles(status.oraclesUpTo040().orElse(List.of()), committee, UP_TO_040),
            agents(status))
        .flatMap(Optional::stream)
        .<CheckResult>map(finding -> new CheckResult.Noted(CHECK, finding))
        .toList();
  }

  private static Optional<String> upTo030(SaleStatus status, Committee committee) {
    return status.outdated().isEmpty()
        ? Optional.of("The coordinator runs" + UP_TO_030)
        : oracles(status.outdated().get(), committee, UP_TO_030);
  }

  private static Optional<String> coordinator(SaleStatus status) {
    if (!AssayVersion.isUpTo040(status.version().orElse(""))) {
      return Optional.empty();
    }
    return Optional.of(
        "The coordinator runs"
            + UP_TO_040
            + " Until then it cannot say which oracles and agents run that release.");
  }

  private static Optional<String> oracles(List<Bytes32> pins, Committee committee, String release) {
    List<Address> keys =
        committee.keys().stream()
            .filter(key -> pins.contains(committee.pins().get(committee.indexOf(key))))
            .toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of("The oracles " + keys + " run" + release);
  }

  private static Optional<String> agents(SaleStatus status) {
    List<Address> named =
        status.devicesUpTo040().orElse(List.of()).stream().limit(SaleStatus.DEVICES_MAX).toList();
    if (named.isEmpty()) {
      return Optional.empty();
    }
    int count = status.deviceCountUpTo040().orElse(0);
    String more = count > named.size() ? " and " + (count - named.size()) + " more" : "";
    return Optional.of("The agents of the devices " + named + more + " run" + UP_TO_040);
  }
}
