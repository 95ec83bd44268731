package network.assay.agent.execute;

import java.time.Instant;
import java.util.Optional;

/**
 * A provider's wish to empty its machine.
 *
 * @param rentalsEndAt empty if rentals may run to their own end
 */
public record Drain(Optional<Instant> rentalsEndAt) {
  public boolean isDue(long nowMs) {
    return rentalsEndAt.filter(end -> end.toEpochMilli() <= nowMs).isPresent();
  }

  /** What renters are told. */
  public String warning() {
    return rentalsEndAt
        .map(end -> "The provider ends this rental for maintenance at " + end + ".")
        .orElse("The provider plans maintenance, and takes no new rentals.");
  }
}
