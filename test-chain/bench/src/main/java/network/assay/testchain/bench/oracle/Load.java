package network.assay.testchain.bench.oracle;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.DevnetException;

/**
 * Generates load for a committee: every oracle node checks each job's provider signature and
 * submits a verdict. The measurement runs from an idle committee to the last verdict on chain. A
 * later start would count verdicts whose work was already half done.
 */
final class Load {
  private static final long STUCK_MS = 90_000;
  private static final long FILLED_MS = 4_000;

  /** The final wait, so that the CPU time includes the nodes' processing of the last report. */
  private static final long FOLLOWED_MS = 1_500;

  /** How often the threads that submit verdicts poll. A shorter interval would slow the nodes. */
  private static final long POLL_MS = 20;

  /** The minimum number of verdicts in flight: eight full reports, enough to saturate the nodes. */
  private static final int UNDER_WAY_MIN = 2_048;

  /** The minimum number of verdicts in flight for a large committee, whose reports are slow. */
  private static final int CROWDED_UNDER_WAY_MIN = 160;

  /**
   * The result of one load run.
   *
   * @param perSecond verdicts that reached the chain per second
   * @param nodeCpuUs this whole process's CPU time per verdict and running node
   * @param compilerCpuUs the JIT compiler's part of nodeCpuUs, which shrinks the longer a node runs
   * @param signatureCpuUs the part of nodeCpuUs spent checking the provider's signature; this is
   *     library code, so it indicates the machine's speed
   * @param chainCpuUs the chain's CPU time per verdict
   * @param reportsSent the report transactions of all nodes; more than one per report wastes gas
   * @param latencyMs the sorted times from a quorum's submission of a verdict until it is on chain
   */
  record Result(
      long perSecond,
      long nodeCpuUs,
      long compilerCpuUs,
      long signatureCpuUs,
      long chainCpuUs,
      long verdicts,
      long reports,
      long reportsSent,
      List<Long> latencyMs) {
    long verdictsAReport() {
      return verdicts / Math.max(1, reports);
    }

    long latencyMs(int percent) {
      return latencyMs.get((latencyMs.size() - 1) * percent / 100);
    }
  }

  private record Moment(
      long atNs, long cpuNs, long compilerNs, long chainCpuNs, long reportsSent) {}

  private final BenchedCommittee committee;
  private final List<OpenedJobs.Job> jobs;
  private final int wrong;
  private final AtomicIntegerArray observed;
  private final AtomicLongArray lastNeededNs;
  private final AtomicLong feedersNs = new AtomicLong();
  private volatile boolean failed;

  /** Creates a load in which the last {@code wrong} nodes submit only wrong verdicts. */
  Load(BenchedCommittee committee, List<OpenedJobs.Job> jobs, int wrong) {
    this.committee = committee;
    this.jobs = jobs;
    this.wrong = wrong;
    this.observed = new AtomicIntegerArray(jobs.size());
    this.lastNeededNs = new AtomicLongArray(jobs.size());
  }

  /**
   * Runs at the committee's maximum rate. Four seconds' worth of verdicts are kept in flight, which
   * fills the blocks without building a backlog.
   */
  Result full() {
    int least = committee.isCrowded() ? CROWDED_UNDER_WAY_MIN : UNDER_WAY_MIN;
    try (ReportWatch watch = committee.watch()) {
      return run(watch, () -> (int) (watch.verdicts() + Math.max(least, watch.since(FILLED_MS))));
    }
  }

  Result paced(int perSecond) {
    long began = System.nanoTime();
    try (ReportWatch watch = committee.watch()) {
      return run(
          watch, () -> (int) ((System.nanoTime() - began) / 1_000 * perSecond / 1_000_000) + 1);
    }
  }

  private Result run(ReportWatch watch, IntSupplier allowed) {
    Moment first = moment();
    List<Thread> feeders = new ArrayList<>();
    for (int i = 0; i < committee.engines().size(); i++) {
      int node = i;
      feeders.add(Thread.ofPlatform().name("bench-node-" + i).start(() -> feed(node, allowed)));
    }
    await(watch, jobs.size());
    feeders.forEach(Load::join);
    Sleep.millis(FOLLOWED_MS);
    return result(watch, first, moment());
  }

