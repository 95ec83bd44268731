package network.assay.testchain.bench.economics;

import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.service.cli.OptionHeading;
import picocli.CommandLine.Help;
import picocli.CommandLine.Option;

/**
 * The assumptions about an oracle's hardware for large checkpoints. Rates are sustained, not peak.
 */
@OptionHeading("Hardware of audits")
final class AuditHardware {
  /** The most that an oracle sends to its reference server at once. */
  private static final int AUDITS_PER_READ = 128;

  // What unpacking and using an expert's parameter reads and writes, for each block.
  private static final int TRAFFIC_BYTES_BF16 = 13;
  private static final int TRAFFIC_BYTES_QUANTISED = 30;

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
      description = "The assumed share of a GPU's memory that weights can use under vLLM.")
  double weightsShare = 0.8;

  @Option(
      names = "--attention-factor",
      description =
          "The assumed work of a pass, relative to its products with weights. By default it follows from the text's length.",
      showDefaultValue = Help.Visibility.NEVER)
  Optional<Double> attentionFactor = Optional.empty();

  @Option(names = "--memory-speed", description = "Assumed GB a second in either GPU's memory.")
  double memoryGbPerS = 900;

  @Option(names = "--disk-speed", description = "Assumed GB a second from the disk into the GPU.")
  double diskGbPerS = 7;

  @Option(
      names = "--disk-cost",
      description = "Assumed dollars that a TB of that disk costs a day.")
  double diskCost = 3.3;

  @Option(
      names = "--audit-tokens",
      description = "Assumed tokens of one audit, prompt and answer together.")
  double auditTokens = 2_000;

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
                attentionFactor.orElse(1.0),
                memoryGbPerS,
                diskGbPerS,
                diskCost,
                auditTokens)
            .allMatch(value -> value > 0 && value < 1e9);
  }

  /**
   * A reference server on one GPU. Both of its passes use 32-bit products, and it computes nothing
   * while it reads. Empty if it starts on neither GPU.
   */
  Optional<Machine> fromDisk(LargeModel model, AuditedText text, double gpuCost) {
    return memory(model, text)
        .map(memory ->
            memory.gpuGb() == gpuGb
                ? referenceServer(memory, text, gpuCost, gpuFp32)
                : referenceServer(memory, text, largeCost, largeFp32));
  }

  /** The memory of the first GPU that has room for the text. */
  Optional<ReferenceMemory> memory(LargeModel model, AuditedText text) {
    return Stream.of(gpuGb, largeGb)
        .map(gb -> new ReferenceMemory(model, gb))
        .filter(memory -> memory.blockFor(text).isPresent())
        .findFirst();
  }

  double tokensPerRead(ReferenceMemory memory, AuditedText text) {
    double texts =
        Math.floor(memory.passTokens(memory.blockFor(text).orElseThrow()) / text.tokens());
    return text.tokens() * Math.min(texts / ReferenceMemory.PRECISIONS, AUDITS_PER_READ);
  }

  private Machine referenceServer(
      ReferenceMemory memory, AuditedText text, double gpuCost, double teraflops) {
    LargeModel model = memory.model();
    double computeS = teraflopPerToken(model, text) / teraflops;
    double unpackS = unpackedGb(model) / memoryGbPerS / memory.blockFor(text).orElseThrow();
    double readS =
        memory.keepsLayers() ? 0 : model.weightsGb() / diskGbPerS / tokensPerRead(memory, text);
    return new Machine(
        1,
        gpuCost + diskCost(model),
        1 / (ReferenceMemory.PRECISIONS * (computeS + unpackS) + readS));
  }

  private static double unpackedGb(LargeModel model) {
    return (model.billions() - model.activeBillions())
        * (model.bytesPerParameter() < 2 ? TRAFFIC_BYTES_QUANTISED : TRAFFIC_BYTES_BF16);
  }

  private double teraflopPerToken(LargeModel model, AuditedText text) {
    return attentionFactor
        .map(factor -> factor * model.teraflopPerToken())
        .orElse(model.teraflopPerToken() + model.attentionTeraflopPerToken(text.tokens()));
  }

  /** vLLM on as many large GPUs as hold the weights. It makes one pass. */
  Machine inMemory(LargeModel model, AuditedText text) {
    int gpus = (int) Math.ceil(model.weightsGb() / (largeGb * weightsShare));
    return new Machine(
        gpus, gpus * largeCost + diskCost(model), gpus * largeBf16 / teraflopPerToken(model, text));
  }

  private double diskCost(LargeModel model) {
    return diskCost * model.weightsGb() / 1_000;
  }
}
