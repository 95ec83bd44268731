package network.assay.agent.app.job;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.protocol.JobIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the staging of a job's image to the coordinator, if it takes more than a second. */
final class StagingReports implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StagingReports.class);

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Sandbox sandbox;
  private final long jobId;
  private final Coordinator coordinator;
  private final String ready;

  /**
   * Starts reporting in the background.
   *
   * @param ready the message that follows the last report
   */
  StagingReports(Sandbox sandbox, long jobId, Coordinator coordinator, String ready) {
    this.sandbox = sandbox;
    this.jobId = jobId;
    this.coordinator = coordinator;
    this.ready = ready;
    Thread.ofVirtual().name("agent-staging-" + JobIds.text(jobId)).start(this::follow);
  }

  private void follow() {
    Optional<String> reported = Optional.empty();
    try {
      while (!closed.await(1, TimeUnit.SECONDS)) {
        Optional<String> state = sandbox.staging(Containers.runId(jobId));
        if (!state.equals(reported) && report(state.orElse(ready))) {
          reported = state;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean report(String message) {
    try {
      coordinator.progress(jobId, "EXECUTING", message);
      return true;
    } catch (PortException e) {
      LOG.debug("The progress of job {} was not sent: {}", JobIds.text(jobId), e.getMessage());
      return false;
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
