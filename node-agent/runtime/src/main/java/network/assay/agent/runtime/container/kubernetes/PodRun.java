package network.assay.agent.runtime.container.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.databind.json.JsonMapper;

/** A job that runs in a pod. It is followed through the kernel, without the API server. */
final class PodRun {
  static final int KILLED = 137;

  private static final Pattern EXIT = Pattern.compile(PodSupervisor.EXITED + "(\\d{1,3})");
  private static final Duration END_TIMEOUT = Duration.ofMinutes(1);

  private final RunFolder folder;
  private final Saved saved;
  private Counters counters = Counters.unknown();

  /** What a restarted agent needs. */
  private record Saved(
      long pid,
      String containerId,
      String startTicks,
      long logCopier,
      int pidsMax,
      int logBytesMax) {}

  private PodRun(RunFolder folder, Saved saved) {
    this.folder = folder;
    this.saved = saved;
  }

  static PodRun begin(RunFolder folder, PodProcess process, ContainerLimits limits)
      throws IOException {
    return copyingLog(folder, process, limits.pidsMax(), limits.logBytesMax());
  }

  /** Empty if the job had not started when the agent stopped. */
  static Optional<PodRun> resume(RunFolder folder) throws IOException {
    Optional<String> text = StateFiles.read(folder.engineId());
    if (text.isEmpty() || Files.exists(PodSupervisor.job(folder))) {
      return Optional.empty();
    }
    PodRun run = new PodRun(folder, JsonMapper.shared().readValue(text.get(), Saved.class));
    // A service manager ends the log's copier together with the agent.
    return Optional.of(
        run.isCopyingLog() || !run.process().isAlive()
            ? run
            : copyingLog(folder, run.process(), run.saved.pidsMax(), run.saved.logBytesMax()));
  }

  private static PodRun copyingLog(
      RunFolder folder, PodProcess process, int pidsMax, int logBytesMax) throws IOException {
    long copier = PodSupervisor.copyLog(folder, logBytesMax);
    Saved saved =
        new Saved(
            process.pid(),
            process.containerId(),
            process.startTicks(),
            copier,
            pidsMax,
            logBytesMax);
    AtomicWriter.STATE.write(folder.engineId(), JsonMapper.shared().writeValueAsString(saved));
    return new PodRun(folder, saved);
  }

  PodProcess process() {
    return new PodProcess(saved.pid(), saved.containerId(), saved.startTicks());
  }

  /** Empty if the container ended without a report, so that only the kubelet knows how. */
  synchronized Optional<Engine.State> state(boolean thorough)
      throws IOException, InterruptedException {
    if (reportedExit().isPresent() || Files.exists(exitFile())) {
      kill();
      return StateFiles.read(exitFile())
          .map(code -> new Engine.State.Ended(Integer.parseInt(code), counters));
    }
    if (!process().isAlive()) {
      return Optional.empty();
    }
    if (thorough) {
      refresh();
    }
    return Optional.of(new Engine.State.Running());
  }

  /** The end as the kubelet saw it. Under cgroup v2, running out of memory kills all processes. */
  synchronized Engine.State ended(int exitCode, boolean outOfMemory)
      throws IOException, InterruptedException {
    awaitEnd();
    return new Engine.State.Ended(
        exitCode,
        new Counters(
            counters.cpuNs(),
            counters.memoryPeakBytes(),
            counters.pidsPeak(),
            counters.pidsRefused(),
            outOfMemory ? OptionalLong.of(1) : counters.oomKills(),
            counters.ioBytes()));
  }

  /** Saves the counters and the exit code, and returns when nothing of the job runs any more. */
  synchronized void kill() throws IOException, InterruptedException {
    Optional<String> reported = reportedExit();
    if (!Files.exists(exitFile()) && (reported.isPresent() || process().isAlive())) {
      refresh();
      AtomicWriter.STATE.write(exitFile(), reported.orElse(Integer.toString(KILLED)));
    }
    process().kill();
    awaitEnd();
  }

  private Optional<String> reportedExit() {
    Matcher exit = EXIT.matcher(process().report());
    return exit.matches() && process().isAlive() ? Optional.of(exit.group(1)) : Optional.empty();
  }

  /** Also sets the process limit again, because reloading systemd resets it. */
  private void refresh() throws IOException {
    try {
      Counters fresh = process().cgroup().counters();
      counters = fresh.cpuNs().isPresent() ? fresh : counters;
      process().cgroup().limitProcesses(saved.pidsMax());
    } catch (IOException e) {
      if (process().isInCgroup()) {
        throw e;
      }
    }
  }

  private void awaitEnd() throws IOException, InterruptedException {
    long deadlineNs = System.nanoTime() + END_TIMEOUT.toNanos();
    while (process().isAlive() || isCopyingLog()) {
      if (System.nanoTime() > deadlineNs) {
        throw new IOException("The container " + process().containerId() + " does not end.");
      }
      Thread.sleep(5);
    }
  }

  private boolean isCopyingLog() {
    return PodSupervisor.isCopyingLog(folder, saved.logCopier());
  }

  private Path exitFile() {
    return folder.path().resolve("exit");
  }
}
