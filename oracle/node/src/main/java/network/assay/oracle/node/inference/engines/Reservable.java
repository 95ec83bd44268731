package network.assay.oracle.node.inference.engines;

import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;

/** An engine that can keep one prompt in its cache during a series of calls. */
interface Reservable {
  /** Runs the work, whose calls must all have this cache key. No audit runs between them. */
  <T> T reserving(Bytes32 cacheKey, Supplier<T> work);
}
