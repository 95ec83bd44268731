package network.assay.coordinator.client.cli.rent;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.rental.internal.RemoteRental;
import network.assay.coordinator.client.wallet.internal.PurchaseLine;
import tools.jackson.databind.node.ObjectNode;

/**
 * Shows a rental, service or cluster whose files are not in the orders folder.
 *
 * @param machines newest first
 * @param folder the orders folder that has its files, if this user has one
 */
public record RemoteReport(List<RemoteRental> machines, Optional<Path> folder) {
  public ObjectNode fields() {
    RemoteRental newest = machines.getFirst();
    ObjectNode fields = CoordinatorApi.JSON.createObjectNode().put("name", newest.group());
    fields.put("state", state()).put("spent", spent().toString());
    for (RemoteRental machine : machines) {
      switch (newest.kind()) {
        case JOB, RENTAL -> describe(machine, fields);
        case SERVICE -> describe(machine, fields.withArrayProperty("machines").addObject());
        case CLUSTER -> {
          String node = ClusterTerms.name(ClusterTerms.of(machine.container().env()).rank());
          describe(
              machine,
              fields.withArrayProperty("nodes").addObject().put("name", node).putObject("rental"));
        }
      }
    }
    folder.ifPresent(path -> fields.put("folder", path.toString()));
    return fields.put("remote", true).put("verified", false);
  }

  private static void describe(RemoteRental machine, ObjectNode fields) {
    fields
        .put("name", machine.name())
        .put("orderHash", machine.orderHash().hex())
        .put("jobId", machine.jobId())
        .put("state", machine.state().name())
        .put("pricePerHour", machine.pricePerHour().toString())
        .put("spent", machine.spent().toString())
        .put("billing", machine.isBilling())
        .put("runs", machine.label().runs());
  }

  public String text() {
    RemoteRental newest = machines.getFirst();
    List<String> lines = new ArrayList<>();
    if (newest.kind() != PurchaseLabel.Kind.RENTAL) {
      lines.add(newest.group() + "  " + state());
    }
    for (RemoteRental machine : machines) {
      lines.add(
          PurchaseLine.hourly(
                  machine.name(),
                  machine.state().name(),
                  machine.pricePerHour(),
                  machine.spent(),
                  machine.label().runs())
              .text());
    }
    lines.add(location());
    return String.join("\n  ", lines);
  }

  public String location() {
    return folder
        .map(path -> "Its files are in " + path + ".")
        .orElse("Its files were not found on this machine.");
  }

  private String state() {
    return machines.stream().anyMatch(RemoteRental::isBilling) ? "RUNNING" : "ENDED";
  }

  private BigInteger spent() {
    return machines.stream().map(RemoteRental::spent).reduce(BigInteger.ZERO, BigInteger::add);
  }
}
