package network.assay.agent.app.job;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.contracts.protocol.JobIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a rented machine to the coordinator, and answers its SSH connections. */
final class RentalAttendant implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RentalAttendant.class);
  private static final long STARTING_PAUSE_MS = 250;
  private static final long RETRY_MS = 1_000;
  private static final int CONNECTIONS_MAX = 16;
  private static final int MESSAGE_CHARS_MAX = 300;

  private final long jobId;
  private final RunId run;
  private final Sandbox sandbox;
  private final RentalLink link;
  private final Coordinator coordinator;
  private final Consumer<String> onEnd;
  private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
  private final CountDownLatch closed = new CountDownLatch(1);
  private String snapshots = "";

  /**
   * Starts in the background.
   *
   * @param onEnd is told why the coordinator ends the rental
   */
  RentalAttendant(
      long jobId,
      Sandbox sandbox,
      RentalLink link,
      Coordinator coordinator,
      Consumer<String> onEnd) {
    this.jobId = jobId;
    this.run = Containers.runId(jobId);
    this.sandbox = sandbox;
    this.link = link;
    this.coordinator = coordinator;
    this.onEnd = onEnd;
    Thread.ofVirtual().name("agent-rental-" + JobIds.text(jobId)).start(this::attend);
  }

  private void attend() {
    try {
      long pauseMs = 0;
      while (!closed.await(pauseMs, TimeUnit.MILLISECONDS)) {
        pauseMs = step();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the pause before the next step. */
  private long step() {
    try {
      Optional<Sandbox.Shell> shell = sandbox.shell(run);
      RentalLink.Orders orders =
          link.watch(shell.isPresent() ? Optional.of(shell.get().hostKey()) : Optional.empty());
      if (!orders.end().isEmpty()) {
        onEnd.accept(clip(orders.end()));
        sandbox.end(run);
        return RETRY_MS;
      }
      if (shell.isEmpty()) {
        return sandbox.staging(run).isPresent() ? RETRY_MS : STARTING_PAUSE_MS;
      }
      orders.tunnels().forEach(id -> answer(id, shell.get()));
      report(shell.get().snapshots());
      return 0;
    } catch (PortException | SandboxException | IOException e) {
      LOG.debug("Rental {}: {}", JobIds.text(jobId), e.getMessage());
      return RETRY_MS;
    }
  }

  private void report(String now) throws PortException {
    if (!now.equals(snapshots)) {
      coordinator.progress(jobId, "EXECUTING", clip(now));
      snapshots = now;
    }
  }

  private static String clip(String text) {
    return text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
  }

  private void answer(String id, Sandbox.Shell shell) {
    if (connections.tryAcquire()) {
      // Writing to a process's pipe would block the carrier of a virtual thread.
      Thread.ofPlatform().daemon().name("agent-ssh-in").start(() -> serve(id, shell));
    }
  }

  private void serve(String id, Sandbox.Shell shell) {
    try {
      Sandbox.Connection server = shell.connect();
      try {
        link.tunnel(id, server);
      } finally {
        server.stop().run();
      }
    } catch (IOException | PortException e) {
      LOG.debug("A connection to rental {} ended: {}", JobIds.text(jobId), e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      connections.release();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
