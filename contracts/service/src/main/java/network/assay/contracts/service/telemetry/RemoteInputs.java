package network.assay.contracts.service.telemetry;

import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.agreement.InputSource;

/** Asks one oracle after another until it has every input. Thread-safe. */
public final class RemoteInputs implements InputSource {
  private static final long FAILURE_NANOS = 60_000_000_000L;

  private final TelemetryHttp http;
  private final Supplier<List<URI>> oracles;
  private final Map<URI, Long> lastFetchNanos = new ConcurrentHashMap<>();

  public RemoteInputs(TelemetryHttp http, Supplier<List<URI>> oracles) {
    this.http = http;
    this.oracles = oracles;
  }

  @Override
  public Map<Bytes32, byte[]> fetch(List<Bytes32> hashes, BiPredicate<Bytes32, byte[]> valid) {
    Map<Bytes32, byte[]> found = new HashMap<>();
    for (int from = 0; from < hashes.size(); from += TelemetryHttp.HASHES_MAX) {
      int to = Math.min(hashes.size(), from + TelemetryHttp.HASHES_MAX);
      List<Bytes32> missing = new ArrayList<>(hashes.subList(from, to));
      for (URI oracle : fastestFirst()) {
        if (!missing.isEmpty()) {
          fetchFrom(oracle, missing, valid, found);
        }
      }
    }
    return found;
  }

  private void fetchFrom(
      URI oracle,
      List<Bytes32> missing,
      BiPredicate<Bytes32, byte[]> valid,
      Map<Bytes32, byte[]> found) {
    long startNanos = System.nanoTime();
    Map<Bytes32, byte[]> sent = http.inputs(oracle, missing);
    long tookNanos = System.nanoTime() - startNanos;
    sent.forEach((hash, bytes) -> {
      if (isValid(valid, hash, bytes)) {
        found.put(hash, bytes);
      }
    });
    missing.removeIf(found::containsKey);
    lastFetchNanos.put(oracle, tookNanos + (missing.isEmpty() ? 0 : FAILURE_NANOS));
  }

  /** Bytes that the check cannot even parse must not keep the next oracle from being asked. */
  private static boolean isValid(BiPredicate<Bytes32, byte[]> valid, Bytes32 hash, byte[] bytes) {
    try {
      return valid.test(hash, bytes);
    } catch (RuntimeException _) {
      return false;
    }
  }

  /** A slow or faulty oracle goes to the back, so it delays one request and not all. */
  private List<URI> fastestFirst() {
    Map<URI, Long> took = Map.copyOf(lastFetchNanos);
    return oracles.get().stream()
        .sorted(Comparator.comparing(o -> took.getOrDefault(o, 0L)))
        .toList();
  }
}
