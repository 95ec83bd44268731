package network.assay.oracle.node.chain;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayEvent;

/** Looks up past chain events with their block and transaction, for later inspection. */
public interface ChainRecord {
  /**
   * The location of an event on chain.
   *
   * @param atS the block's time
   * @param transaction the 0x-prefixed transaction hash, or empty if it was not stored
   */
  record Place(long block, long atS, String transaction) {}

  record Said(AssayEvent event, Place place) {}

  /** Returns a job's events, oldest first. */
  default List<Said> said(long jobId) {
    return List.of();
  }

  /** Returns the location of the epoch's report number {@code seq}, if it is on chain. */
  default Optional<Place> placeOf(long epoch, long seq) {
    return Optional.empty();
  }
}
