package network.assay.agent.execute;

import java.time.Duration;
import java.util.Optional;

/** The provider's own rules for declining a job that has passed all other checks. */
@FunctionalInterface
public interface AcceptancePolicy {

  /**
   * Returns the reason to decline the job, or empty to accept it. For a declined job the agent
   * sends no transaction, and lets {@code acceptUntil} pass.
   */
  Optional<String> decline(Ticket ticket);

  /** Returns the provider's request to drain this machine of jobs, or empty if there is none. */
  default Optional<Drain> drain() {
    return Optional.empty();
  }

  /** Returns how long an interruptible rental may still run, if it is being preempted. */
  default Optional<Duration> notice(long jobId) {
    return Optional.empty();
  }

  /** Returns whether an accepted rental must wait for interruptible rentals to free resources. */
  default boolean mustWait(long jobId) {
    return false;
  }

  static AcceptancePolicy takeAll() {
    return ticket -> Optional.empty();
  }
}
