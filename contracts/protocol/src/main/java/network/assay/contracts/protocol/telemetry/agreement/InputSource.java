package network.assay.contracts.protocol.telemetry.agreement;

import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import network.assay.contracts.protocol.Bytes32;

/** Supplies manifests, lists, batches and scores by hash. No source is trusted. */
@FunctionalInterface
public interface InputSource {
  /**
   * Returns the inputs that it finds, and omits the others.
   *
   * @param valid whether these bytes are the input with this hash; it must not throw
   */
  Map<Bytes32, byte[]> fetch(List<Bytes32> hashes, BiPredicate<Bytes32, byte[]> valid);
}
