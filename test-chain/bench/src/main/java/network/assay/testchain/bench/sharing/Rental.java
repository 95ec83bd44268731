package network.assay.testchain.bench.sharing;

/** A simulated order to rent one GPU. The sale is lost if no GPU is available at that time. */
record Rental(long atMs, long durationMs) {
  /** The hourly rent, in token base units. */
  static final long PER_HOUR = 600_000;

  /** Returns the rent earned from {@code startMs} until the rental or the simulation ends. */
  long amount(long startMs, long endOfRunMs) {
    return PER_HOUR * Math.clamp(endOfRunMs - startMs, 0, durationMs) / Demand.HOUR_MS;
  }
}
