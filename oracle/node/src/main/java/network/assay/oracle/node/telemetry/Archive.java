package network.assay.oracle.node.telemetry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.agreement.InputSource;

/** Inputs from this oracle's store. What it lacks is fetched from the peers and stored. */
public final class Archive implements InputSource {
  private final TelemetryStore store;
  private final InputSource peers;

  Archive(TelemetryStore store, InputSource peers) {
    this.store = store;
    this.peers = peers;
  }

  /** The canonical scores of the report with this root. */
  public Optional<byte[]> scores(Bytes32 scoresRoot, Predicate<byte[]> valid) {
    return Optional.ofNullable(
        fetch(List.of(scoresRoot), (_, bytes) -> valid.test(bytes)).get(scoresRoot));
  }

  @Override
  public Map<Bytes32, byte[]> fetch(List<Bytes32> hashes, BiPredicate<Bytes32, byte[]> valid) {
    Map<Bytes32, byte[]> found = new HashMap<>();
    List<Bytes32> missing = new ArrayList<>();
    for (Bytes32 hash : hashes) {
      store
          .input(hash)
          .filter(bytes -> valid.test(hash, bytes))
          .ifPresentOrElse(bytes -> found.put(hash, bytes), () -> missing.add(hash));
    }
    if (!missing.isEmpty()) {
      Map<Bytes32, byte[]> fetched = peers.fetch(missing, valid);
      store.keep(fetched);
      found.putAll(fetched);
    }
    return found;
  }
}
