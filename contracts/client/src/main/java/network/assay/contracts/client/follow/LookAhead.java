package network.assay.contracts.client.follow;

import java.util.List;

/** The result of polling an endpoint for new blocks. */
sealed interface LookAhead {
  /** Returns the number of the endpoint's latest block. */
  long head();

  record Idle(long head) implements LookAhead {}

  /** The endpoint's head is below the last delivered block, on the same branch. */
  record Behind(long head) implements LookAhead {}

  /** New blocks extend the delivered chain. */
  record Next(long head, List<BlockLogs> blocks) implements LookAhead {}

  /** A reorganisation removed the delivered blocks above {@code ancestor}. */
  record Reorganised(long head, long ancestor) implements LookAhead {}
}
