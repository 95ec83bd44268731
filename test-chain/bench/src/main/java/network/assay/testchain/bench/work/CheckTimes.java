package network.assay.testchain.bench.work;

import java.io.ByteArrayInputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import network.assay.contracts.protocol.work.MatrixDraw;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.gemm.GemmCheck;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;

/**
 * Measures the CPU time and memory that an oracle needs to check a GPU challenge's sampled rows.
 */
final class CheckTimes {
  private static final int WARM_SIZE = 2_048;
  private static final int WARM_CHECKS = 30;

  private final int repeats;
  private final Consumer<String> progress;
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  CheckTimes(int repeats, Consumer<String> progress) {
    this.repeats = repeats;
    this.progress = progress;
  }

  /** Measures checking three rounds of 128 rows on one core, including operand generation. */
  void measure(Map<String, Long> figures, List<Goal> goals) {
    progress.accept("warming up");
    SampleWork warm = SampleWork.of(WARM_SIZE);
    for (int i = 0; i < WARM_CHECKS; i++) {
      check(warm);
    }
    measure(4_096, 150, figures, goals);
    measure(8_192, 500, figures, goals);
    measure(16_384, 2_000, figures, goals);
  }

  private void measure(int n, long goalMs, Map<String, Long> figures, List<Goal> goals) {
    progress.accept("computing the rows of n = " + n);
    SampleWork work = SampleWork.of(n);
    progress.accept("checking them");
    long[] cpuMs = new long[repeats];
    long[] wallMs = new long[repeats];
    check(work);
    for (int i = 0; i < repeats; i++) {
      long cpu = threads.getCurrentThreadCpuTime();
      long wall = System.nanoTime();
      check(work);
      wallMs[i] = (System.nanoTime() - wall) / 1_000_000;
      cpuMs[i] = (threads.getCurrentThreadCpuTime() - cpu) / 1_000_000;
    }
    Arrays.sort(cpuMs);
    Arrays.sort(wallMs);
    long liveKib = LiveMemory.mostBytes(() -> check(work)) >> 10;
    figures.put("check_n" + n + "_cpu_ms", cpuMs[repeats / 2]);
    figures.put("check_n" + n + "_wall_ms", wallMs[repeats / 2]);
    figures.put("check_n" + n + "_live_kib", liveKib);
    figures.put("opening_n" + n + "_bytes", (long) work.opening().length);
    String what = "check of a GPU challenge, n = " + n;
    goals.add(
        Goal.atMost(
            what + ", one core", Estimate.timed((double) cpuMs[repeats / 2]), goalMs, "ms"));
    long rowsKib = (long) MatrixDraw.ROWS * n * Integer.BYTES / 1_024;
    goals.add(Goal.atMost(what + ", memory beside a round's opened rows", liveKib, rowsKib, "KiB"));
  }

  private static void check(SampleWork work) {
    Finding finding =
        GemmCheck.check(
            work.commit(),
            work.draw(),
            new SecureRandom(),
            new ByteArrayInputStream(work.opening()));
    if (!finding.holds()) {
      throw new IllegalStateException("honest rows were not accepted: " + finding);
    }
  }
}
