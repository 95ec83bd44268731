package network.assay.testchain.bench.oracle;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import network.assay.contracts.protocol.CurveLibrary;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.DevnetException;

/**
 * Measures the verdicts per second of committees of several sizes on one machine, and their
 * throughput when f members have crashed or submit wrong verdicts.
 */
final class OracleBench {
  private static final long BLOCK_MS = 1_000;

  private static final int PACED_PER_S = 200;

  private static final int COMPILE_S_MAX = 60;
  private static final int WARM_PARTS = 3;
  private static final int REHEARSERS = 13;
  private static final int REHEARSED = 18_000;
  private static final int TRICKLE_SHARE = 20;
  private static final int TRICKLE_PER_S = 30;

  /** The JIT compiler counts as idle if it works at most this many ms in one second. */
  private static final long COMPILES_MS = 100;

  private final Path folder;
  private final int percent;
  private final Consumer<String> progress;
  private final Map<String, Long> figures = new LinkedHashMap<>();
  private final List<Goal> goals = new ArrayList<>();
  private final Map<String, String> versions = new TreeMap<>();

  /** Creates the benchmark. {@code percent} scales the default number of verdicts. */
  OracleBench(Path folder, int percent, Consumer<String> progress) {
    this.folder = folder;
    this.percent = percent;
    this.progress = progress;
  }

  /** Measures the committees of the given sizes, out of 4, 13 and 31. */
  BenchReport run(List<Integer> sizes) {
    rehearse();
    if (sizes.contains(4)) {
      tryOut(4, 12_000, 1_000, true);
    }
    if (sizes.contains(13)) {
      tryOut(13, 12_000, 400, true);
    }
    if (sizes.contains(31)) {
      tryOut(31, 600, 1, false);
    }
    versions.put("java", Runtime.version().toString());
    versions.put(
        "secp256k1",
        CurveLibrary.find().map(library -> library.getClass().getSimpleName()).orElse("in Java"));
    Map<String, String> how =
        Map.of(
            "measured",
            "whole nodes in one process, each with TLS to all others, a durable file, the chain"
                + " followed and written by itself; evidence is replaced by one signature of the"
                + " provider a verdict, which every node checks; Anvil on the same machine with a"
                + " block a second; CPU times include all of the process, from an idle committee"
                + " to the last verdict, after at least as many that warm it up and pauses in which Java"
                + " compiles; 31 nodes share the cores, and wait several times as"
                + " long for each other as elsewhere");
    return new BenchReport("oracle", BenchReport.machine(how), versions, figures, Map.of(), goals);
  }

  /** Runs an unmeasured committee to warm up the JIT, so that the first result is not too low. */
  private void rehearse() {
    int count = REHEARSED * percent / 100;
    progress.accept(
        "%d nodes: deciding %d verdicts for Java's compiler".formatted(REHEARSERS, count));
    try (BenchedCommittee committee =
        new BenchedCommittee(folder.resolve("rehearsal"), REHEARSERS)) {
      List<OpenedJobs.Job> jobs =
          new OpenedJobs(committee.chain(), committee.contracts()).open(count);
      committee.start(REHEARSERS);
      warmUp(committee, jobs);
    }
  }

  /** Measures one committee. If it stalls, records a missed goal so that the others still run. */
  private void tryOut(int n, int verdicts, int goalPerSecond, boolean withFaults) {
    try {
      measure(n, verdicts, goalPerSecond, withFaults);
    } catch (DevnetException stuck) {
      progress.accept("%d nodes: %s".formatted(n, stuck.getMessage()));
      goals.add(Goal.atLeast(n + "_nodes_got_to_the_end", 0, 1, "runs"));
    }
  }

