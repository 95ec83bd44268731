package network.assay.agent.app.job;

import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.contracts.protocol.JobIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the coordinator that a metered job has left the machine. The market counts such a job until
 * its close window is over, which takes an hour or more.
 */
final class Vacancy {
  private static final Logger LOG = LoggerFactory.getLogger(Vacancy.class);
  private static final long RETRY_NS = 5_000_000_000L;

  private final long jobId;
  private final Ports ports;
  private final AtomicLong dueNs = new AtomicLong(Long.MIN_VALUE);

  Vacancy(long jobId, Ports ports) {
    this.jobId = jobId;
    this.ports = ports;
  }

  static boolean hasVacated(long jobId, Phase phase) {
    return JobIds.isMetered(jobId) && (phase == Phase.FAILING || phase == Phase.COMMITTED);
  }

  /** Also true for a rental that is still saving its volume. */
  static boolean hasVacated(Journal journal, long jobId, Phase phase) {
    return hasVacated(jobId, phase)
        || journal.artifact(jobId, Journal.Artifact.RENTAL_END).isPresent();
  }

  /** Call it repeatedly. It does nothing once the coordinator knows. */
  void report() {
    long nowNs = ports.clock().monotonicNs();
    long due = dueNs.get();
    if (nowNs < due || !dueNs.compareAndSet(due, nowNs + RETRY_NS)) {
      return;
    }
    try {
      ports.coordinator().progress(jobId, "VACATED", "");
      dueNs.set(Long.MAX_VALUE);
    } catch (PortException e) {
      LOG.debug("The end of job {} was not reported: {}", JobIds.text(jobId), e.getMessage());
    }
  }
}
