package network.assay.agent.app.inference;

import java.time.Instant;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Bytes32;

/** A committed window whose pay should have arrived. */
record OverdueWindow(Bytes32 id, long dueS, Cause cause) {
  enum Cause {
    UNRELEASED("This agent must release it. Check its gas and its RPC endpoints."),
    DEMANDED(
        "Not every oracle has its demanded responses. Check your connection to them, or ask their operators."),
    UNCLEARED("The oracles have not cleared it. Ask the network's team to run assay doctor.");

    private final String remedy;

    Cause(String remedy) {
      this.remedy = remedy;
    }
  }

  /** Oracles clear a small window, or one with a silent certifier, up to voteS after its hold. */
  static long dueS(long committedAt, InferenceParams params) {
    return committedAt + 2 * params.holdS() + params.voteS();
  }

  String describe() {
    return "The pay of window %s was due at %s. %s"
        .formatted(id, Instant.ofEpochSecond(dueS), cause.remedy);
  }
}
