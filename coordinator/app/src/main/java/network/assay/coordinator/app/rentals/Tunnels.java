package network.assay.coordinator.app.rentals;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.problem.RefusedException;

/** The SSH connections that this coordinator relays. */
public final class Tunnels {
  /** An agent's connection carries 16 calls, and its reports need one. */
  static final int OF_RENTAL_MAX = 12;

  static final int ALL_MAX = 256;

  private final SecureRandom random = new SecureRandom();
  private final Map<String, Tunnel> byId = new HashMap<>();
  private final Set<String> unannounced = new HashSet<>();

  /** Reserves a tunnel. The caller must close it. */
  synchronized Tunnel reserve(long jobId) {
    long own = byId.values().stream().filter(tunnel -> tunnel.jobId() == jobId).count();
    if (own >= OF_RENTAL_MAX || byId.size() >= ALL_MAX) {
      throw RefusedException.unavailable(
          "TOO_MANY_CONNECTIONS",
          "A rental has at most %d SSH connections, and the relay at most %d. Use ControlMaster."
              .formatted(OF_RENTAL_MAX, ALL_MAX));
    }
    byte[] bytes = new byte[Bytes32.SIZE];
    random.nextBytes(bytes);
    String id = HexFormat.of().formatHex(bytes);
    Tunnel tunnel = new Tunnel(jobId, () -> remove(id));
    byId.put(id, tunnel);
    unannounced.add(id);
    notifyAll();
    return tunnel;
  }

  private synchronized void remove(String id) {
    byId.remove(id);
    unannounced.remove(id);
  }

  /** Waits for new connections of a rental, and returns their ids, each only once. */
  synchronized List<String> await(long jobId, Duration timeout) throws InterruptedException {
    long endNs = System.nanoTime() + timeout.toNanos();
    while (true) {
      List<String> ids =
          unannounced.stream()
              .filter(id -> Objects.requireNonNull(byId.get(id)).jobId() == jobId)
              .toList();
      long leftNs = endNs - System.nanoTime();
      if (!ids.isEmpty() || leftNs <= 0) {
        ids.forEach(unannounced::remove);
        return ids;
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNs);
    }
  }

  /** Only the rental's own device is told an id. */
  synchronized Optional<Tunnel> find(String id) {
    return Optional.ofNullable(byId.get(id));
  }
}
