package network.assay.oracle.node.preflight;

import java.util.Optional;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.service.preflight.Finding;

/** Compares the oracle's settings with the chain's block time. */
final class EndpointChecks {

  /** The blocks over which the block time is averaged. Timestamps only have whole seconds. */
  private static final long PACE_BLOCKS = 64;

  private EndpointChecks() {}

  /**
   * Checks that a report can be mined and seen before the next oracle's turn to send it. Returns
   * empty if the chain has too few blocks to measure.
   */
  static Optional<Finding> stagger(RpcEndpoints rpc, long staggerMs) {
    BlockHeader head = rpc.read("the head", RpcNode::head);
    if (head.number() <= PACE_BLOCKS) {
      return Optional.empty();
    }
    return rpc.read("a block", node -> node.header(head.number() - PACE_BLOCKS))
        .map(old ->
            stagger(staggerMs, (head.timestampS() - old.timestampS()) * 1_000 / PACE_BLOCKS));
  }

  private static Finding stagger(long staggerMs, long blockMs) {
    String found = "%d ms, and a block comes every %d ms".formatted(staggerMs, blockMs);
    return staggerMs >= blockMs * 3 / 2
        ? Finding.good("staggerMs", found)
        : Finding.look(
            "staggerMs",
            found + ": several oracles pay for each report",
            "set it to %d in all oracles of the committee".formatted(2 * blockMs));
  }
}
