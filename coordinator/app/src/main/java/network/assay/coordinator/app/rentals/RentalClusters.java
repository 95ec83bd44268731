package network.assay.coordinator.app.rentals;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.wire.RentalOrders;
import network.assay.coordinator.app.clusters.ClusterController;
import network.assay.coordinator.app.clusters.Relays;

/** Tells the relays which nodes are paid for. They are absent without clusters. */
public final class RentalClusters {
  private final Optional<Relays> relays;

  public RentalClusters(Optional<Relays> relays) {
    this.relays = relays;
  }

  /**
   * Why a node must not start. Its consumer would pay for a machine that reaches no other. One that
   * has run goes on, because it may hold work.
   */
  Optional<String> refusal(Rental rental) {
    return terms(rental)
        .filter(_ -> rental.row().hostKey().isEmpty())
        .flatMap(terms ->
            relays.isPresent()
                ? relays.get().lackOfRoom(rental.job().order().consumer(), terms.authority())
                : Optional.of(ClusterController.NO_CLUSTERS));
  }

  /** Tells the agent of a node whose report is billed where its relay is. */
  void billed(Rental rental, RentalOrders.Builder orders) {
    Address wallet = rental.job().order().consumer();
    terms(rental)
        .flatMap(terms -> relays.flatMap(all -> all.billed(wallet, rental.jobId(), terms)))
        .ifPresent(route ->
            orders
                .getClusterRelayBuilder()
                .setEndpoint(route.endpoint())
                .setGeneration(route.generation())
                .addAllRevoked(route.revoked()));
  }

  void retire(Rental rental) {
    if (rental.container().has(ContainerFeature.CLUSTER)) {
      relays.ifPresent(all -> all.retire(rental.jobId()));
    }
  }

  private static Optional<ClusterTerms> terms(Rental rental) {
    return Optional.of(rental.container())
        .filter(container -> container.has(ContainerFeature.CLUSTER))
        .map(container -> ClusterTerms.of(container.env()));
  }
}
