package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.Watch;
import network.assay.agent.runtime.container.podman.store.Podman;
import network.assay.agent.runtime.container.podman.store.ServiceContainer;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.internal.ServiceOptions;
import network.assay.contracts.support.AtomicWriter;

/**
 * The state of one service. Podman keeps it, except for the number of restarts, which is in a file.
 */
final class SupervisedService {
  private static final long BACKOFF_MIN_MS = 100;
  private static final long BACKOFF_MAX_MS = 60_000;
  private static final long BACKOFF_RESET_MS = 10_000;
  static final int KILLED = 137;

  enum Phase {
    WAITING,
    RUNNING,
    RESTARTING,
    ENDED
  }

  private final ServiceContainer container;

  /** Whether another service waits for its health. Otherwise no check runs. */
  private final boolean isAwaited;

  private Phase phase = Phase.WAITING;
  private Watch inPhase = Watch.begun();
  private Optional<ProcessHandle> conmon = Optional.empty();
  private Optional<HealthCheck> health = Optional.empty();
  private int exitCode;
  private int restarts;
  private long backoffMs;

  SupervisedService(ServiceContainer container, boolean isAwaited)
      throws SandboxException, IOException, InterruptedException {
    this.container = container;
    this.isAwaited = isAwaited;
    restarts = StateFiles.read(container.restartsFile()).map(Integer::parseInt).orElse(0);
    inspect();
  }

  ServiceContainer container() {
    return container;
  }

  Phase phase() {
    return phase;
  }

  int exitCode() {
    return exitCode;
  }

  boolean hasStarted() {
    return phase != Phase.WAITING || restarts > 0;
  }

  HealthCheck.Status health() {
    return health.map(HealthCheck::status).orElse(HealthCheck.Status.STARTING);
  }

  /** Conmon ends after podman's cleanup, which would otherwise undo a restart. */
  void poll() throws SandboxException, IOException, InterruptedException {
    if (phase == Phase.RUNNING && conmon.filter(SupervisedService::runs).isEmpty()) {
      inspect();
    }
    if (health.isPresent()) {
      health.get().poll();
    }
  }

  /** A zombie is alive, but has no command. */
  static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private void inspect() throws SandboxException, IOException, InterruptedException {
    Podman podman = container.podman();
    String[] state =
        podman
            .inspect(container.id(), "{{.State.Status}} {{.State.ExitCode}} {{.State.ConmonPid}}")
            .split(" ", -1);
    if (phase == Phase.RUNNING || !List.of("initialized", "running").contains(state[0])) {
      ended(List.of("exited", "stopped").contains(state[0]) ? Integer.parseInt(state[1]) : KILLED);
      return;
    }
    conmon = ProcessHandle.of(Long.parseLong(state[2]));
    if (state[0].equals("running")) {
      running();
    }
  }

  private void running() throws SandboxException, IOException, InterruptedException {
    enter(Phase.RUNNING);
    if (!isAwaited) {
      return;
    }
    Podman podman = container.podman();
    health =
        Optional.of(
            new HealthCheck(
                container, podman.imageConfig(podman.inspect(container.id(), "{{.Image}}"))));
  }

  private void ended(int code) {
    cancelCheck();
    exitCode = code;
    backoffMs =
        inPhase.elapsedMs() >= BACKOFF_RESET_MS
            ? BACKOFF_MIN_MS
            : Math.clamp(2 * backoffMs, BACKOFF_MIN_MS, BACKOFF_MAX_MS);
    ServiceOptions options = container.options();
    boolean wanted =
        switch (options.restart()) {
          case NO -> false;
          case ON_FAILURE -> code != 0;
          case ALWAYS -> true;
        };
    boolean allowed =
        (options.restartsMax() == 0 || restarts < options.restartsMax())
            && !Files.exists(container.folder().stopped());
    enter(wanted && allowed ? Phase.RESTARTING : Phase.ENDED);
  }

  private void enter(Phase next) {
    phase = next;
    inPhase = Watch.begun();
  }

  void start(long jobPid) throws SandboxException, IOException, InterruptedException {
    container.start(jobPid);
    running();
  }

  boolean isRestartDue() {
    return phase == Phase.RESTARTING && inPhase.elapsedMs() >= backoffMs;
  }

  void restart(long jobPid) throws SandboxException, IOException, InterruptedException {
    String _ = Podman.output("init", container.init());
    restarts++;
    AtomicWriter.STATE.write(container.restartsFile(), Integer.toString(restarts));
    inspect();
    start(jobPid);
  }

  void cancelCheck() {
    health.ifPresent(HealthCheck::cancel);
    health = Optional.empty();
  }
}
