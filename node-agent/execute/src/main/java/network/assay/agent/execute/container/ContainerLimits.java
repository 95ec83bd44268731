package network.assay.agent.execute.container;

/**
 * A container's resource limits. The kernel or the sandbox enforces each one, and the outcome names
 * the limit that was hit.
 *
 * @param cpuMillis thousandths of a core
 * @param memoryBytes the memory limit; there is no swap
 * @param pidsMax concurrent processes and threads, including the few that the engine starts
 * @param diskBytes the total size of the files that it writes; its image is read-only
 * @param filesMax the number of files and folders that it may create
 * @param timeMs the wall-clock time from start to end
 * @param logBytesMax the total size of its stdout and stderr
 */
public record ContainerLimits(
    int cpuMillis,
    long memoryBytes,
    int pidsMax,
    long diskBytes,
    int filesMax,
    long timeMs,
    int logBytesMax) {
  private static final long MIB = 1 << 20;
  private static final long TIB = MIB << 20;
  private static final long MONTH_MS = 31L * 24 * 3600 * 1000;

  public ContainerLimits {
    require("cpuMillis", cpuMillis, 10, 1_024_000);
    require("memoryBytes", memoryBytes, 16 * MIB, 64 * TIB);
    require("pidsMax", pidsMax, 16, 32_768);
    require("diskBytes", diskBytes, MIB, 64 * TIB);
    require("filesMax", filesMax, 1, 100_000_000);
    require("timeMs", timeMs, 1, MONTH_MS);
    require("logBytesMax", logBytesMax, 0, 64 * MIB);
  }

  private static void require(String name, long got, long min, long max) {
    if (got < min || got > max) {
      throw new IllegalArgumentException(
          "%s must be from %s to %s, but is %s.".formatted(name, min, max, got));
    }
  }

  public static ContainerLimits small() {
    return new ContainerLimits(1_000, 256 * MIB, 64, 64 * MIB, 1_000, 60_000, 1 << 20);
  }

  public ContainerLimits withMemoryBytes(long bytes) {
    return new ContainerLimits(cpuMillis, bytes, pidsMax, diskBytes, filesMax, timeMs, logBytesMax);
  }

  public ContainerLimits withPidsMax(int pids) {
    return new ContainerLimits(
        cpuMillis, memoryBytes, pids, diskBytes, filesMax, timeMs, logBytesMax);
  }

  public ContainerLimits withDisk(long bytes, int files) {
    return new ContainerLimits(cpuMillis, memoryBytes, pidsMax, bytes, files, timeMs, logBytesMax);
  }

  public ContainerLimits withTimeMs(long ms) {
    return new ContainerLimits(
        cpuMillis, memoryBytes, pidsMax, diskBytes, filesMax, ms, logBytesMax);
  }

  public ContainerLimits withLogBytesMax(int bytes) {
    return new ContainerLimits(cpuMillis, memoryBytes, pidsMax, diskBytes, filesMax, timeMs, bytes);
  }

  public ContainerLimits withCpuMillis(int millis) {
    return new ContainerLimits(
        millis, memoryBytes, pidsMax, diskBytes, filesMax, timeMs, logBytesMax);
  }
}
