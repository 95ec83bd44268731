package network.assay.testchain.bench.economics;

/** How a reference server divides a GPU's memory, as in its {@code Model} and {@code Passes}. */
record ReferenceMemory(LargeModel model, double gpuGb) {
  private static final double USABLE_SHARE = 0.9;

  /** A loaded parameter exists in BF16 and in 32 bits. */
  private static final int LOADED_BYTES = 6;

  /** What a layer's parameter takes in addition while it is converted. */
  private static final int CONVERSION_BYTES = 4;

  /** The share of the free memory that waiting texts can use. */
  private static final double TEXTS_SHARE = 0.25;

  /** A waiting token holds its embedding and its hidden state. */
  private static final int BYTES_PER_DIMENSION = 2 * Float.BYTES;

  private static final int PASS_TOKENS_MAX = 1 << 19;

  /** Each audited text is evaluated in 32 bits and in BF16. */
  static final int PRECISIONS = 2;

  /** The least memory with which the server starts. */
  static double neededBytes(LargeModel model) {
    return loadedBytes(model) + CONVERSION_BYTES * model.layerParameters();
  }

  private static double loadedBytes(LargeModel model) {
    return LOADED_BYTES * (model.embeddingParameters() + model.layerParameters());
  }

  private double usableBytes() {
    return USABLE_SHARE * gpuGb * 1e9;
  }

  boolean fits() {
    return neededBytes(model) <= usableBytes();
  }

  /** Whether the weights are read only once, at the start. */
  boolean keepsLayers() {
    return 1e9 * LOADED_BYTES * model.billions() <= usableBytes() / 2;
  }

  /** The audited tokens that share one read of the weights. */
  double tokensPerRead() {
    double bytes = TEXTS_SHARE * (usableBytes() - loadedBytes(model));
    return Math.min(PASS_TOKENS_MAX, bytes / BYTES_PER_DIMENSION / model.hiddenSize()) / PRECISIONS;
  }
}
