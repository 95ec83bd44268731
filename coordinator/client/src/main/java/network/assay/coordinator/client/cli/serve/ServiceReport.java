package network.assay.coordinator.client.cli.serve;

import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.service.internal.ServiceStatus;
import tools.jackson.databind.node.ObjectNode;

/**
 * How the commands show a service.
 *
 * @param token empty if it has none, or if it is not shown
 */
record ServiceReport(ServiceStatus status, String token) {
  ObjectNode toJson() {
    ObjectNode fields = CoordinatorApi.JSON.valueToTree(status);
    fields.put("verified", false);
    if (!token.isEmpty()) {
      fields.put("token", token).put("loginUrl", loginUrl());
    }
    return fields;
  }

  String toText() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s  %s  %s  spent %s of %s%s"
            .formatted(
                status.name(),
                isDown() ? "DOWN" : status.state(),
                status.isPublic() ? "public" : "private",
                dollars(status.spent()),
                dollars(status.budget()),
                status.volume().isEmpty() ? "" : "  volume " + status.volume()));
    if (status.state() != ServiceStatus.State.ENDED) {
      lines.addAll(access());
    }
    status.machines().stream()
        .filter(machine -> machine.state() != RentalState.ENDED)
        .forEach(machine -> lines.addAll(machine(machine)));
    if (status.state() == ServiceStatus.State.UPDATING) {
      lines.add("  An update is not finished. The old machines admit visitors as they did before.");
    }
    if (!status.problem().isEmpty()) {
      lines.add("  " + status.problem());
    }
    if (!status.watched() && status.state() != ServiceStatus.State.ENDED) {
      lines.add(
          "  Warning: nothing extends or replaces its machines until you run: assay serve "
              + status.name());
    }
    return String.join("\n", lines);
  }

  /** The JSON output keeps the released state for this. */
  private boolean isDown() {
    return status.state() == ServiceStatus.State.DEGRADED
        && status.machines().stream().noneMatch(ServiceStatus.Machine::healthy);
  }

  private List<String> access() {
    List<String> lines = new ArrayList<>(List.of("  " + status.address()));
    status
        .domains()
        .forEach(
            domain -> lines.add("  " + status.address().replaceFirst("//[^:]+", "//" + domain)));
    if (!token.isEmpty()) {
      lines.add("  curl -H 'Authorization: Bearer %s' %s".formatted(token, status.address()));
      lines.add("  In a browser: " + loginUrl());
    }
    return lines;
  }

  private String loginUrl() {
    return status.address() + ServiceTerms.LOGIN_PATH + "?token=" + token;
  }

  private static List<String> machine(ServiceStatus.Machine machine) {
    boolean runs = machine.endsAtS() > 0 && !machine.state().isStopped();
    List<String> lines = new ArrayList<>();
    lines.add(
        "  %s  %-11s  %s/h%s  provider %s"
            .formatted(
                machine.name(),
                machine.healthy() ? "HEALTHY" : machine.state(),
                dollars(machine.pricePerHour()),
                runs ? "  paid until " + Instant.ofEpochSecond(machine.endsAtS()) : "",
                machine.provider()));
    if (!machine.healthy() && !machine.note().isEmpty()) {
      lines.add("    " + machine.note());
    }
    machine.warnings().forEach(warning -> lines.add("    Warning: " + warning));
    return lines;
  }

  private static String dollars(String units) {
    return Units.dollars(new BigInteger(units));
  }

  @Override
  public String toString() {
    return status.name();
  }
}
