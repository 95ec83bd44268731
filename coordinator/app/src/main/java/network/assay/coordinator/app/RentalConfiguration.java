package network.assay.coordinator.app;

import network.assay.coordinator.app.clusters.ClusterController;
import network.assay.coordinator.app.rentals.AgentRentalService;
import network.assay.coordinator.app.rentals.RentalBilling;
import network.assay.coordinator.app.rentals.RentalClusters;
import network.assay.coordinator.app.rentals.RentalController;
import network.assay.coordinator.app.rentals.RentalCover;
import network.assay.coordinator.app.rentals.RentalServices;
import network.assay.coordinator.app.rentals.Tunnels;
import network.assay.coordinator.app.rentals.VolumeController;
import network.assay.coordinator.app.rentals.VolumeOwnerController;
import network.assay.coordinator.app.rentals.VolumeReservations;
import network.assay.coordinator.app.rentals.VolumeSpace;
import network.assay.coordinator.app.rentals.Volumes;
import network.assay.coordinator.app.services.ServiceController;
import network.assay.coordinator.app.store.Database;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Rented machines and their volumes. */
@Configuration(proxyBeanMethods = false)
@Import({
  RentalBilling.class,
  RentalCover.class,
  VolumeSpace.class,
  VolumeReservations.class,
  VolumeOwnerController.class,
  Volumes.class,
  RentalServices.class,
  ServiceController.class,
  RentalClusters.class,
  ClusterController.class,
  AgentRentalService.class,
  RentalController.class,
  VolumeController.class
})
class RentalConfiguration {
  @Bean
  Tunnels tunnels(Database database) {
    return new Tunnels(database, Runtime.getRuntime().maxMemory());
  }
}
