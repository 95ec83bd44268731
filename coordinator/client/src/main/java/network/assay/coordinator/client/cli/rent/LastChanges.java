package network.assay.coordinator.client.cli.rent;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;

/** Keeps a stop from losing a volume's last changes unnoticed. */
public record LastChanges(RentalClient client, Consumer<String> say) {
  /**
   * Warns before a stop whose last snapshot may fail, and asks at a terminal. A script's stop
   * always goes on, because a provider could otherwise keep its rental billed by reporting a large
   * volume.
   */
  public void confirmStop(RentalFile rental) {
    Optional<String> risk =
        rental.volume().isEmpty() ? Optional.empty() : client.snapshotRisk(rental);
    if (risk.isEmpty()) {
      return;
    }
    confirm(rental, "%s may lose its last changes. %s".formatted(rental.name(), risk.get()));
  }

  /** Prints a warning, and at a terminal asks whether the rental should stop all the same. */
  public void confirm(RentalFile rental, String warning) {
    say.accept("Warning: " + warning);
    if (Output.isTerminal() && !isConfirmed()) {
      throw new ConsumerException(
          "INTERRUPTED", rental.name() + " still runs, and is billed. Its files are still there.");
    }
  }

  private static boolean isConfirmed() {
    String answer = Objects.requireNonNull(System.console()).readLine("Stop it anyway? [y/N] ");
    return answer != null && answer.strip().matches("(?i)y(es)?");
  }

  /** Returns the exit code of a stop that has waited for the last snapshot. */
  public int report(RentalClient.Status status) {
    if (!status.hasLostChanges()) {
      return 0;
    }
    say.accept(
        "Billing has stopped, but the last changes of %s are lost. The volume %s has its snapshot before them."
            .formatted(status.name(), status.volume()));
    return 1;
  }
}
