package network.assay.agent.app.inference.precision;

import network.assay.contracts.protocol.Bytes32;

/**
 * What the agent has learned about one model's precision.
 *
 * @param passedEngine identifies the engine that passed the last trial, or is zero
 * @param isLowered whether too many sales have failed since then
 * @param sinceMs Unix time of the last change, or of the last trial's start
 */
public record Standing(Bytes32 passedEngine, boolean isLowered, long sinceMs) {
  static final Standing NEW = new Standing(Bytes32.ZERO, false, 0);

  public Standing lowered(long nowMs) {
    return new Standing(passedEngine, true, nowMs);
  }

  public Standing tried(long nowMs) {
    return new Standing(passedEngine, isLowered, nowMs);
  }
}
