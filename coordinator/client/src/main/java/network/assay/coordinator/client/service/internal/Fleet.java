package network.assay.coordinator.client.service.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.rental.internal.RentalState;

/**
 * A service's open rentals, and their entries in its ledger. Each change is stored before it acts.
 */
final class Fleet {
  private final ServiceFolder folder;
  private final Machines machines;
  private final LongSupplier clockMs;
  private final Consumer<String> say;
  private final Map<String, Replica> replicas = new LinkedHashMap<>();
  private final Map<String, List<String>> said = new HashMap<>();
  private Ledger ledger;

  Fleet(ServiceFolder folder, Machines machines, LongSupplier clockMs, Consumer<String> say)
      throws IOException {
    this.folder = folder;
    this.machines = machines;
    this.clockMs = clockMs;
    this.say = say;
    this.ledger = folder.ledger();
  }

  Ledger ledger() {
    return ledger;
  }

  void save(Ledger next) throws IOException {
    if (!next.equals(ledger)) {
      folder.save(next);
      ledger = next;
    }
  }

  Failures failures() {
    return new Failures(ledger, clockMs.getAsLong());
  }

  Ledger.Entry entry(Replica replica) {
    return ledger.find(replica.name).orElseThrow();
  }

  /** Those that may still be billed. */
  List<Replica> running() {
    return replicas.values().stream().filter(each -> !entry(each).stopped()).toList();
  }

  /** Those whose volume's next rental must wait for their last snapshot. */
  List<Replica> saving() {
    return replicas.values().stream()
        .filter(each -> each.seen().state().isStopped() && each.seen().holdsVolume())
        .toList();
  }

  /** What its rentals have cost when the next minute of each has begun. */
  BigInteger spentSoon() {
    BigInteger sum = BigInteger.ZERO;
    for (Ledger.Entry entry : ledger.rentals()) {
      Replica replica = replicas.get(entry.name());
      sum = sum.add(replica == null ? entry.cost() : stopped(entry, replica.seen()).cost());
    }
    return sum;
  }

  /** Whether an open rental holds budget that it may not spend. */
  boolean holdsUnspent() {
    return replicas.values().stream()
        .anyMatch(each -> entry(each).cost().compareTo(each.seen().spent()) > 0);
  }

  void observe() throws IOException {
    try {
      machines.refresh();
      observeEach();
    } catch (ConsumerException e) {
      replicas.values().forEach(Replica::loseSight);
      throw e;
    }
  }

  private void observeEach() throws IOException {
    for (Ledger.Entry entry : ledger.rentals()) {
      if (!entry.closed()) {
        Optional<Machines.Observation> seen = machines.observe(entry.name());
        // A rental that the coordinator has forgotten counts in full.
        Ledger.Entry next =
            seen.map(now -> take(entry, now)).orElse(entry.stoppedAt(entry.cost(), true));
        save(ledger.with(next));
        if (next.closed()) {
          replicas.remove(entry.name());
          said.remove(entry.name());
        }
      }
    }
  }

  private Ledger.Entry take(Ledger.Entry known, Machines.Observation seen) {
    long nowMs = clockMs.getAsLong();
    Replica replica =
        replicas.computeIfAbsent(known.name(), name -> new Replica(name, seen, nowMs));
    replica.take(seen, known.wasHealthy(), nowMs);
    report(replica);
    Ledger.Entry entry = seen.provider().isZero() ? known : known.at(seen.provider());
    if (!seen.state().isStopped()) {
      return seen.healthy() ? entry.healthy() : entry;
    }
    boolean isExpected = known.stopped() || replica.isLeaving() || seen.signedLeftS() <= 0;
    // The coordinator ends a successor whose volume takes long to save.
    boolean waitedForVolume =
        seen.billedS() == 0 && saving().stream().anyMatch(other -> !other.equals(replica));
    boolean hasFailed = !isExpected && !waitedForVolume;
    return stopped(hasFailed ? entry.failed(failure(replica, seen.note())) : entry, seen);
  }

  private Ledger.Failure failure(Replica replica, String reason) {
    Machines.Observation seen = replica.seen();
    boolean hadRun = seen.spent().signum() > 0 || seen.note().contains(Failures.EXITED);
    return new Ledger.Failure(clockMs.getAsLong(), hadRun, reason);
  }

  /** One more voucher may have been on its way. */
  private static Ledger.Entry stopped(Ledger.Entry entry, Machines.Observation seen) {
    if (seen.state() == RentalState.ENDED) {
      return entry.stoppedAt(seen.spent(), true);
    }
    BigInteger minute = seen.perSecond().multiply(BigInteger.valueOf(RentalTerms.VOUCHER_S));
    BigInteger signed = seen.perSecond().multiply(BigInteger.valueOf(entry.signedS()));
    return entry.stoppedAt(seen.spent().add(minute).min(signed), false);
  }

  private void report(Replica replica) {
    List<String> now = new ArrayList<>();
    now.add(replica.isHealthy() ? "healthy" : replica.seen().note());
    replica.seen().warnings().forEach(warning -> now.add("Warning: " + warning));
    List<String> before = said.getOrDefault(replica.name, List.of());
    now.stream()
        .filter(line -> !line.isEmpty() && !before.contains(line))
        .forEach(line -> say.accept(replica.name + ": " + line));
    said.put(replica.name, now);
  }

  void order(Machines.Order order) throws IOException {
    Machines.Ordered rental = machines.order(order);
    Ledger.Entry entry =
        new Ledger.Entry(
            rental.name(),
            order.revision().id(),
            rental.provider(),
            0,
            false,
            Optional.empty(),
            false,
            false,
            BigInteger.ZERO);
    save(ledger.with(entry.signedFor(order.seconds(), rental.perSecond())));
    say.accept(
        "Ordered %s for %s/h."
            .formatted(
                rental.name(),
                Units.dollars(rental.perSecond().multiply(BigInteger.valueOf(3_600)))));
    machines.begin(rental.name());
  }

  /** An extension that was interrupted is repeated as it was, because its top-up may be paid in. */
  void extend(Replica replica, long moreS) throws IOException {
    Machines.Observation seen = replica.seen();
    if (entry(replica).signedS() == seen.signedS()) {
      save(ledger.with(entry(replica).signedFor(seen.signedS() + moreS, seen.perSecond())));
    }
    long unsignedS = entry(replica).signedS() - seen.signedS();
    if (unsignedS > 0) {
      machines.extend(replica.name, unsignedS);
      replica.noteExtension(unsignedS);
    }
  }

  void markFailed(Replica replica, String reason) throws IOException {
    save(ledger.with(entry(replica).failed(failure(replica, reason))));
  }

  /** Its cost stays in full until the next observation shows what it has spent. */
  void stop(String name) throws IOException {
    machines.stop(name, false);
    Ledger.Entry entry = ledger.find(name).orElseThrow();
    save(ledger.with(entry.stoppedAt(entry.cost(), false)));
  }

  void stopAll() throws IOException {
    for (Ledger.Entry entry : ledger.running()) {
      stop(entry.name());
    }
  }
}
