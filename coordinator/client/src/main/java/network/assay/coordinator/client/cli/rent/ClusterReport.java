package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.support.ShellWords;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cluster.internal.ClusterControl;
import network.assay.coordinator.client.cluster.internal.ClusterFolder;
import network.assay.coordinator.client.cluster.internal.ClusterLedger;
import network.assay.coordinator.client.cluster.internal.ClusterPlan;
import network.assay.coordinator.client.cluster.internal.Member;
import network.assay.coordinator.client.cluster.internal.NodeScripts;
import tools.jackson.databind.node.ObjectNode;

/** A cluster's state as text and as JSON. */
record ClusterReport(ClusterFolder folder, ClusterControl.Status status, boolean isKept) {
  ObjectNode fields() throws IOException {
    ObjectNode fields = CoordinatorApi.JSON.valueToTree(status);
    fields.put("watched", isKept).put("verified", false);
    fields.put("sshConfig", folder.sshConfig().toString());
    fields.put("receipts", String.valueOf(folder.rentals().sshConfig().getParent()));
    return isRay() ? fields.put("rayTokenFile", folder.rayTokenFile().toString()) : fields;
  }

  private boolean isRay() throws IOException {
    return folder.plan().program() == ClusterPlan.Program.RAY;
  }

  /** The cluster, and below it each node. */
  String lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s  %-11s  %s/h  spent %s of %s%s"
            .formatted(
                status.name(),
                status.state(),
                dollars(status.pricePerHour()),
                dollars(status.spent()),
                dollars(status.budget()),
                status.endsAtS() > 0 ? "  until " + Instant.ofEpochSecond(status.endsAtS()) : ""));
    for (ClusterControl.Node node : status.nodes()) {
      lines.add(
          "  %-6s  %s"
              .formatted(node.name(), node.rental().map(RentalCommands::line).orElse("ENDED")));
      if (node.phase() == Member.Phase.FAILED) {
        node.rental()
            .ifPresent(rental ->
                lines.add(
                    "  Warning: Its command failed. See: assay job logs " + rental.orderHash()));
      }
    }
    if (spentEarlier().signum() > 0) {
      lines.add("  Earlier nodes spent " + Amounts.dollars(spentEarlier()) + ".");
    }
    if (status.state().isOver()) {
      lines.add("  " + status.note());
    } else if (!isKept) {
      lines.add(
          "  No command replaces its lost workers, or stops them when node0 ends. Run: assay rent resume "
              + status.name());
    }
    return String.join("\n", lines);
  }

  /** The part of the total that no listed node accounts for. */
  private BigInteger spentEarlier() {
    return status.nodes().stream()
        .flatMap(node -> node.rental().stream())
        .map(rental -> new BigInteger(rental.spent()))
        .reduce(new BigInteger(status.spent()), BigInteger::subtract);
  }

  /** The same with what to do next. */
  String text() throws IOException {
    if (status.state() != ClusterLedger.Stage.RUNNING) {
      return lines();
    }
    String config = ShellWords.quote(folder.sshConfig());
    return """
    %2$s
      ssh -F %1$s node0
      scp -F %1$s FILE node0:/workspace/
    In a node, ssh reaches the others by name, and torchrun needs no options.%3$s
    It costs money until you run: assay rent stop %4$s\
    """
        .formatted(config, lines(), isRay() ? ray(config) : "", status.name());
  }

  private String ray(String config) {
    return """

    Ray is running. Forward its dashboard, and then open http://localhost:%2$d or submit a job:
      ssh -F %1$s -N -L %2$d:localhost:%2$d node0 &
      export RAY_AUTH_MODE=token RAY_AUTH_TOKEN="$(cat %3$s)"
      ray job submit --address http://localhost:%2$d --working-dir . -- python3 SCRIPT\
    """
        .formatted(config, NodeScripts.RAY_DASHBOARD_PORT, ShellWords.quote(folder.rayTokenFile()));
  }

  private static String dollars(String amount) {
    return Amounts.dollars(new BigInteger(amount));
  }
}
