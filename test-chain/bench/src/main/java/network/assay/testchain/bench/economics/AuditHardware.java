package network.assay.testchain.bench.economics;

import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * The assumptions about an oracle's hardware for large checkpoints. Rates are sustained, not peak.
 */
final class AuditHardware {
  private static final int REFERENCE_PASSES = 2;

  @Option(names = "--gpu-memory", description = "Assumed GB of the GPU that costs --gpu-cost.")
  double gpuGb = 24;

  @Option(names = "--gpu-fp32", description = "Its assumed TFLOPS in 32 bits, without TF32.")
  double gpuFp32 = 40;

  @Option(names = "--large-gpu-cost", description = "Assumed dollars that a large GPU costs a day.")
  double largeCost = 40;

  @Option(names = "--large-gpu-memory", description = "Its assumed GB.")
  double largeGb = 96;

  @Option(names = "--large-gpu-fp32", description = "Its assumed TFLOPS in 32 bits, without TF32.")
  double largeFp32 = 60;

  @Option(names = "--large-gpu-bf16", description = "Its assumed TFLOPS under vLLM.")
  double largeBf16 = 200;

  @Option(
      names = "--weights-share",
      description = "The assumed share of a GPU's memory that weights can use.")
  double weightsShare = 0.8;

  @Option(
      names = "--attention-factor",
      description = "The assumed work of a pass, relative to its products with weights.")
  double attentionFactor = 1.25;

  @Option(names = "--disk-speed", description = "Assumed GB a second from the disk into the GPU.")
  double diskGbPerS = 7;

  @Option(
      names = "--disk-cost",
      description = "Assumed dollars that a TB of that disk costs a day.")
  double diskCost = 3.3;

  @Option(
      names = "--pass-tokens",
      description = "Assumed tokens that are audited for each read of the weights.")
  double passTokens = 250_000;

  /**
   * The smallest machine that audits a model.
   *
   * @param cost dollars a day, with a disk for the weights
   */
  record Machine(int gpus, double cost, double tokensPerS) {}

  boolean isValid() {
    return weightsShare <= 1
        && Stream.of(
                gpuGb,
                gpuFp32,
                largeCost,
                largeGb,
                largeFp32,
                largeBf16,
                weightsShare,
                attentionFactor,
                diskGbPerS,
                diskCost,
                passTokens)
            .allMatch(value -> value > 0 && value < 1e9);
  }

  /**
   * A reference server on one GPU. Both of its passes use 32-bit products, and it computes nothing
   * while it reads. Empty if a layer fits neither GPU.
   */
  Optional<Machine> fromDisk(LargeModel model, double gpuCost) {
    if (model.layerGb() <= gpuGb * weightsShare) {
      return Optional.of(fromDisk(model, gpuCost, gpuFp32));
    }
    return Optional.of(fromDisk(model, largeCost, largeFp32))
        .filter(_ -> model.layerGb() <= largeGb * weightsShare);
  }

  private Machine fromDisk(LargeModel model, double gpuCost, double teraflops) {
    double computeS = REFERENCE_PASSES * attentionFactor * model.teraflopPerToken() / teraflops;
    double readS = model.weightsGb() / diskGbPerS / passTokens;
    return new Machine(1, gpuCost + diskCost(model), 1 / (computeS + readS));
  }

  /** vLLM on as many large GPUs as hold the weights. It makes one pass. */
  Machine inMemory(LargeModel model) {
    int gpus = (int) Math.ceil(model.weightsGb() / (largeGb * weightsShare));
    return new Machine(
        gpus,
        gpus * largeCost + diskCost(model),
        gpus * largeBf16 / (attentionFactor * model.teraflopPerToken()));
  }

  private double diskCost(LargeModel model) {
    return diskCost * model.weightsGb() / 1_000;
  }
}
