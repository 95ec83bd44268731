package network.assay.oracle.node.preflight;

import java.util.Optional;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.service.preflight.Finding;

/** Compares the oracle's settings with the chain's pace. */
final class EndpointChecks {

  /** Blocks that tell a chain's pace; one that makes several a second shows it, too. */
  private static final long PACE_BLOCKS = 64;

  private EndpointChecks() {}

  /**
   * Whether a report is in a block, and seen there, before it is the next oracle's turn. Empty
   * where the chain is too young to tell.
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
