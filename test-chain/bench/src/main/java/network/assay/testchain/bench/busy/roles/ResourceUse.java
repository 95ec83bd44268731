package network.assay.testchain.bench.busy.roles;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import network.assay.testchain.bench.gateway.CpuTimes;

/**
 * What a role has used, together with its child processes such as PostgreSQL.
 *
 * @param peakMemoryKb resident memory; zero on systems other than Linux
 */
public record ResourceUse(long cpuUs, long peakMemoryKb, long diskBytes) {
  static final ResourceUse NONE = new ResourceUse(0, 0, 0);

  /** PostgreSQL's processes share most of their memory, so each child counts with its share. */
  static ResourceUse ofProcess(ProcessHandle process) {
    long childrenKb =
        process.descendants().mapToLong(child -> memoryKb(child, "smaps_rollup", "Pss:")).sum();
    return new ResourceUse(
        CpuTimes.totalUs(process), memoryKb(process, "status", "VmHWM:") + childrenKb, 0);
  }

  static ResourceUse ofFolder(Path folder) {
    return new ResourceUse(0, 0, bytes(folder.toFile()));
  }

  /** Adds what was used at another time, so the memory is the larger of the two. */
  ResourceUse and(ResourceUse other) {
    return new ResourceUse(
        cpuUs + other.cpuUs,
        Math.max(peakMemoryKb, other.peakMemoryKb),
        diskBytes + other.diskBytes);
  }

  public ResourceUse since(ResourceUse before) {
    return new ResourceUse(cpuUs - before.cpuUs, peakMemoryKb, diskBytes - before.diskBytes);
  }

  private static long memoryKb(ProcessHandle process, String file, String field) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid(), file)).stream()
          .filter(line -> line.startsWith(field))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException _) {
      return 0;
    }
  }

  /** Unlike {@link Files#walk}, this tolerates files that a running role deletes. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(ResourceUse::bytes).sum();
  }
}
