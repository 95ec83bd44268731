package network.assay.coordinator.app.services;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;

/** The replicas behind one host name. */
final class HostedService {
  /** A service keeps its place among the coordinator's services while it moves. */
  private static final Duration KEPT_EMPTY = Duration.ofMinutes(30);

  private static final Duration WAIT_MAX = Duration.ofSeconds(12);
  private static final Duration POLL = Duration.ofMillis(100);

  private final Address wallet;
  private final ServiceNames names;
  private final ServiceLimits limits;
  private final List<Replica> replicas = new CopyOnWriteArrayList<>();
  private final AtomicInteger turn = new AtomicInteger();
  private long usedAtNs = System.nanoTime();

  HostedService(Address wallet, ServiceNames names, ServiceLimits limits) {
    this.wallet = wallet;
    this.names = names;
    this.limits = limits;
  }

  Address wallet() {
    return wallet;
  }

  ServiceNames names() {
    return names;
  }

  ServiceLimits limits() {
    return limits;
  }

  List<Replica> replicas() {
    return replicas;
  }

  /** The replicas that take new requests for this name, or will once they are healthy. */
  List<Replica> answeringTo(String hostName) {
    return replicas.stream().filter(each -> !each.isRetired() && each.answersTo(hostName)).toList();
  }

  boolean hasDomain(String domain) {
    return names.isProven(domain) && !answeringTo(domain).isEmpty();
  }

  /** Chooses a replica, and waits while an agent moves from one coordinator to another. */
  Optional<Replica> await(List<Replica> candidates, Optional<String> earlier)
      throws InterruptedException {
    long endNs = System.nanoTime() + WAIT_MAX.toNanos();
    while (candidates.stream().anyMatch(Replica::isAwaited)
        && candidates.stream().noneMatch(Replica::isUsable)
        && System.nanoTime() - endNs < 0) {
      Thread.sleep(POLL);
    }
    return choose(candidates, earlier);
  }

  /**
   * Takes the healthy ones in turn. If none is healthy, a busy machine that missed its check is
   * better than none.
   *
   * @param earlier the id of the visitor's replica, which goes first
   */
  private Optional<Replica> choose(List<Replica> candidates, Optional<String> earlier) {
    List<Replica> healthy = candidates.stream().filter(Replica::isHealthy).toList();
    List<Replica> best =
        healthy.isEmpty() ? candidates.stream().filter(Replica::isUsable).toList() : healthy;
    if (best.isEmpty()) {
      return Optional.empty();
    }
    return best.stream()
        .filter(each -> earlier.equals(Optional.of(each.id())))
        .findFirst()
        .or(() -> Optional.of(best.get(Math.floorMod(turn.getAndIncrement(), best.size()))));
  }

  /** Called every second. */
  void sweep(long nowNs) {
    if (!replicas.isEmpty()) {
      usedAtNs = nowNs;
      names.keepOnly(
          replicas.stream().flatMap(each -> each.domains().stream()).collect(Collectors.toSet()));
    }
  }

  boolean isAbandoned(long nowNs) {
    return nowNs - usedAtNs > KEPT_EMPTY.toNanos();
  }
}
