package network.assay.agent.execute.container;

import java.util.OptionalLong;

/**
 * The kernel's counters for a container's cgroup, read before the cgroup is removed. An unknown
 * value is empty, never 0.
 *
 * @param cpuNs CPU time in nanoseconds
 * @param memoryPeakBytes peak memory use, including the page cache
 * @param pidsPeak the peak number of processes, which older kernels do not report
 * @param pidsRefused how often a new process was refused
 * @param oomKills how many processes were killed for lack of memory
 * @param ioBytes bytes read and written on block devices
 */
public record Counters(
    OptionalLong cpuNs,
    OptionalLong memoryPeakBytes,
    OptionalLong pidsPeak,
    OptionalLong pidsRefused,
    OptionalLong oomKills,
    OptionalLong ioBytes) {

  public static Counters unknown() {
    OptionalLong none = OptionalLong.empty();
    return new Counters(none, none, none, none, none, none);
  }

  public boolean oom() {
    return oomKills.orElse(0) > 0;
  }

  public boolean pidsHit() {
    return pidsRefused.orElse(0) > 0;
  }
}
