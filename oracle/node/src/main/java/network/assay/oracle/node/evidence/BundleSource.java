package network.assay.oracle.node.evidence;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;

/** Downloads a job's evidence bundle from other committee members when this node lacks it. */
@FunctionalInterface
public interface BundleSource {
  /**
   * Asks the members in turn until one returns the bundle with this hash. Blocks, and reads at most
   * {@code EvidenceBundle.BYTES_MAX} bytes from each.
   */
  Optional<byte[]> fetch(long epoch, long jobId, Bytes32 bundleHash);
}
