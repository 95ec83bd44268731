package network.assay.testchain.bench.busy;

import java.time.Instant;
import network.assay.testchain.bench.busy.roles.RoleProcess;

/** When the agent got its signal, and when its process had ended. */
record Restart(Instant signalled, Instant exited) {
  static Restart of(RoleProcess agent) {
    Instant signalled = Instant.now();
    agent.stop();
    Restart restart = new Restart(signalled, Instant.now());
    agent.startAgain();
    return restart;
  }

  /** A request without a token yet is not streaming, and must wait for the agent. */
  boolean foundStreaming(Turn turn) {
    return turn.firstToken().filter(exited::isAfter).isPresent() && turn.ended().isAfter(signalled);
  }

  /** Whether it came between a turn and the conversation's previous answer. */
  boolean directlyPrecedes(Turn turn) {
    return turn.previous().filter(exited::isAfter).isPresent() && turn.ended().isAfter(exited);
  }
}
