package network.assay.testchain.devnet;

import java.util.Optional;
import network.assay.agent.engines.Engines;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;

/** Engines of dishonest token sellers. */
public final class InferenceCheats {
  private InferenceCheats() {}

  /** Runs a chat model with 4-bit weights, and skips the qualification that would refuse them. */
  public static Engine fourBitWeights(LocalModel model, EngineOptions options) {
    return Engines.open(
        model, options.with(ChatServing.llama(Optional.empty(), Optional.of("Q4_0"))));
  }
}
