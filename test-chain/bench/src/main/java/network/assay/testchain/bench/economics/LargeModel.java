package network.assay.testchain.bench.economics;

/**
 * The assumptions about one checkpoint.
 *
 * @param activeBillions the parameters that one token uses
 * @param bytesPerParameter as published: 2 for BF16, 1 for FP8
 * @param price dollars for a million sold tokens, input and output together
 * @param hiddenSize the width of a token's hidden state
 * @param attentionWidth the width of all query heads together
 */
record LargeModel(
    int billions,
    double activeBillions,
    int layers,
    double bytesPerParameter,
    double price,
    int hiddenSize,
    int attentionWidth) {
  private static final int VOCABULARY = 150_000;

  LargeModel {
    if (!(activeBillions > 0
        && activeBillions <= billions
        && layers > 0
        && bytesPerParameter > 0
        && price > 0
        && hiddenSize > 0
        && attentionWidth > 0
        && embeddings(hiddenSize) < billions * 1e9)) {
      throw new IllegalArgumentException(
          "Use values above 0, and no more active or embedding parameters than there are in all.");
    }
  }

  /** Parses the values in their order, joined by colons. The last defaults to the one before. */
  static LargeModel parse(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length != 6 && parts.length != 7) {
      throw new IllegalArgumentException(
          "Use six or seven values, such as 30:3:48:2:0.1:2048:4096.");
    }
    return new LargeModel(
        Integer.parseInt(parts[0]),
        Double.parseDouble(parts[1]),
        Integer.parseInt(parts[2]),
        Double.parseDouble(parts[3]),
        Double.parseDouble(parts[4]),
        Integer.parseInt(parts[5]),
        Integer.parseInt(parts[parts.length - 1]));
  }

  double weightsGb() {
    return billions * bytesPerParameter;
  }

  /** Input and output have a matrix each. */
  private static double embeddings(int hiddenSize) {
    return 2.0 * VOCABULARY * hiddenSize;
  }

  double embeddingParameters() {
    return embeddings(hiddenSize);
  }

  double layerParameters() {
    return (billions * 1e9 - embeddingParameters()) / layers;
  }

  /** A token's query meets, on average, the keys and the values of half of its text. */
  double attentionTeraflopPerToken(double textTokens) {
    return 2.0 * layers * attentionWidth * textTokens / 1e12;
  }

  /** One multiplication and one addition for each active parameter, in one pass. */
  double teraflopPerToken() {
    return 2 * activeBillions / 1_000;
  }
}
