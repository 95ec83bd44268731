package network.assay.coordinator.app.services;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Moves the services of a stopping coordinator to its other replicas, and lets their running
 * requests finish. Run it before the periodic tasks stop, because the other replicas forward
 * connections only to a coordinator that announces itself.
 */
public record ServiceHandOver(CaddyProcess caddy, ServiceDirectory directory, RelayServer relay) {
  /** For each of the two waits. Any visitor can keep a request open, so this is short. */
  private static final Duration REQUESTS_TIMEOUT = Duration.ofMinutes(2);

  /** Time for the agents to open the connections that other replicas have just asked for. */
  private static final Duration LAST_OPENS = Duration.ofMillis(500);

  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * Returns when no request is left, or its time is over.
   *
   * @param mayWait false ends the waits early
   */
  public void run(BooleanSupplier mayWait) throws InterruptedException {
    caddy.stop();
    await(caddy::hasEnded, mayWait);
    // Requests that entered at another replica still pass through here.
    directory.leavePeers();
    Thread.sleep(LAST_OPENS);
    relay.stopListening();
    directory.dismissAgents();
    await(relay::hasEnded, mayWait);
  }

  private static void await(BooleanSupplier done, BooleanSupplier mayWait)
      throws InterruptedException {
    long endNs = System.nanoTime() + REQUESTS_TIMEOUT.toNanos();
    while (!done.getAsBoolean() && mayWait.getAsBoolean() && System.nanoTime() - endNs < 0) {
      Thread.sleep(POLL);
    }
  }
}
