package network.assay.testchain.bench.economics;

/**
 * The assumptions about one checkpoint.
 *
 * @param activeBillions the parameters that one token uses
 * @param bytesPerParameter as published: 2 for BF16, 1 for FP8
 * @param price dollars for a million sold tokens, input and output together
 */
record LargeModel(
    int billions, double activeBillions, int layers, double bytesPerParameter, double price) {
  /** The layer in BF16, and again in 32 bits. */
  private static final int LAYER_BYTES_PER_PARAMETER = 6;

  LargeModel {
    if (!(activeBillions > 0
        && activeBillions <= billions
        && layers > 0
        && bytesPerParameter > 0
        && price > 0)) {
      throw new IllegalArgumentException(
          "Use values above 0, and no more active parameters than there are in all.");
    }
  }

  /** Parses the five values in their order, joined by colons. */
  static LargeModel parse(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length != 5) {
      throw new IllegalArgumentException("Use five values, such as 30:3:48:2:0.1.");
    }
    return new LargeModel(
        Integer.parseInt(parts[0]),
        Double.parseDouble(parts[1]),
        Integer.parseInt(parts[2]),
        Double.parseDouble(parts[3]),
        Double.parseDouble(parts[4]));
  }

  double weightsGb() {
    return billions * bytesPerParameter;
  }

  /** The memory in which a reference server evaluates one layer. */
  double layerGb() {
    return (double) LAYER_BYTES_PER_PARAMETER * billions / layers;
  }

  /** One multiplication and one addition for each active parameter, in one pass. */
  double teraflopPerToken() {
    return 2 * activeBillions / 1_000;
  }
}
