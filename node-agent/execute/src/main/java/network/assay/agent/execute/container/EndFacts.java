package network.assay.agent.execute.container;

import java.util.Optional;

/**
 * The facts observed when a container ended. Only {@link #reason} interprets them.
 *
 * @param exitCode the exit code of its first process
 * @param stoppedFor why we killed it, if we did: TIMED_OUT, LOG_FLOOD, DEVICE_MISSING, ENDED or
 *     KILLED
 * @param logCut whether its log exceeded the limit
 * @param diskFull whether its disk ran out of bytes or files, at the end or shortly before
 */
public record EndFacts(
    int exitCode,
    Optional<EndReason> stoppedFor,
    Counters counters,
    boolean logCut,
    boolean diskFull) {
  private static final int SIGKILL = 128 + 9;

  /**
   * Returns why the container ended. If the agent stopped the container for a reason other than a
   * limit, that reason takes precedence. A container that reached a memory, process or disk limit
   * but exited with code 0 is reported as EXITED.
   */
  public EndReason reason() {
    if (exitCode != SIGKILL && stoppedFor.filter(EndReason.ENDED::equals).isPresent()) {
      // The container exited by itself before the stop took effect.
      return new EndFacts(exitCode, Optional.empty(), counters, logCut, diskFull).reason();
    }
    if (stoppedFor.isPresent()
        && stoppedFor.get() != EndReason.TIMED_OUT
        && stoppedFor.get() != EndReason.LOG_FLOOD) {
      return stoppedFor.get();
    }
    if (logCut) {
      return EndReason.LOG_FLOOD;
    }
    if (exitCode == 0 && stoppedFor.isEmpty()) {
      return EndReason.EXITED;
    }
    if (counters.oom()) {
      return EndReason.OUT_OF_MEMORY;
    }
    if (counters.pidsHit()) {
      return EndReason.TOO_MANY_PROCESSES;
    }
    if (diskFull) {
      return EndReason.DISK_FULL;
    }
    return stoppedFor.orElse(exitCode == SIGKILL ? EndReason.KILLED : EndReason.EXITED);
  }
}
