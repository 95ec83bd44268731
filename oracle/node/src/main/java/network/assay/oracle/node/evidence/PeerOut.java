package network.assay.oracle.node.evidence;

import network.assay.contracts.wire.PeerMessage;

/** Sends messages to other oracles. It never blocks, and may drop messages. */
public interface PeerOut {
  /** Sends a message to every other member of the epoch's committee. */
  void broadcast(long epoch, PeerMessage message);

  void send(long epoch, int index, PeerMessage message);

  /** Whether enough peers for a quorum receive this node's messages as fast as it sends them. */
  default boolean isHeard(long epoch) {
    return true;
  }
}
