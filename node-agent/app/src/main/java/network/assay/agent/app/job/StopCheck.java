package network.assay.agent.app.job;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.agent.execute.Event;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;

/**
 * Ends a per-second job that its consumer has stopped without gas. The coordinator's word suffices,
 * because it could withhold the acceptance anyway.
 */
final class StopCheck {
  private static final long POLL_NS = TimeUnit.SECONDS.toNanos(5);

  private final Ticket ticket;
  private final Ports ports;
  private long nextPollNs = Long.MIN_VALUE;

  StopCheck(Ticket ticket, Ports ports) {
    this.ticket = ticket;
    this.ports = ports;
  }

  synchronized Optional<Event> run() throws PortException, InterruptedException {
    long nowNs = ports.clock().monotonicNs();
    if (nowNs < nextPollNs) {
      return Optional.empty();
    }
    nextPollNs = nowNs + POLL_NS;
    if (!ports.coordinator().isStopped(ticket.jobId())) {
      return Optional.empty();
    }
    // A job that has already delivered ignores the event, but its escrow must return too.
    ports.chain().stopIfOpenFor(ticket, 0);
    return Optional.of(new Event.WorkFailed("STOPPED: Its consumer has stopped it."));
  }
}
