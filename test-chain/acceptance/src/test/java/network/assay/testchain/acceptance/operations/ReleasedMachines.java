package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.app.CoordinatorConfig;
import network.assay.coordinator.client.rental.internal.MachineTemplate;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.StateFolder;
import network.assay.coordinator.client.service.internal.Definition;
import network.assay.coordinator.client.service.internal.Revision;
import network.assay.coordinator.client.service.internal.ServiceFolder;
import network.assay.testchain.devnet.DevnetServices;
import tools.jackson.databind.JsonNode;

/** Checks a release's stopped service and cluster. It needs neither Caddy nor Nebula. */
record ReleasedMachines(ReleasedData data) {
  void theServiceKeepsItsAddressTokenAndBudget() throws IOException {
    JsonNode listed = data.json("services.json").requiredAt("/services/0");
    ServiceFolder service = ServiceFolder.all(data.layout.orders()).getFirst();
    Definition definition = service.definition();
    Revision revision = service.target();
    String domain = coordinatorConfig().services().orElseThrow().domain();

    assertThat(URI.create(listed.required("address").asString()))
        .hasHost(ServiceTerms.label(definition.wallet(), service.name()) + "." + domain);
    assertThat(revision.token()).isEqualTo(listed.required("token").asString());
    assertThat(definition.budget()).isEqualTo(listed.required("budget").asString());
    // The ledger still counts all that was signed: 15 minutes at $3.60 an hour.
    assertThat(service.ledger().committed()).isEqualTo(900_000);
    assertThat(service.ledger().hasEnded(definition)).isTrue();
    assertThat(service.rentals().all())
        .map(RentalFile::name)
        .containsExactly(listed.requiredAt("/machines/0/name").asString());

    assertItDecodesWhole(
        "orders/services/web/revision-" + revision.id() + "/revision.json", Revision.class);
    assertItDecodesWhole("orders/services/web/service.json", Definition.class);
  }

  /** {@link ReleasedRental#itIsListedAsBefore} compares this listing with the current one. */
  void theClusterKeepsItsNodesAndItsOrder() throws IOException {
    JsonNode listed = data.json("rentals.json").requiredAt("/clusters/0");
    assertThat(listed.required("nodes")).hasSize(2);
    assertThat(listed.required("spent").asLong()).isPositive();
    assertThat(coordinatorConfig().clusters()).isPresent();
    assertItDecodesWhole("cluster-order.json", MachineTemplate.class);
  }

  /** Call it after the checks above, and before the coordinator starts. */
  void turnHostingOff() {
    DevnetServices.edit(
        data.layout.coordinatorConfig(), config -> config.remove(List.of("services", "clusters")));
  }

  private void assertItDecodesWhole(String file, Class<?> type) throws IOException {
    StateFolder folder = new StateFolder(data.layout.folder());
    StateFolder copies = new StateFolder(data.file("copies"));
    copies.write("again.json", folder.read(file, type));
    assertThat(Answers.differences(file, data.json(file), data.json("copies/again.json")))
        .isEmpty();
  }

  private CoordinatorConfig coordinatorConfig() throws IOException {
    return CoordinatorConfig.read(data.layout.coordinatorConfig(), Map.of());
  }
}