  private void feed(int node, IntSupplier allowed) {
    OracleEngine engine = committee.engines().get(node);
    Eip712Domain market = committee.contracts().deployment().marketDomain();
    boolean lies = node >= committee.engines().size() - wrong;
    int now = 0;
    for (int i = 0; i < jobs.size() && !failed; i++) {
      OpenedJobs.Job job = jobs.get(i);
      for (; i >= now && !failed; now = allowed.getAsInt()) {
        Sleep.millis(POLL_MS);
      }
      if (!job.isSigned(market)) {
        failed = true;
        throw new IllegalStateException("a signature of the provider is invalid");
      }
      while (!engine.observe(
          committee.epoch(), lies ? job.wrongVerdict() : job.verdict(), job.leaf())) {
        Sleep.millis(POLL_MS);
      }
      if (!lies && observed.incrementAndGet(i) == committee.quorum()) {
        lastNeededNs.set(i, System.nanoTime());
      }
    }
    feedersNs.addAndGet(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted", e);
    }
  }

  private void await(ReportWatch watch, long verdicts) {
    long before = watch.verdicts();
    long sinceNs = System.nanoTime();
    while (watch.verdicts() < verdicts) {
      if (watch.verdicts() > before) {
        before = watch.verdicts();
        sinceNs = System.nanoTime();
      }
      if (failed || System.nanoTime() - sinceNs > STUCK_MS * 1_000_000) {
        failed = true;
        throw new DevnetException(
            "no verdict came on chain for %d ms: %d of %d are there"
                .formatted(STUCK_MS, before, jobs.size()));
      }
      Sleep.millis(5);
    }
  }

  private Moment moment() {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return new Moment(
        System.nanoTime(),
        system.getProcessCpuTime(),
        compilerNs(),
        committee.chainCpuNs(),
        committee.engines().stream()
            .mapToLong(node -> node.metrics().counted("reports_sent"))
            .sum());
  }

  private Result result(ReportWatch watch, Moment first, Moment last) {
    long verdicts = jobs.size();
    long ns = watch.seen().getLast().atNs() - first.atNs();
    int nodes = committee.engines().size();
    return new Result(
        verdicts * 1_000_000_000 / ns,
        (last.cpuNs() - first.cpuNs()) / 1_000 / verdicts / nodes,
        (last.compilerNs() - first.compilerNs()) / 1_000 / verdicts / nodes,
        feedersNs.get() / 1_000 / verdicts / nodes,
        (last.chainCpuNs() - first.chainCpuNs()) / 1_000 / verdicts,
        verdicts,
        watch.seen().size(),
        last.reportsSent() - first.reportsSent(),
        latencies(watch));
  }

  /** Returns the JIT compiler's CPU time so far, or 0 if /proc does not list the threads. */
  private static long compilerNs() {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      return threads.mapToLong(Load::compilerNs).sum();
    } catch (IOException e) {
      return 0;
    }
  }

  private static long compilerNs(Path thread) {
    try {
      boolean compiles = Files.readString(thread.resolve("comm")).matches("C[12] Comp.*\\s*");
      return compiles
          ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
          : 0;
    } catch (IOException ended) {
      return 0;
    }
  }

  private List<Long> latencies(ReportWatch watch) {
    Map<Long, Integer> indexOf = new HashMap<>();
    for (int i = 0; i < jobs.size(); i++) {
      indexOf.put(jobs.get(i).id(), i);
    }
    List<Long> latencies = new ArrayList<>();

    for (ReportWatch.Seen report : watch.seen()) {

      for (Outcome.Entry entry : outcome(report.seq()).entries()) {
        int job = indexOf.getOrDefault(entry.verdict().jobId(), -1);
        if (job >= 0) {
          latencies.add((report.atNs() - lastNeededNs.get(job)) / 1_000_000);
        }
      }
    }
    if (latencies.isEmpty()) {
      throw new DevnetException("no report had one of these verdicts: nothing was measured");
    }
    latencies.sort(Long::compare);
    return latencies;
  }

  private Outcome outcome(long seq) {
    return committee
        .store(0)
        .inTransaction(tx -> CommitteeStore.decision(tx, committee.epoch(), seq))
        .map(decision -> CommitteeManager.outcome(decision.message()))
        .orElseThrow();
  }
}
