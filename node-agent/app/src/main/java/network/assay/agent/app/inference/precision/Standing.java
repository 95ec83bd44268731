package network.assay.agent.app.inference.precision;

import network.assay.contracts.protocol.Bytes32;

/**
 * What the agent has learned about one model's precision.
 *
 * @param engine identifies the engine that last passed a trial or lost the tier, or is zero
 * @param isLowered whether too many of its sales have failed
 * @param sinceMs Unix time of the last change, or of the last trial's start
 */
public record Standing(Bytes32 engine, boolean isLowered, long sinceMs) {
  static final Standing NEW = new Standing(Bytes32.ZERO, false, 0);

  public Standing tried(long nowMs) {
    return new Standing(engine, isLowered, nowMs);
  }
}
