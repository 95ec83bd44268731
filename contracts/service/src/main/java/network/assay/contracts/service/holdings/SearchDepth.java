package network.assay.contracts.service.holdings;

/** How far the chain is searched for what an index does not cover. */
public enum SearchDepth {
  /** Not at all, for a service that answers anyone. */
  NONE,

  /** Completely, unless a narrow log range allows only the last days. */
  USUAL,

  ALL
}
