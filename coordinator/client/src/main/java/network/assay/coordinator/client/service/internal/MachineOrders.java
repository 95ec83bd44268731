package network.assay.coordinator.client.service.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.Warnings;

/** Decides when, from whom and for how long a service's next machine is ordered. */
final class MachineOrders {
  static final String BUDGET = "BUDGET";

  private static final long RETRY_MS = 10_000;

  /** Longer than a quote holds a machine. */
  private static final long NO_OFFER_GRACE_MS = 90_000;

  private final ServiceFolder folder;
  private final Machines machines;
  private final Fleet fleet;
  private final LongSupplier clockMs;
  private final Warnings warnings;
  private Optional<ConsumerException> refusal = Optional.empty();
  private long refusedChange;
  private long refusedSinceMs;
  private boolean budgetWasHeld;
  private long nextOrderAtMs;

  MachineOrders(
      ServiceFolder folder,
      Machines machines,
      Fleet fleet,
      LongSupplier clockMs,
      Warnings warnings) {
    this.folder = folder;
    this.machines = machines;
    this.fleet = fleet;
    this.clockMs = clockMs;
    this.warnings = warnings;
  }

  /** Why the last order failed. */
  Optional<ConsumerException> refusal() {
    return refusal;
  }

  /** The same, unless the rentals that have stopped may still return the budget that it lacked. */
  Optional<ConsumerException> firmRefusal() {
    return refusal.filter(_ -> !budgetWasHeld || !fleet.running().isEmpty());
  }

  /** Whether machines have been busy only so briefly that one may be free soon. */
  boolean mayFindAnOfferSoon() {
    return refusal.filter(why -> why.reason().equals("NO_OFFER")).isPresent()
        && clockMs.getAsLong() - refusedSinceMs < NO_OFFER_GRACE_MS;
  }

  boolean wasRefusedFor(Definition wanted) {
    return refusedChange == wanted.change();
  }

  void forgetRefusal() {
    refusal = Optional.empty();
    nextOrderAtMs = 0;
  }

  void orderIfDue(Definition wanted, Revision target, Placement placement) throws IOException {
    if (mayOrder(wanted, target)) {
      order(wanted, target, placement);
    }
  }

  static String unfilled(ConsumerException why) {
    return "A machine is missing. " + why.getMessage();
  }

  private boolean mayOrder(Definition wanted, Revision target) throws IOException {
    List<Replica> saving = target.volume().isEmpty() ? List.of() : fleet.saving();
    for (Replica replica : saving) {
      warnings.say("Waiting until %s has saved the volume.".formatted(replica.name));
      if (replica.isSnapshotOverdue(wanted.startTimeoutS())) {
        warnings.say(
            "Warning: the last snapshot of %s is overdue. Its changes since the one before are lost."
                .formatted(replica.name));
        machines.stop(replica.name, true);
      }
    }
    long nowMs = clockMs.getAsLong();
    long pausedUntilMs = fleet.failures().nextOrderAtMs(target, wanted.replicas());
    if (nowMs < pausedUntilMs) {
      warnings.say(
          "Several machines have failed. The next is ordered at "
              + Instant.ofEpochSecond(pausedUntilMs / 1_000)
              + ".");
    }
    // The owner may have stopped the service during this step.
    return saving.isEmpty()
        && nowMs >= Math.max(nextOrderAtMs, pausedUntilMs)
        && folder.definition().equals(wanted);
  }

  private void order(Definition wanted, Revision target, Placement placement) throws IOException {
    try {
      OwnerWish owners = owners(wanted, target, placement);
      BigInteger perSecond = machines.price(target, wanted.priceMax(), owners);
      long seconds =
          Allowance.of(wanted, fleet.ledger())
              .orderS(perSecond, placement.missing(), target.aheadS());
      if (seconds == 0) {
        throw usedUp(wanted);
      }
      // A machine that fails to start then ties up less of the wallet.
      long escrowS = wanted.startTimeoutS() + RentalTerms.TRANCHE_LEAD_S;
      Revision started =
          target.withStart(folder.startId()).withFallback(fleet.ledger().goodRevision());
      fleet.order(new Machines.Order(started, perSecond, seconds, escrowS, owners));
      refusal = Optional.empty();
    } catch (ConsumerException e) {
      if (Set.of(ServiceApi.BLOCKED, "INTERRUPTED").contains(e.reason())) {
        throw e;
      }
      if (e.reason().equals("ENDED_BY_WALLET") && folder.definition().equals(wanted)) {
        folder.markStopped();
        return;
      }
      if (refusal.isEmpty()) {
        refusedSinceMs = clockMs.getAsLong();
      }
      refusal = Optional.of(e);
      refusedChange = wanted.change();
      budgetWasHeld = e.reason().equals(BUDGET) && fleet.holdsUnspent();
      nextOrderAtMs = clockMs.getAsLong() + RETRY_MS;
      warnings.say(unfilled(e));
    }
  }

  /** Replicas never share a provider. One that has failed is taken only if no other fits. */
  private OwnerWish owners(Definition wanted, Revision target, Placement placement) {
    Set<Address> hosts = new HashSet<>();
    placement.staying().forEach(replica -> hosts.add(fleet.entry(replica).provider()));
    hosts.remove(Address.ZERO);
    List<OwnerWish> choices = fleet.failures().choices(hosts);
    return choices.subList(0, choices.size() - 1).stream()
        .filter(choice -> isOffered(target, wanted, choice))
        .findFirst()
        .orElse(choices.getLast());
  }

  private boolean isOffered(Revision target, Definition wanted, OwnerWish owners) {
    try {
      BigInteger _ = machines.price(target, wanted.priceMax(), owners);
      return true;
    } catch (ConsumerException _) {
      return false;
    }
  }

  ConsumerException usedUp(Definition wanted) {
    return new ConsumerException(
        BUDGET,
        "The budget of %s is spent or signed for. Raise it: assay serve update %s --budget AMOUNT"
            .formatted(Units.dollars(wanted.budget()), folder.name()));
  }
}
