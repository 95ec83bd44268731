package network.assay.agent.app.job;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.Drain;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.contracts.protocol.internal.RentalTerms;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a rented machine to the coordinator, and answers its SSH connections. */
final class RentalAttendant implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RentalAttendant.class);
  private static final long STARTING_PAUSE_MS = 250;
  private static final long RETRY_MS = 1_000;

  /** Below the 16 calls of the connection, so that hanging servers cannot block its reports. */
  private static final int CONNECTIONS_MAX = 14;

  private static final int MESSAGE_CHARS_MAX = 300;

  private final long jobId;
  private final RunId run;
  private final Sandbox sandbox;
  private final RentalLink link;
  private final Ports ports;
  private final Supplier<Optional<String>> gpuFault;
  private final Consumer<String> onEnd;
  private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final boolean interruptible;
  private final EvictionNotice eviction = new EvictionNotice();
  private String snapshots = "";
  private @Nullable String notice;
  private @Nullable Thread relay;
  private volatile String relayProblem = "";
  private String clusterProblem = "";

  /**
   * Starts in the background.
   *
   * @param onEnd is told why the coordinator or the provider ends the rental
   */
  RentalAttendant(
      Ticket ticket,
      Sandbox sandbox,
      RentalLink link,
      Ports ports,
      Supplier<Optional<String>> gpuFault,
      Consumer<String> onEnd) {
    this.jobId = ticket.jobId();
    this.interruptible = ticket.spec().has(ContainerFeature.INTERRUPTIBLE);
    this.run = Containers.runId(jobId);
    this.sandbox = sandbox;
    this.link = link;
    this.ports = ports;
    this.gpuFault = gpuFault;
    this.onEnd = onEnd;
    Thread.ofVirtual().name("agent-rental-" + JobIds.text(jobId)).start(this::attend);
  }

  private void attend() {
    try {
      long pauseMs = 0;
      while (!closed.await(pauseMs, TimeUnit.MILLISECONDS)) {
        pauseMs = gpuFault.get().map(this::reportFault).orElseGet(this::step);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** A report without a host key is not billed, however long {@link GpuWatch} takes to end it. */
  private long reportFault(String reason) {
    try {
      RentalLink.Orders _ = link.watch(reason);
    } catch (PortException e) {
      LOG.debug("Rental {}: {}", JobIds.text(jobId), e.getMessage());
    }
    return RETRY_MS;
  }

  /** Returns the pause before the next step. */
  private long step() {
    try {
      Optional<Drain> drain = ports.acceptance().drain();
      long nowMs = ports.clock().wallMs();
      if (interruptible) {
        eviction.update(ports.acceptance().notice(jobId), Instant.ofEpochMilli(nowMs));
      }
      if (eviction.isDue() || drain.filter(each -> each.isDue(nowMs)).isPresent()) {
        long pauseMs =
            end(
                eviction.isDue()
                    ? EvictionNotice.REASON
                    : "Its provider ended it for maintenance.");
        // A silent device would lose the volume while its programs save.
        RentalLink.Orders _ = link.watch("");
        return pauseMs;
      }
      Optional<Sandbox.Shell> shell = sandbox.shell(run);
      if (shell.isPresent()) {
        link.noteVolumeBytes(shell.get().volumeBytes());
      }
      String warning = warning(drain);
      RentalLink.Orders orders =
          link.watch(
              shell.isPresent() ? Optional.of(shell.get().hostKey()) : Optional.empty(),
              warning,
              drain.isPresent() || !eviction.warning().isEmpty());
      if (!orders.end().isEmpty()) {
        return end(clip(orders.end()));
      }
      if (shell.isEmpty()) {
        return sandbox.staging(run).isPresent() ? RETRY_MS : STARTING_PAUSE_MS;
      }
      orders.tunnels().forEach(id -> answer(id, shell.get()));
      orders.service().ifPresent(this::keepServing);
      orders.relay().ifPresent(this::joinCluster);
      report(shell.get().snapshots());
      show(shell.get(), (warning + " " + clip(orders.warning())).strip());
      return 0;
    } catch (PortException | SandboxException | IOException e) {
      LOG.debug("Rental {}: {}", JobIds.text(jobId), e.getMessage());
      return RETRY_MS;
    }
  }

  /** Each report attaches the rental again if the relay has dropped it. */
  private void keepServing(RentalLink.ServiceRoute route) {
    if (relay == null || !relay.isAlive()) {
      relay = Thread.ofVirtual().name("agent-service").start(() -> attach(route));
    }
  }

  private void attach(RentalLink.ServiceRoute route) {
    try {
      link.serve(route, () -> sandbox.connectToService(run));
    } catch (PortException e) {
      String problem = String.valueOf(e.getMessage());
      if (closed.getCount() > 0 && !problem.equals(relayProblem)) {
        LOG.warn(
            "The service of rental {} has no connection to the coordinator's port {}: {}",
            JobIds.text(jobId),
            route.port(),
            problem);
      }
      relayProblem = problem;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void joinCluster(RelayRoute route) {
    try {
      sandbox.joinCluster(run, route);
      clusterProblem = "";
    } catch (IOException e) {
      if (clusterProblem.isEmpty()) {
        LOG.warn("Rental {} has not joined its cluster: {}", JobIds.text(jobId), e.getMessage());
      }
      clusterProblem = clip("It has not joined its cluster. " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private String warning(Optional<Drain> drain) {
    return Stream.of(
            eviction.warning(),
            clusterProblem,
            drain.map(Drain::warning).orElse(""),
            snapshots.replace(RentalTerms.SAVED, "").strip())
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining(" "));
  }

  private long end(String reason) throws SandboxException {
    onEnd.accept(reason);
    sandbox.end(run);
    return RETRY_MS;
  }

  private void show(Sandbox.Shell shell, String text) throws IOException {
    if (!text.equals(notice)) {
      shell.setNotice(text);
      notice = text;
    }
  }

  private void report(String now) throws PortException {
    if (!now.equals(snapshots)) {
      ports.coordinator().progress(jobId, "EXECUTING", clip(now));
      snapshots = now;
    }
  }

  private static String clip(String text) {
    return text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
  }

  private void answer(String id, Sandbox.Shell shell) {
    // Writing to a process's pipe would block the carrier of a virtual thread.
    Thread.ofPlatform().daemon().name("agent-ssh-in").start(() -> serve(id, shell));
  }

  /** An unanswered connection pauses the billing, so even one without a server is opened. */
  private void serve(String id, Sandbox.Shell shell) {
    Sandbox.Connection server = connect(shell);
    try {
      link.tunnel(id, server);
    } catch (PortException e) {
      LOG.debug("A connection to rental {} ended: {}", JobIds.text(jobId), e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      server.stop().run();
    }
  }

  private Sandbox.Connection connect(Sandbox.Shell shell) {
    if (connections.tryAcquire()) {
      try {
        Sandbox.Connection server = shell.connect();
        return new Sandbox.Connection(
            server.fromServer(),
            server.toServer(),
            () -> {
              connections.release();
              server.stop().run();
            });
      } catch (IOException e) {
        connections.release();
        LOG.warn(
            "The SSH server of rental {} did not start: {}", JobIds.text(jobId), e.getMessage());
      }
    }
    return new Sandbox.Connection(
        InputStream.nullInputStream(), OutputStream.nullOutputStream(), () -> {});
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
