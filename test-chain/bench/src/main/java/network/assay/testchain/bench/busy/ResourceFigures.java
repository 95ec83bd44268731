package network.assay.testchain.bench.busy;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.testchain.bench.busy.roles.AgentRole;
import network.assay.testchain.bench.busy.roles.OracleRole;
import network.assay.testchain.bench.busy.roles.ProxyRole;
import network.assay.testchain.bench.busy.roles.ResourceUse;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.bench.busy.standin.StandInEngine;

/** What the roles and the stand-ins use from this object's creation on. */
final class ResourceFigures {
  private final OperatingSystemMXBean system =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private final Map<String, List<Baseline>> roles = new LinkedHashMap<>();
  private final Instant start = Instant.now();
  private final long ownCpuNs = system.getProcessCpuTime();
  private final Testnet network;
  private final BusyLoad load;

  private record Baseline(RoleProcess process, ResourceUse before) {}

  ResourceFigures(Testnet network, BusyLoad load) {
    this.network = network;
    this.load = load;
    watch("proxy", network.proxies().stream().map(ProxyRole::process));
    watch("coordinator", Stream.of(network.coordinator().process()));
    watch("agent", network.agents().stream().map(AgentRole::process));
    watch("oracle", network.oracles().stream().map(OracleRole::process));
    // The next call returns the mean since this one.
    var _ = system.getCpuLoad();
  }

  private void watch(String role, Stream<RoleProcess> processes) {
    List<Baseline> baselines =
        processes.map(process -> new Baseline(process, process.use())).toList();
    if (!baselines.isEmpty()) {
      roles.put(role, baselines);
    }
  }

  /** How full each shared resource was. Call it when the last turn has ended. */
  void addUtilisation(Map<String, Long> figures) {
    Duration elapsed = Duration.between(start, Instant.now());
    figures.put("planned time, s", load.duration().toSeconds());
    figures.put("time until the last answer, s", elapsed.toSeconds());
    figures.put("this machine's cores, busy, %", Math.round(100 * system.getCpuLoad()));
    figures.put(
        "clients and stand-ins: CPU, s",
        Duration.ofNanos(system.getProcessCpuTime() - ownCpuNs).toSeconds());
    for (AgentRole agent : network.agents()) {
      StandInEngine engine = agent.engine();
      figures.merge(
          "busiest renderer, busy, %",
          engine.renderer().busyTime().multipliedBy(100).dividedBy(elapsed), Math::max);
      figures.merge("busiest engine, most answers at once", (long) engine.streamsMax(), Math::max);
    }
  }

  /** For one process of each role: the mean of CPU and disk, and the largest memory. */
  void addRoles(Map<String, Long> figures) {
    double runsPerDay = (double) Duration.ofDays(1).toMillis() / load.duration().toMillis();
    roles.forEach((role, baselines) -> {
      List<ResourceUse> uses =
          baselines.stream().map(each -> each.process().use().since(each.before())).toList();
      double cpuS = uses.stream().mapToLong(ResourceUse::cpuUs).average().orElseThrow() / 1e6;
      double diskMb = uses.stream().mapToLong(ResourceUse::diskBytes).average().orElseThrow() / 1e6;
      long memoryKb = uses.stream().mapToLong(ResourceUse::peakMemoryKb).max().orElseThrow();
      figures.put(role + ": CPU, s", Math.round(cpuS));
      figures.put(role + ": CPU a day, derived, minutes", Math.round(cpuS * runsPerDay / 60));
      figures.put(role + ": peak memory, MiB", memoryKb / 1_024);
      figures.put(role + ": disk growth, MB", Math.round(diskMb));
      figures.put(role + ": disk growth a day, derived, MB", Math.round(diskMb * runsPerDay));
    });
  }
}
