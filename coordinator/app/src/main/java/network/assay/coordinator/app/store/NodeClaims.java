package network.assay.coordinator.app.store;

import java.util.List;
import network.assay.coordinator.match.Hardware;

/**
 * The unverified description of itself that a node sends with its offer.
 *
 * @param hardware the properties by which offers are matched
 * @param uuids the UUIDs of its GPUs, as the driver reports them
 * @param driver the GPU driver's version; empty for none
 * @param engines the node's container engines
 */
public record NodeClaims(
    Hardware hardware, List<String> uuids, String driver, List<String> engines) {
  /** The default for an older agent that does not describe its node. */
  public static final NodeClaims NOTHING =
      new NodeClaims(Hardware.UNKNOWN, List.of(), "", List.of());

  public NodeClaims {
    uuids = List.copyOf(uuids);
    engines = List.copyOf(engines);
  }
}
