package network.assay.testchain.bench.economics;

/**
 * What one audit evaluates.
 *
 * @param price the dollars of sales that a million such tokens stand for
 * @param requestDollars the provider's price of one request
 */
record AuditedText(double tokens, double price, double requestDollars) {
  /**
   * With 98,000 cached tokens at a tenth of the price, 2,000 new ones and an answer of 500, at
   * $0.30 and $1.20 a million.
   */
  private static final double TURN_DOLLARS = 0.0041;

  private static final int TURN_TOKENS = 2_500;
  private static final int PROMPT_TOKENS = 100_000;

  /** One request, which is audited alone. */
  AuditedText(double tokens, double price) {
    this(tokens, price, tokens * price / 1e6);
  }

  /**
   * A run of a coding agent's turns is audited as its last text. Its middle turn has the usual
   * prompt.
   */
  static AuditedText ofCodingAgent(int turns) {
    double tokens = PROMPT_TOKENS + TURN_TOKENS * turns / 2.0;
    return new AuditedText(tokens, 1e6 * turns * TURN_DOLLARS / tokens, TURN_DOLLARS);
  }
}
