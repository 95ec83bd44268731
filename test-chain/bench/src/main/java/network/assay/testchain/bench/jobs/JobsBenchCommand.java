package network.assay.testchain.bench.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench jobs}: measures how fast jobs are stored, started and failed over. */
@Command(
    name = "jobs",
    description =
        "Measure durable state transitions, warm starts, failover after a node is lost, rentals, services and clusters.",
    exitCodeList = {"0:The measurements finished.", "1:A measurement failed."})
public final class JobsBenchCommand extends BenchmarkCommand {

  enum Part {
    TRANSITIONS,
    WARM,
    CONTAINER,
    LARGE,
    LOST,
    RENTAL,
    SERVICE,
    CLUSTER
  }

  @Option(
      names = "--part",
      split = ",",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}. Default: all.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--jobs",
      defaultValue = "4000",
      description = "Number of jobs whose transitions are measured. Default: ${DEFAULT-VALUE}.")
  private int jobs;

  @Option(
      names = "--starts",
      defaultValue = "15",
      description = "Number of warm starts to measure. Default: ${DEFAULT-VALUE}.")
  private int starts;

  @Option(
      names = "--large-mib",
      defaultValue = "2048",
      description =
          "Size of the large image and the large input, in MiB. Default: ${DEFAULT-VALUE}.")
  private int largeMib;

  private final Map<String, Long> figures = new LinkedHashMap<>();
  private final Map<String, String> peers = new LinkedHashMap<>();
  private final List<Goal> goals = new ArrayList<>();

  @Override
  protected int exitCode(BenchReport report) {
    return 0;
  }

  @Override
  protected BenchReport measure(Path folder) throws IOException {
    Progress progress = progress();
    if (parts.contains(Part.TRANSITIONS)) {
      Transitions.Measured m = Transitions.run(Files.createDirectory(folder.resolve("t")), jobs);
      figures.put("transitions", m.transitions());
      figures.put("transitions_ms", m.nanos() / 1_000_000);
      figures.put("transitions_per_s", m.perSecond());
      figures.put("fsync_us", m.fsyncUs());
      goals.add(
          Goal.atLeast(
              "durable job transitions, fsync on",
              Estimate.timed((double) m.perSecond()),
              3_000,
              "per s"));
    }
    if (parts.contains(Part.WARM)) {
      List<Long> ms = LiveJobs.warmMs(Files.createDirectory(folder.resolve("w")), starts, progress);
      spread("submit_to_running_builtin", ms);
      goals.add(
          Goal.atMost(
              "warm submit → running, built in, p50",
              Estimate.timed((double) median(ms)),
              300,
              "ms"));
    }
    if (parts.contains(Part.CONTAINER)) {
      container(folder, progress);
    }
    if (parts.contains(Part.LARGE)) {
      large(Files.createDirectory(folder.resolve("g")), progress);
    }
    if (parts.contains(Part.LOST)) {
      lost(Files.createDirectory(folder.resolve("l")), progress);
    }
    if (parts.contains(Part.RENTAL)) {
      rental(Files.createDirectory(folder.resolve("r")), progress);
    }
    if (parts.contains(Part.SERVICE)) {
      service(Files.createDirectory(folder.resolve("s")), progress);
    }
    if (parts.contains(Part.CLUSTER)) {
      cluster(Files.createDirectory(folder.resolve("n")), progress);
    }
    return new BenchReport("jobs", machine(), versions(), figures, peers, goals);
  }

  private void cluster(Path folder, Progress progress) throws IOException {
    try {
      ClusterSpeed.Measured measured = ClusterSpeed.measure(folder, progress);
      spread("cluster_ready", measured.readyMs());
      figures.put("cluster_direct_mbit_per_s", median(measured.direct()));
      figures.put("cluster_relayed_mbit_per_s", measured.relayed());
      peers.put("Nebula alone", median(measured.nebula()) + " Mbit/s");
      goals.add(
          Goal.atMost(
              "rent → " + ClusterSpeed.NODES + " nodes ready with a cached image, p50",
              Estimate.timed((double) median(measured.readyMs())),
              30_000,
              "ms"));
      goals.add(
          Goal.atLeast(
              "bandwidth between two nodes, over Nebula alone",
              Estimate.timed(100.0 * median(measured.direct()) / median(measured.nebula())),
              80,
              "%"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted", e);
    }
  }

  private void service(Path folder, Progress progress) throws IOException {
    try {
      ServiceSpeed.Measured measured = ServiceSpeed.measure(folder, progress);
      serviceSpeed(measured.service(), measured.caddy());
      slowClients(measured.slow());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted", e);
    }
  }

  private void serviceSpeed(ServiceSpeed.Speed service, ServiceSpeed.Speed caddy) {
    figures.put("service_requests_per_s", service.many().perS());
    figures.put("service_refused_requests", service.one().failed() + service.many().failed());
    figures.put("service_latency_p50_us", service.one().p50Us());
    figures.put("service_latency_p99_us", service.one().p99Us());
    peers.put(
        "Caddy alone",
        "%d requests/s, p50 %d µs, p99 %d µs"
            .formatted(caddy.many().perS(), caddy.one().p50Us(), caddy.one().p99Us()));
    goals.add(
        Goal.atLeast(
            "requests to a service",
            Estimate.timed((double) service.many().perS()),
            1_000,
            "per s"));
    goals.add(
        Goal.atMost(
            "latency of a service above Caddy alone, p50",
            Estimate.timed((service.one().p50Us() - caddy.one().p50Us()) / 1_000.0),
            5,
            "ms"));
  }

  private void slowClients(ServiceSpeed.Slow slow) {
    figures.put("slow_clients_caddy_growth_bytes", slow.laterGrowth().caddyBytes());
    figures.put("slow_clients_admitted", (long) slow.admitted());
    figures.put("slow_clients_growth_after_30_s_bytes", slow.growth().sumBytes());
    figures.put("slow_clients_growth_after_60_s_bytes", slow.laterGrowth().sumBytes());
    goals.add(
        Goal.atMost(
            ServiceSpeed.SLOW_CLIENTS + " slow clients, growth of all roles' and Caddy's memory",
            Math.max(slow.growth().sumBytes(), slow.laterGrowth().sumBytes()) >> 20,
            384,
            "MiB"));
  }

  private void rental(Path folder, Progress progress) throws IOException {
    try {
      RentalSpeed.Measured measured = RentalSpeed.measure(folder, progress);
      spread("rent_to_prompt", measured.promptMs());
      goals.add(
          Goal.atMost(
              "rent → a prompt with a cached image, p50",
              Estimate.timed((double) median(measured.promptMs())),
              10_000,
              "ms"));
      copy("upload", measured.relayed().upMs(), measured.direct().upMs());
      copy("download", measured.relayed().downMs(), measured.direct().downMs());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted", e);
    }
  }

  private void copy(String name, List<Long> relayedMs, List<Long> directMs) {
    figures.put(
        "relayed_" + name + "_mb_per_s", RentalSpeed.COPY_BYTES / 1_000 / median(relayedMs));
    peers.put("direct SSH, " + name, RentalSpeed.COPY_BYTES / 1_000 / median(directMs) + " MB/s");
    goals.add(
        Goal.atLeast(
            name + " through the relay, over direct SSH",
            Estimate.timed(100.0 * median(directMs) / median(relayedMs)),
            50,
            "%"));
  }

  private void container(Path folder, Progress progress) throws IOException {
    try {
      ContainerStarts.Measured ms =
          ContainerStarts.warm(
              "podman", Files.createDirectory(folder.resolve("c")), starts, progress);
      spread("submit_to_accepted_container", ms.accepted());
      spread("submit_to_running_container", ms.begun());
      goals.add(
          Goal.atMost(
              "warm submit → the container's first instruction, p50",
              Estimate.timed((double) median(ms.begun())),
              1_000,
              "ms"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted", e);
    }
  }

  private void large(Path folder, Progress progress) throws IOException {
    long bytes = (long) largeMib << 20;
    figures.put("large_bytes", bytes);
    try {
      LargeInput.Measured input =
          ContainerStarts.onNetwork(
              "podman",
              folder,
              bytes,
              progress,
              (consumer, image) -> {
                List<Long> ms = ContainerStarts.measure(consumer, image, starts).begun();
                spread("submit_to_running_large_image", ms);
                goals.add(
                    Goal.atMost(
                        "cached image of " + largeMib + " MiB, submit → first instruction, p50",
                        Estimate.timed((double) median(ms)),
                        2_000,
                        "ms"));
                return LargeInput.transfer(consumer, image, folder.resolve("input"), bytes);
              });
      figures.put("large_input_ms", input.ms());
      figures.put("large_input_memory_growth_bytes", input.growthBytes());
      goals.add(
          Goal.atMost(
              "input of " + largeMib + " MiB, growth of all roles' live memory",
              input.growthBytes() >> 20,
              64,
              "MiB"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted", e);
    }
  }

  private void lost(Path folder, Progress progress) {
    try (LostNodes nodes = new LostNodes(folder, progress)) {
      goal("device asked and silent → running elsewhere, worst", "asked_lost", nodes.askedMs(5));
      goal(
          "lost after its assignment → running elsewhere, worst",
          "assigned_lost",
          nodes.assignedMs(3));
      goal(
          "killed at work → running elsewhere unasked, worst", "killed_at_work", nodes.killedMs(3));
    }
  }

  private void goal(String name, String figure, List<Long> ms) {
    spread(figure + "_to_running_elsewhere", ms);
    goals.add(Goal.atMost(name, Estimate.timed((double) ms.getLast()), 15_000, "ms"));
  }

  private static long median(List<Long> sorted) {
    return sorted.get(sorted.size() / 2);
  }

  private void spread(String name, List<Long> sorted) {
    figures.put(name + "_count", (long) sorted.size());
    figures.put(name + "_min_ms", sorted.getFirst());
    figures.put(name + "_p50_ms", median(sorted));
    figures.put(name + "_max_ms", sorted.getLast());
  }

  private static Map<String, String> machine() {
    return BenchReport.machine(
        Map.of(
            "chain",
            "Anvil: a block for each transaction (warm start), a block each second (node lost)"));
  }

  private static Map<String, String> versions() {
    return Map.of("java", System.getProperty("java.version", "?"), "database", "PostgreSQL");
  }
}
