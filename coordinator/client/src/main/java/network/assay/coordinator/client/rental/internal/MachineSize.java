package network.assay.coordinator.client.rental.internal;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.admission.Resource;

/** The cores, memory and GPUs that a rental orders, or that a login shows. */
public record MachineSize(long cpuMillis, long memoryBytes, long gpus) {
  private static final Pattern LINE =
      Pattern.compile("(?m)^assay-size ([0-9]{1,9}) ([0-9]{1,18}) ([0-9]{1,4})$");

  /**
   * Needs only the shell's built-in commands. It reads the limits of cgroup v2 or v1. WSL and
   * Jetson have one device for all GPUs, which counts as any number.
   */
  static final String SCRIPT =
      """
      cpu=0; gpus=0; c=/sys/fs/cgroup; quota=; most=
      while read -r key rest; do [ "$key" != processor ] || cpu=$((cpu + 1000)); done </proc/cpuinfo
      read -r key memory rest </proc/meminfo; memory=$((memory * 1024))
      {
        read -r quota period <$c/cpu.max || { read -r quota <$c/cpu/cpu.cfs_quota_us; read -r period <$c/cpu/cpu.cfs_period_us; }
        read -r most <$c/memory.max || read -r most <$c/memory/memory.limit_in_bytes
        [ "$quota" -gt 0 ] && [ $((quota * 1000 / period)) -lt $cpu ] && cpu=$((quota * 1000 / period))
        [ "$most" -lt $memory ] && memory=$most
      } 2>/dev/null
      for node in /dev/nvidia[0-9]*; do [ ! -c "$node" ] || gpus=$((gpus + 1)); done
      for node in /dev/dxg /dev/nvmap; do [ ! -e $node ] || gpus=9999; done
      echo; echo assay-size $cpu $memory $gpus
      """;

  static MachineSize of(ContainerJob job) {
    return new MachineSize(job.limits().cpuMillis(), job.limits().memoryBytes(), job.gpus());
  }

  /** Finds the line of {@link #SCRIPT} in a machine's output. */
  static Optional<MachineSize> parse(String output) {
    return LINE.matcher(output)
        .results()
        .findFirst()
        .map(line ->
            new MachineSize(
                Long.parseLong(line.group(1)),
                Long.parseLong(line.group(2)),
                Long.parseLong(line.group(3))));
  }

  /** The kernel keeps some of a host's memory for itself, so nine tenths are enough. */
  boolean meets(MachineSize ordered) {
    return cpuMillis >= ordered.cpuMillis
        && memoryBytes >= ordered.memoryBytes / 10 * 9
        && gpus >= ordered.gpus;
  }

  @Override
  public String toString() {
    return "cores: %s, memory: %s, GPUs: %d"
        .formatted(
            BigDecimal.valueOf(cpuMillis, 3).stripTrailingZeros().toPlainString(),
            Resource.MEMORY.format(memoryBytes),
            gpus);
  }
}
