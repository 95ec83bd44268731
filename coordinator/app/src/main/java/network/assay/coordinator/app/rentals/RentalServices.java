package network.assay.coordinator.app.rentals;

import java.util.Optional;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.wire.RentalOrders;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.services.HealthCheck;
import network.assay.coordinator.app.services.ServiceController;
import network.assay.coordinator.app.services.ServiceDirectory;
import network.assay.coordinator.app.services.ServiceRental;

/** Tells the directory of services which rentals are paid for. It is absent without services. */
public final class RentalServices {
  private final Optional<ServiceDirectory> directory;

  public RentalServices(Optional<ServiceDirectory> directory) {
    this.directory = directory;
  }

  /**
   * Why the rental of a service must end. Its consumer would pay for a machine that nobody reaches.
   */
  Optional<String> refusal(Rental rental) {
    return service(rental)
        .flatMap(service ->
            directory.isPresent()
                ? directory.get().refusal(service)
                : Optional.of(ServiceController.NO_SERVICES));
  }

  /** Serves a rental whose report is billed, and tells its agent where to attach. */
  void billed(Rental rental, boolean ending, RentalOrders.Builder orders) {
    directory.ifPresent(services ->
        service(rental)
            .flatMap(service -> services.billed(service, ending))
            .ifPresent(
                ticket -> orders.setServiceTicket(ticket).setServicePort(services.relayPort())));
  }

  HealthCheck tryHealthPath(Rental rental, String path) throws InterruptedException {
    Optional<HealthCheck> result =
        directory.isPresent()
            ? directory.get().tryHealthPath(rental.jobId(), path)
            : Optional.empty();
    return result.orElseThrow(
        () -> RefusedException.conflict("NOT_RUNNING", "The rental is not served."));
  }

  void retire(Rental rental) {
    directory.ifPresent(services -> services.retire(rental.jobId()));
  }

  private static Optional<ServiceRental> service(Rental rental) {
    return Optional.of(rental.container())
        .filter(container -> container.has(ContainerFeature.HTTP_SERVICE))
        .map(container ->
            new ServiceRental(
                rental.jobId(),
                rental.attempt().orderHash(),
                rental.job().order().consumer(),
                ServiceTerms.of(container.env())));
  }
}