  private void measure(int n, int verdicts, int goalPerSecond, boolean withFaults) {
    int full = verdicts * percent / 100;
    int paced = n == 4 ? PACED_PER_S * 10 : 0;
    // Use as many verdicts as without faults, so that start-up affects both runs equally.
    int faulty = withFaults ? full : 0;
    int warm = n == 4 ? 2 * full : full;
    try (BenchedCommittee committee = new BenchedCommittee(folder.resolve("n" + n), n)) {
      int count = warm + full + paced + 2 * faulty;
      progress.accept("%d nodes: opening %d jobs".formatted(n, count));
      List<OpenedJobs.Job> all =
          new OpenedJobs(committee.chain(), committee.contracts()).open(count);
      List<OpenedJobs.Job> jobs = all.subList(warm, count);
      committee.start(n);
      versions.put("chain", committee.chainVersion());
      progress.accept("%d nodes: deciding %d verdicts to warm up".formatted(n, warm));
      warmUp(committee, all.subList(0, warm));
      progress.accept("%d nodes: deciding %d verdicts".formatted(n, full));
      Load.Result whole = new Load(committee, jobs.subList(0, full), 0).full();
      String name = n + "_nodes_";
      put(name, whole);
      goals.add(
          Goal.atLeast(
              name + "verdicts", Estimate.timed((double) whole.perSecond()), goalPerSecond, "1/s"));
      if (n != 31) {
        goals.add(
            Goal.atMost(
                name + "cpu_a_verdict_and_node",
                Estimate.timed((double) whole.nodeCpuUs()),
                300,
                "us"));
      }
      if (paced > 0) {
        Load.Result calm =
            new Load(committee, jobs.subList(full, full + paced), 0).paced(PACED_PER_S);
        figures.put(name + "calm_last_observation_to_block_p50_ms", calm.latencyMs(50));
        figures.put(name + "calm_last_observation_to_block_p99_ms", calm.latencyMs(99));
        goals.add(
            Goal.atMost(
                name + "last_observation_to_block_p50",
                Estimate.timed((double) calm.latencyMs(50)),
                BLOCK_MS + 500,
                "ms"));
      }
      if (withFaults) {
        int f = (n - 1) / 3;
        int from = full + paced;
        progress.accept("%d nodes: %d of them judge wrongly".formatted(n, f));
        share(
            name + f + "_judge_wrongly_",
            whole,
            new Load(committee, jobs.subList(from, from + faulty), f));
        committee.kill(f);
        progress.accept("%d nodes: %d of them are dead".formatted(n, f));
        share(
            name + f + "_dead_",
            whole,
            new Load(committee, jobs.subList(from + faulty, jobs.size()), 0));
      }
    }
  }

  /**
   * Warms up the JIT, which compiles code after a few thousand calls. At full load, one message
   * carries 256 verdicts, so per-message code would be compiled too late. A slow phase with many
   * small reports therefore runs first.
   */
  private void warmUp(BenchedCommittee committee, List<OpenedJobs.Job> jobs) {
    int trickle = committee.isCrowded() ? 0 : jobs.size() / TRICKLE_SHARE;
    if (trickle > 0) {
      new Load(committee, jobs.subList(0, trickle), 0).paced(TRICKLE_PER_S);
      letCompile();
    }
    int rest = jobs.size() - trickle;
    for (int part = 0; part < WARM_PARTS; part++) {
      List<OpenedJobs.Job> some =
          jobs.subList(
              trickle + part * rest / WARM_PARTS, trickle + (part + 1) * rest / WARM_PARTS);
      narrate(new Load(committee, some, 0).full());
      letCompile();
    }
  }

  private void narrate(Load.Result result) {
    progress.accept(
        "  %d verdicts/s, %d us a verdict and node, of it %d the signature and %d Java's compiler"
            .formatted(
                result.perSecond(),
                result.nodeCpuUs(),
                result.signatureCpuUs(),
                result.compilerCpuUs()));
  }

  /**
   * Pauses until the JIT compiler is idle. It gets little CPU on a busy machine, so the measurement
   * would otherwise run on partly compiled code.
   */
  private static void letCompile() {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    long before = 0;
    long now = compiler.getTotalCompilationTime();
    for (int s = 0; s < COMPILE_S_MAX && now - before > COMPILES_MS; s++) {
      Sleep.millis(1_000);
      before = now;
      now = compiler.getTotalCompilationTime();
    }
  }

  private void share(String name, Load.Result all, Load load) {
    Load.Result some = load.full();
    put(name, some);
    long percentLeft = some.perSecond() * 100 / Math.max(1, all.perSecond());
    goals.add(
        Goal.atLeast(name + "throughput_left", Estimate.timed((double) percentLeft), 60, "%"));
  }

  private void put(String name, Load.Result result) {
    narrate(result);
    figures.put(name + "verdicts_per_s", result.perSecond());
    figures.put(name + "cpu_us_a_verdict_and_node", result.nodeCpuUs());
    figures.put(name + "of_it_signature_cpu_us", result.signatureCpuUs());
    figures.put(name + "of_it_compiler_cpu_us", result.compilerCpuUs());
    figures.put(
        name + "verdicts_per_s_and_core_on_machines_of_their_own",
        1_000_000 / Math.max(1, result.nodeCpuUs()));
    figures.put(name + "chain_cpu_us_a_verdict", result.chainCpuUs());
    figures.put(name + "reports", result.reports());
    figures.put(name + "reports_sent", result.reportsSent());
    figures.put(name + "verdicts_a_report", result.verdictsAReport());
    figures.put(name + "last_observation_to_block_p50_ms", result.latencyMs(50));
  }
}
