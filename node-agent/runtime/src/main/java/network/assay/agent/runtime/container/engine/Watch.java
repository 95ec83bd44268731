package network.assay.agent.runtime.container.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.support.AtomicWriter;

/** Polls a container until it ends, and kills it if it exceeds its time limit or its log limit. */
public final class Watch {
  private static final long POLL_MS = 20;
  private static final long THOROUGH_NS = 2_000_000_000L;
  private static final long KILL_AGAIN_NS = 5_000_000_000L;
  private static final int ABSENT_EXIT = 137;

  private final long beganNs;

  /** Whether the run was resumed. If so, the first poll asks the engine if the container exists. */
  private final boolean isResumed;

  private Watch(long beganNs, boolean isResumed) {
    this.beganNs = beganNs;
    this.isResumed = isResumed;
  }

  public static Watch begun() {
    return new Watch(System.nanoTime(), false);
  }

  /** Returns a watch for a run that began before the agent restarted, at time {@code wallMs}. */
  public static Watch resumed(long wallMs) {
    long elapsedMs = Math.max(0, System.currentTimeMillis() - wallMs);
    return new Watch(System.nanoTime() - elapsedMs * 1_000_000, true);
  }

  public long elapsedMs() {
    return (System.nanoTime() - beganNs) / 1_000_000;
  }

  public Engine.State.Ended untilEnd(Engine engine, RunFolder folder, ContainerSpec spec)
      throws SandboxException, IOException, InterruptedException {
    Engine.Supervision services = engine.supervise(spec, folder);
    try {
      return poll(engine, folder, spec);
    } finally {
      services.finish();
    }
  }

  private Engine.State.Ended poll(Engine engine, RunFolder folder, ContainerSpec spec)
      throws SandboxException, IOException, InterruptedException {
    long thoroughNs = System.nanoTime() + (isResumed ? 0 : THOROUGH_NS);
    long killedNs = 0;
    while (true) {
      boolean thorough = System.nanoTime() >= thoroughNs;
      if (thorough) {
        thoroughNs = System.nanoTime() + THOROUGH_NS;
      }
      switch (engine.state(folder, thorough)) {
        case Engine.State.Ended ended -> {
          return ended;
        }
        case Engine.State.Absent _ -> {
          return vanished(folder);
        }
        case Engine.State.Running _ -> {}
      }
      Disk.noteIfFull(folder);
      if (stopped(folder, spec) && System.nanoTime() - killedNs > KILL_AGAIN_NS) {
        if (killedNs == 0 && spec.options().has(ContainerFeature.RENTAL)) {
          Termination.request(engine.commandPid(folder));
        }
        killedNs = System.nanoTime();
        engine.kill(folder);
      }
      Thread.sleep(POLL_MS);
    }
  }

  /** Reports a container that another process removed. Its resource usage is unknown. */
  private static Engine.State.Ended vanished(RunFolder folder) throws IOException {
    noteKilled(folder);
    return new Engine.State.Ended(ABSENT_EXIT, Counters.unknown());
  }

  /** Records that the host ended the run, unless it had been stopped for another reason. */
  public static void noteKilled(RunFolder folder) throws IOException {
    if (StateFiles.read(folder.stopped()).isEmpty()) {
      AtomicWriter.STATE.write(folder.stopped(), EndReason.KILLED.name());
    }
  }

  /** Returns whether the container must be killed, and records the reason first. */
  private boolean stopped(RunFolder folder, ContainerSpec spec) throws IOException {
    if (StateFiles.read(folder.stopped()).isPresent()) {
      return true;
    }
    if (Files.exists(folder.servicesEnd())) {
      return false; // The job ended in time; its supervisor kills the other services.
    }
    Optional<EndReason> reason = Optional.empty();
    ContainerLimits limits = spec.limits();
    // Rentals have no fixed time limit: they end when their paid time runs out.
    if (elapsedMs() > limits.timeMs() && !spec.options().has(ContainerFeature.RENTAL)) {
      reason = Optional.of(EndReason.TIMED_OUT);
    } else if (!spec.options().has(ContainerFeature.FULL_RESULT)
        && size(folder.log()) > limits.logBytesMax()) {
      reason = Optional.of(EndReason.LOG_FLOOD);
    }
    if (reason.isPresent()) {
      AtomicWriter.STATE.write(folder.stopped(), reason.get().name());
    }
    return reason.isPresent();
  }

  private static long size(Path log) throws IOException {
    return Files.exists(log) ? Files.size(log) : 0;
  }
}
