package network.assay.coordinator.app.rentals;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.wire.RentalOrders;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.services.HealthCheck;
import network.assay.coordinator.app.services.ServiceController;
import network.assay.coordinator.app.services.ServiceDirectory;
import network.assay.coordinator.app.services.ServiceRental;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.ServedRentals;

/**
 * Tells the directory of services which rentals are paid for. An agent reports to one replica of
 * the coordinator, and the others learn of it from the database. Without services it does nothing.
 */
public final class RentalServices {
  /** The topic of notifications about a new rental. */
  public static final String TOPIC = "service";

  private final Optional<ServiceDirectory> directory;
  private final Database database;
  private final ChangeNotifier notifier;

  public RentalServices(
      Optional<ServiceDirectory> directory, Database database, ChangeNotifier notifier) {
    this.directory = directory;
    this.database = database;
    this.notifier = notifier;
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
    Optional<ServiceRental> service = service(rental);
    if (directory.isEmpty() || service.isEmpty()) {
      return;
    }
    String newTicket = ServiceDirectory.newTicket();
    ServedRentals.Row row =
        database.transaction(tx -> ServedRentals.billed(tx, rental.jobId(), newTicket, ending));
    if (row.ticket().equals(newTicket)) {
      notifier.publish(TOPIC, List.of(""));
    }
    directory.get().serve(service.get(), row);
    orders.setServiceTicket(row.ticket()).setServicePort(directory.get().relayPort());
  }

  /** Takes over what all replicas have billed and retired. Call it every second. */
  public void follow() {
    ServiceDirectory services = directory.orElseThrow();
    for (ServedRentals.Row row : database.transaction(ServedRentals::current)) {
      if (row.retired()) {
        services.retire(row.jobId());
      } else {
        services
            .rental(row.jobId())
            .or(() -> load(row.jobId()))
            .ifPresent(rental -> services.serve(rental, row));
      }
    }
  }

  /** Empty if a reorganisation of the chain has undone the rental's start. */
  private Optional<ServiceRental> load(long jobId) {
    try {
      return service(database.transaction(tx -> Rental.load(tx, jobId)));
    } catch (RefusedException _) {
      return Optional.empty();
    }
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
    if (directory.isPresent() && rental.container().has(ContainerFeature.HTTP_SERVICE)) {
      database.run(tx -> ServedRentals.retire(tx, rental.jobId()));
      directory.get().retire(rental.jobId());
    }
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
