package network.assay.oracle.inference.workload;

/**
 * How an operator runs a model.
 *
 * @param slots requests served at once
 * @param threads CPU threads; 0 leaves the choice to the engine
 */
public record EngineOptions(int slots, int threads, ChatServing chat) {
  public EngineOptions(int slots, int threads) {
    this(slots, threads, ChatServing.DEFAULT);
  }

  public EngineOptions with(ChatServing choices) {
    return new EngineOptions(slots, threads, choices);
  }
}
