package network.assay.testchain.bench.work;

import ai.onnxruntime.OrtException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import network.assay.agent.gpu.matrix.EngineException;
import network.assay.agent.gpu.matrix.Engines;
import network.assay.agent.gpu.matrix.MatrixEngine;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;

/** Measures the time of a round of matrix work on each engine that this machine has. */
final class ProverRates {
  private static final int PROCESSOR_SIZE = 1_024;
  private static final int TUNED_SIZE = 8_192;
  private static final int CARD_SIZE = 16_384;

  private final int repeats;
  private final Consumer<String> progress;
  private final Map<String, Long> figures;
  private final Map<String, String> peers;
  private final List<Goal> goals;
  private boolean hasCard;

  ProverRates(
      int repeats,
      Consumer<String> progress,
      Map<String, Long> figures,
      Map<String, String> peers,
      List<Goal> goals) {
    this.repeats = repeats;
    this.progress = progress;
    this.figures = figures;
    this.peers = peers;
    this.goals = goals;
  }

  /**
   * Measures each engine, and compares it with the optimized library for its device.
   *
   * @return whether a GPU was found
   */
  boolean measure() {
    for (String engine : List.of("java", "opencl", "cuda", "cuda-bf16", "cublas")) {
      prove(engine);
    }
    besideOnnxRuntime();
    for (String engine : List.of("cublas", "cuda", "cuda_bf16", "opencl")) {
      besideCublas(engine);
    }
    return hasCard;
  }

  private void prove(String name) {
    try (MatrixEngine engine = Engines.open(name, 0)) {
      hasCard |= engine.isCard();
      prove(name, engine, engine.isCard() ? CARD_SIZE : PROCESSOR_SIZE);
    } catch (EngineException e) {
      progress.accept("not measured: " + e.getMessage());
    }
  }

  private void prove(String name, MatrixEngine engine, int n) {
    progress.accept("proving on " + engine.describe());
    Bytes32 _ = engine.round(Keccak.hashUtf8("warm"), n);
    long roundUs =
        medianUs(() -> {
          Bytes32 _ = engine.round(Keccak.hashUtf8("measured"), n);
        });
    long productUs = medianUs(() -> engine.multiplyOnly(n));
    String figure = "prove_" + name.replace('-', '_') + "_n" + n;
    figures.put(figure + "_round_us", roundUs);
    figures.put(figure + "_mops", mops(n, roundUs));
    figures.put(figure + "_product_alone_mops", mops(n, productUs));
    figures.put(figure + "_matrix_rate_percent", productUs * 100 / roundUs);
  }

  /** Compares a whole GPU round, hashing included, with cuBLASLt's multiplication alone. */
  private void besideCublas(String engine) {
    Long library = figures.get("prove_cublas_n" + CARD_SIZE + "_product_alone_mops");
    Long round = figures.get("prove_" + engine + "_n" + CARD_SIZE + "_mops");
    if (library != null && round != null) {
      long share = round * 100 / library;
      figures.put("prove_" + engine + "_percent_of_cublas", share);
      if (engine.equals("cublas")) {
        goals.add(
            Goal.atLeast(
                "a round over cuBLASLt's product", Estimate.timed((double) share), 70, "%"));
      }
    }
  }

  private void besideOnnxRuntime() {
    try (OnnxProduct small = new OnnxProduct(PROCESSOR_SIZE);
        OnnxProduct peer = new OnnxProduct(TUNED_SIZE);
        MatrixEngine engine = Engines.open("onnx", 0)) {
      small.multiply();
      figures.put(peerFigure(PROCESSOR_SIZE), mops(PROCESSOR_SIZE, medianUs(small::multiply)));
      prove("onnx", engine, TUNED_SIZE);
      progress.accept("multiplying with " + OnnxProduct.NAME);
      peer.multiply();
      long peerMops = mops(TUNED_SIZE, medianUs(peer::multiply));
      figures.put(peerFigure(TUNED_SIZE), peerMops);
      String ours = "prove_onnx_n" + TUNED_SIZE;
      long share = figures.getOrDefault(ours + "_product_alone_mops", 0L) * 100 / peerMops;
      figures.put(
          ours + "_round_percent_of_peer",
          figures.getOrDefault(ours + "_mops", 0L) * 100 / peerMops);
      goals.add(
          Goal.atLeast(
              "the challenge's product over ONNX Runtime's",
              Estimate.timed((double) share),
              70,
              "%"));
      peers.put(
          OnnxProduct.NAME,
          "measured in this run, on all processors: 8-bit integers, with operands and result in place;"
              + " our product also generates its operands and reads the result");
    } catch (OrtException e) {
      throw new IllegalStateException(OnnxProduct.NAME + " does not run here", e);
    }
  }

  private static String peerFigure(int n) {
    return "peer_onnxruntime_n" + n + "_product_alone_mops";
  }

  private static long mops(int n, long us) {
    return 2L * n * n * n / us;
  }

  private long medianUs(Runnable work) {
    long[] timesUs = new long[repeats];
    for (int i = 0; i < repeats; i++) {
      long start = System.nanoTime();
      work.run();
      timesUs[i] = Math.max(1, (System.nanoTime() - start) / 1_000);
    }
    Arrays.sort(timesUs);
    return timesUs[repeats / 2];
  }
}
