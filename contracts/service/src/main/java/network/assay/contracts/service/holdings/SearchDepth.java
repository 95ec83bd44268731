package network.assay.contracts.service.holdings;

/**
 * How many requests a search of an account's history may take from an endpoint with a narrow log
 * range.
 */
public enum SearchDepth {
  /** A few dozen, for a service that answers anyone. */
  QUICK,

  /** A few thousand. If the whole chain needs more, it searches the last days. */
  USUAL,

  ALL
}
