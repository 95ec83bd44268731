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
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Rentals;

/** The SSH connections that this coordinator relays. */
public final class Tunnels {
  /** An agent's connection carries 16 calls, and its reports need one. */
  static final int OF_RENTAL_MAX = 12;

  private static final int ALL_MIN = 256;

  /** A stalled connection buffers about 1.5 MB, so all of them take under 40 % of the heap. */
  private static final long HEAP_BYTES_EACH = 4 << 20;

  /** The rest is for rentals without a connection, so that a few cannot lock the others out. */
  private static final int SHARED_PERCENT = 61;

  private static final int RENTALS_MAX = 100_000;

  /** An agent's next report follows within this time. */
  private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(5);

  /** Since the last report of a rental that goes on. */
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(5);

  private final SecureRandom random = new SecureRandom();
  private final Map<String, Tunnel> byId = new HashMap<>();
  private final Set<String> unannounced = new HashSet<>();
  private final Map<Long, Long> watchedUntilNs = BoundedMap.lru(RENTALS_MAX);
  private final Database database;
  private final long allMax;
  private final long sharedMax;

  public Tunnels(Database database, long heapBytes) {
    this.database = database;
    this.allMax = Math.max(ALL_MIN, heapBytes / HEAP_BYTES_EACH);
    this.sharedMax = allMax * SHARED_PERCENT / 100;
  }

  /** Opens a tunnel for a consumer. Only the replica to which the device reports can. */
  synchronized Tunnel open(long jobId) {
    long nowNs = System.nanoTime();
    if (watchedUntilNs.getOrDefault(jobId, nowNs) - nowNs <= 0) {
      throw RefusedException.misdirected(
          "OTHER_REPLICA", "The machine is not connected to this replica. Connect again.");
    }
    endAbandoned(nowNs);
    List<Tunnel> open = byId.values().stream().filter(tunnel -> !tunnel.isProbe()).toList();
    long own = open.stream().filter(tunnel -> tunnel.jobId() == jobId).count();
    if (own >= OF_RENTAL_MAX || open.size() >= (own == 0 ? allMax : sharedMax)) {
      throw RefusedException.unavailable(
          "TOO_MANY_CONNECTIONS",
          "A rental has at most %d SSH connections, and one while the relay has %d or more of its %d. Use ControlMaster."
              .formatted(OF_RENTAL_MAX, sharedMax, allMax));
    }
    return start(jobId, false);
  }

  /** A device and its own renter could otherwise keep the relay full after they stop paying. */
  private void endAbandoned(long nowNs) {
    long oldestNs = nowNs - ABANDONED_AFTER.toNanos();
    byId.values().stream()
        .filter(tunnel -> watchedUntilNs.getOrDefault(tunnel.jobId(), oldestNs) - oldestNs <= 0)
        .forEach(Tunnel::end);
  }

  /** Tests whether the device opens tunnels. It cannot tell this one from a consumer's. */
  synchronized void probe(long jobId) {
    if (byId.values().stream().noneMatch(tunnel -> tunnel.jobId() == jobId && tunnel.isProbe())) {
      Tunnel _ = start(jobId, true);
    }
  }

  private Tunnel start(long jobId, boolean isProbe) {
    byte[] bytes = new byte[Bytes32.SIZE];
    random.nextBytes(bytes);
    String id = HexFormat.of().formatHex(bytes);
    Tunnel tunnel =
        new Tunnel(
            jobId,
            isProbe,
            answered -> database.run(tx -> Rentals.setUnanswered(tx, jobId, !answered)),
            () -> remove(id));
    byId.put(id, tunnel);
    unannounced.add(id);
    notifyAll();
    tunnel.start();
    return tunnel;
  }

  private synchronized void remove(String id) {
    byId.remove(id);
    unannounced.remove(id);
  }

  /** Waits for new connections of a rental, and returns their ids, each only once. */
  synchronized List<String> await(long jobId, Duration timeout) throws InterruptedException {
    long endNs = System.nanoTime() + timeout.toNanos();
    watchedUntilNs.put(jobId, endNs + BETWEEN_REPORTS.toNanos());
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
