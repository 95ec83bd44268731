package network.assay.coordinator.client.service.internal;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.OwnerWish;

/** What follows from a service's failed rentals for its next order. */
record Failures(Ledger ledger, long nowMs) {
  static final String EXITED = "Its command exited";

  private static final Duration MEMORY = Duration.ofHours(1);

  /** A provider could otherwise take turns with a few wallets, and be paid for every start. */
  private static final Duration MEMORY_OF_FAILED_STARTS = Duration.ofDays(7);

  private static final long PAUSE_MIN_MS = 30_000;
  private static final long PAUSE_MAX_MS = 300_000;
  private static final int AVOIDED_MAX = 50;
  private static final int PROVEN_MAX = 3;

  /**
   * One failed start may be its provider's fault. One that never ran says less about the program.
   */
  private static final int FAILED_RUNS_MAX = 2;

  private static final int FAILED_STARTS_MAX = 4;

  /**
   * The providers for the next order, the preferred ones first. After a failed start, one that has
   * served before goes first, so that cheap offers which never serve cannot keep a service down.
   *
   * @param hosts those of its other replicas, which are never taken
   */
  List<OwnerWish> choices(Set<Address> hosts) {
    Set<Address> avoided = new HashSet<>(hosts);
    avoided.addAll(failedProviders());
    Stream<OwnerWish> proven =
        provenProviders()
            .filter(_ -> hasStartJustFailed())
            .filter(each -> !avoided.contains(each))
            .limit(PROVEN_MAX)
            .map(provider -> new OwnerWish(provider, hosts));
    Stream<OwnerWish> others =
        Stream.of(avoided, hosts).map(not -> new OwnerWish(Address.ZERO, not));
    return Stream.concat(proven, others).distinct().toList();
  }

  private boolean hasStartJustFailed() {
    return ledger.rentals().stream()
        .anyMatch(entry -> !entry.wasHealthy() && failedWithin(entry, MEMORY));
  }

  private Stream<Address> provenProviders() {
    return ledger.rentals().reversed().stream()
        .filter(Ledger.Entry::wasHealthy)
        .map(Ledger.Entry::provider)
        .distinct();
  }

  private List<Address> failedProviders() {
    Set<Address> proven = provenProviders().collect(Collectors.toSet());
    return ledger.rentals().reversed().stream()
        .filter(entry ->
            failedWithin(
                entry, proven.contains(entry.provider()) ? MEMORY : MEMORY_OF_FAILED_STARTS))
        .map(Ledger.Entry::provider)
        .filter(provider -> !provider.isZero())
        .distinct()
        .limit(AVOIDED_MAX)
        .toList();
  }

  private boolean failedWithin(Ledger.Entry entry, Duration time) {
    return entry.failure().filter(failure -> nowMs - failure.atMs() < time.toMillis()).isPresent();
  }

  /**
   * A program that keeps crashing would otherwise order as fast as machines start. Neither an
   * update nor a rollback waits for the other revision's failures.
   */
  long nextOrderAtMs(Revision revision, int replicas) {
    LongSummaryStatistics recent =
        of(revision).stream()
            .filter(entry -> failedWithin(entry, MEMORY))
            .mapToLong(entry -> entry.failure().orElseThrow().atMs())
            .summaryStatistics();
    long beyond = recent.getCount() - replicas - 2;
    return beyond < 0
        ? 0
        : recent.getMax() + Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS << Math.min(beyond, 4));
  }

  /** The failed rentals of a revision, the oldest first. */
  List<Ledger.Entry> of(Revision revision) {
    return ledger.rentals().stream()
        .filter(entry -> entry.revision().equals(revision.id()) && entry.failure().isPresent())
        .toList();
  }

  boolean hasExitedAtProvenProvider(Revision revision) {
    return of(revision).stream()
        .filter(entry -> entry.failure().orElseThrow().reason().contains(EXITED))
        .anyMatch(entry -> provenProviders().anyMatch(entry.provider()::equals));
  }

  /** Whether a revision that has never been healthy has had all its tries. */
  boolean rulesOut(Revision revision) {
    List<Ledger.Entry> failed = of(revision);
    long runs = failed.stream().filter(entry -> entry.failure().orElseThrow().hadRun()).count();
    return runs >= FAILED_RUNS_MAX || failed.size() >= FAILED_STARTS_MAX;
  }
}
