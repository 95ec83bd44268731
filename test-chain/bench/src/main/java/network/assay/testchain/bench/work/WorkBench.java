package network.assay.testchain.bench.work;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;

/** Runs all benchmarks of proving and checking work, and compares the results with the goals. */
final class WorkBench {
  private final int repeats;
  private final int texts;
  private final Consumer<String> progress;
  private final Map<String, Long> figures = new LinkedHashMap<>();
  private final Map<String, String> peers = new LinkedHashMap<>();
  private final List<Goal> goals = new ArrayList<>();

  /**
   * Creates the benchmark.
   *
   * @param repeats the number of times to repeat each timing; the median is reported
   * @param texts the number of texts whose embeddings are checked; 0 skips that part
   * @param progress receives a message for each step
   */
  WorkBench(int repeats, int texts, Consumer<String> progress) {
    this.repeats = repeats;
    this.texts = texts;
    this.progress = progress;
  }

  BenchReport run() {
    new CheckTimes(repeats, progress).measure(figures, goals);
    boolean hasCard = new ProverRates(repeats, progress, figures, peers, goals).measure();
    peers.put("GraVal", "published: needs 8 H200 to verify what one core does here");
    if (texts > 0) {
      new InferenceChecks(texts, progress).measure(figures, goals);
    }
    Map<String, String> machine =
        BenchReport.machine(
            Map.of(
                "gpu",
                hasCard
                    ? "measured"
                    : "none on this machine: the prover's goal, 70 % of a card's matrix rate, was"
                        + " not measured; prove_* are the processor's"));
    return new BenchReport("work", machine, versions(), figures, peers, goals);
  }

  private static Map<String, String> versions() {
    return Map.of("java", Runtime.version().toString(), "onnxruntime", OnnxProduct.VERSION);
  }
}
