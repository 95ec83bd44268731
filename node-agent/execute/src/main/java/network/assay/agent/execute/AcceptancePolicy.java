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

  /** Present while the provider drains the machine. */
  default Optional<Drain> drain() {
    return Optional.empty();
  }

  /** Returns how long an interruptible rental may still run, if it is being preempted. */
  default Optional<Duration> notice(long jobId) {
    return Optional.empty();
  }

  /** Whether this accepted rental has no room yet, on a machine with interruptible rentals. */
  default boolean mustWait(long jobId) {
    return false;
  }

  /** Returns a policy that declines no job. */
  static AcceptancePolicy takeAll() {
    return ticket -> Optional.empty();
  }
}
