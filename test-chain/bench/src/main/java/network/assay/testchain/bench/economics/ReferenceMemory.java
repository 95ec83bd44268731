package network.assay.testchain.bench.economics;

import java.util.List;
import java.util.Optional;

/** Estimates how a reference server divides a GPU's memory. The server itself measures it. */
record ReferenceMemory(LargeModel model, double gpuGb) {
  private static final double USABLE_SHARE = 0.9;

  /** The share of the memory beside the weights that texts can use. */
  private static final double TEXTS_SHARE = 0.85;

  /** An unpacked parameter exists in BF16 and in 32 bits. */
  private static final int UNPACKED_BYTES = 6;

  /** A waiting token holds its embedding and its hidden state. */
  private static final int BYTES_PER_DIMENSION = 2 * Float.BYTES;

  /** Three copies of one layer's keys and values, each 1,024 wide. */
  private static final int CACHE_BYTES = 3 * 2 * 1_024 * Float.BYTES;

  /** For each token of the text and each of the block. */
  private static final int MASK_BYTES = 9;

  private static final int PASS_TOKENS_MAX = 1 << 19;

  /** The sizes of a block, with the fastest first. */
  static final List<Integer> BLOCKS = List.of(4_096, 1_024, 256);

  /** Each audited text is evaluated in 32 bits and in BF16. */
  static final int PRECISIONS = 2;

  /** The embeddings and one layer, of which the active part counts as unpacked. */
  static double neededBytes(LargeModel model) {
    return UNPACKED_BYTES * model.embeddingParameters() + layerBytes(model);
  }

  private static double layerBytes(LargeModel model) {
    double active = model.activeBillions() / model.billions();
    return model.layerParameters()
        * (active * UNPACKED_BYTES + (1 - active) * model.bytesPerParameter());
  }

  private double usableBytes() {
    return USABLE_SHARE * gpuGb * 1e9;
  }

  /** Whether the weights are read only once, at the start. */
  boolean keepsLayers() {
    return neededBytes(model) + (model.layers() - 1) * layerBytes(model) <= usableBytes() / 2;
  }

  /** The tokens that one pass can hold with such blocks. */
  double passTokens(int block) {
    double tokenBytes = BYTES_PER_DIMENSION * model.hiddenSize() + CACHE_BYTES + MASK_BYTES * block;
    return Math.min(
        PASS_TOKENS_MAX, TEXTS_SHARE * (usableBytes() - neededBytes(model)) / tokenBytes);
  }

  /** The largest block with which this text fits; empty if it does not. */
  Optional<Integer> blockFor(AuditedText text) {
    return BLOCKS.stream().filter(block -> passTokens(block) >= text.tokens()).findFirst();
  }
}
