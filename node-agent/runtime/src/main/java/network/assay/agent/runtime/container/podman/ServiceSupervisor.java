package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.Logs;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.Podman;
import network.assay.agent.runtime.container.podman.store.ServiceContainer;
import network.assay.contracts.protocol.internal.ServiceOptions;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Starts and restarts a job's services, and ends the job with its main service. It has its own
 * thread, so that a slow start cannot delay the job's time limit.
 */
final class ServiceSupervisor implements Engine.Supervision {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceSupervisor.class);
  private static final long POLL_MS = 50;

  private final Podman podman;
  private final RunFolder folder;
  private final Optional<ProcessHandle> holder;
  private final Map<String, SupervisedService> services = new LinkedHashMap<>();

  private final Thread thread = Thread.ofPlatform().daemon().name("services").unstarted(this::run);
  private volatile boolean closed;

  private ServiceSupervisor(Podman podman, RunFolder folder, long holderPid) {
    this.podman = podman;
    this.folder = folder;
    this.holder = holderPid == 0 ? Optional.empty() : ProcessHandle.of(holderPid);
  }

  /** Continues from the state in which podman has the services. */
  static ServiceSupervisor start(
      Podman podman, ContainerSpec spec, RunFolder folder, long holderPid)
      throws SandboxException, IOException, InterruptedException {
    ServiceSupervisor supervisor = new ServiceSupervisor(podman, folder, holderPid);
    for (ServiceContainer container : ServiceContainer.all(podman, spec, folder)) {
      SupervisedService service =
          new SupervisedService(container, isAwaited(spec, container.name()));
      supervisor.services.put(container.name(), service);
      supervisor.endIfDone(service);
    }
    supervisor.thread.start();
    return supervisor;
  }

  private static boolean isAwaited(ContainerSpec spec, String name) {
    return spec.options().setup().options().values().stream()
        .flatMap(options -> options.dependsOn().stream())
        .anyMatch(each ->
            each.service().equals(name) && each.condition() == ServiceOptions.Condition.HEALTHY);
  }

  private boolean isActive() {
    return holder.filter(SupervisedService::runs).isPresent()
        && !Files.exists(folder.servicesEnd());
  }

  private boolean isStopping() {
    return closed || Files.exists(folder.stopped()) || !isActive();
  }

  private void run() {
    // With a reader, opening the log's pipe cannot block after the job's end.
    try (RandomAccessFile _ = new RandomAccessFile(folder.logPipe().toFile(), "rw")) {
      while (!closed && isActive()) {
        for (SupervisedService service : services.values()) {
          advanceOrFail(service);
        }
        Thread.sleep(POLL_MS);
      }
    } catch (IOException | InterruptedException e) {
      LOG.warn("Cannot supervise the services of run {}: {}", folder.run(), e.toString());
    } finally {
      services.values().forEach(SupervisedService::cancelCheck);
      if (!closed || !isActive()) {
        holder.ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  /** A job can break its own next start, so only a failure before its first is refunded. */
  private void advanceOrFail(SupervisedService service) throws IOException, InterruptedException {
    try {
      advance(service);
    } catch (SandboxException | IOException | JacksonException e) {
      if (!isStopping()) {
        LOG.warn("A service of run {} failed: {}", folder.run(), e.getMessage());
        if (services.values().stream().noneMatch(SupervisedService::hasStarted)) {
          AtomicWriter.STATE.write(folder.stopped(), EndReason.KILLED.name());
        }
        fail(service.container().name(), "could not be started or checked");
      }
    }
  }

  private void advance(SupervisedService service)
      throws SandboxException, IOException, InterruptedException {
    String name = service.container().name();
    HealthCheck.Status before = service.health();
    boolean ran = service.phase() == SupervisedService.Phase.RUNNING;
    service.poll();
    if (ran
        && service.phase() == SupervisedService.Phase.ENDED
        && service.exitCode() != 0
        && !service.container().isMain()
        && !isStopping()) {
      notice("the service %s has failed with exit code %d\n".formatted(name, service.exitCode()));
    }
    endIfDone(service);
    if (isStopping()) {
      return;
    }
    if (service.health() != before && service.health() == HealthCheck.Status.UNHEALTHY) {
      notice("the health check of " + name + " fails\n");
    }
    if (service.isRestartDue()) {
      // Podman completes the line.
      notice(
          "the service %s ended with exit code %d; restarting its container "
              .formatted(name, service.exitCode()));
      service.restart(holder.orElseThrow().pid());
    } else if (service.phase() == SupervisedService.Phase.WAITING
        && (service.hasStarted() || isReady(service))) {
      for (String lowered : Ulimits.notices(service.container())) {
        notice(lowered + "\n");
      }
      service.start(holder.orElseThrow().pid());
    }
  }

  private void endIfDone(SupervisedService service) throws IOException {
    if (service.container().isMain()
        && service.phase() == SupervisedService.Phase.ENDED
        && isActive()) {
      new ServicesEnd(service.exitCode(), "").write(folder);
    }
  }

  private boolean isReady(SupervisedService service) throws IOException {
    boolean ready = true;
    for (ServiceOptions.Dependency dependency : service.container().options().dependsOn()) {
      // As in Compose, a condition that was met once stays met, also for a restarted agent.
      Path met =
          folder
              .path()
              .resolve(
                  "met-%s-%s-%s"
                      .formatted(
                          dependency.condition(), dependency.required(), dependency.service()));
      if (!Files.exists(met) && settle(dependency)) {
        AtomicWriter.STATE.write(met, "");
      }
      ready &= Files.exists(met);
    }
    return ready;
  }

  /** Whether the wait for a dependency is over. A required one that has failed ends the job. */
  private boolean settle(ServiceOptions.Dependency dependency) throws IOException {
    SupervisedService other = Objects.requireNonNull(services.get(dependency.service()));
    boolean ended = other.phase() == SupervisedService.Phase.ENDED;
    String exit = "ended with exit code " + other.exitCode();
    return switch (dependency.condition()) {
      case STARTED -> other.hasStarted();
      case COMPLETED -> ended && (other.exitCode() == 0 || giveUp(dependency, exit));
      case HEALTHY ->
          switch (other.health()) {
            case HEALTHY -> true;
            case STARTING -> ended && giveUp(dependency, exit + " before it was healthy");
            case UNHEALTHY -> giveUp(dependency, "is unhealthy");
            case NONE -> giveUp(dependency, "has no health check to wait for");
          };
    };
  }

  private boolean giveUp(ServiceOptions.Dependency dependency, String why) throws IOException {
    if (dependency.required()) {
      fail(dependency.service(), why);
    } else {
      notice("the optional service " + dependency.service() + " " + why + "\n");
    }
    return !dependency.required();
  }

  private void fail(String service, String what) throws IOException {
    ServicesEnd end = ServicesEnd.failed(service, what);
    notice(end.failure() + "\n");
    end.write(folder);
  }

  /** A flooded log has no reader, so a process with a timeout does the writing. */
  private void notice(String text) {
    try {
      Commands.Answer _ =
          Commands.run(
              Map.of(),
              Duration.ofSeconds(10),
              Logs.joined(folder, List.of("printf", "assay: %s", text)));
    } catch (SandboxException e) {
      LOG.debug("The log of run {} takes no notice.", folder.run(), e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Services that never started are outside the job's control group, and still hold its log. */
  @Override
  public void finish() throws SandboxException, IOException, InterruptedException {
    closed = true;
    thread.join();
    if (!isActive()) {
      for (SupervisedService service : services.values()) {
        podman.kill(service.container().id());
      }
    }
  }
}
