package network.assay.coordinator.client.service.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.Warnings;

/** Keeps a service's machines as its owner wants them. The caller holds the service's lock. */
public final class ServiceKeeper {

  private final ServiceFolder folder;
  private final Consumer<String> say;
  private final Fleet fleet;
  private final Warnings warnings;
  private final MachineOrders orders;
  private boolean settled;

  ServiceKeeper(ServiceFolder folder, Machines machines, LongSupplier clockMs, Consumer<String> say)
      throws IOException {
    this.folder = folder;
    this.say = say;
    this.fleet = new Fleet(folder, machines, clockMs, say);
    this.warnings = new Warnings(say);
    this.orders = new MachineOrders(folder, machines, fleet, clockMs, warnings);
  }

  public static ServiceKeeper of(
      ServiceFolder folder, RentalClient client, ServiceApi api, Consumer<String> say)
      throws IOException {
    return new ServiceKeeper(
        folder, new RentedReplicas(client, api, say), System::currentTimeMillis, say);
  }

  /**
   * Throws NO_OFFER unless a machine for this revision is on offer. Returns the price of its
   * second.
   */
  public static BigInteger price(
      RentalClient client, ServiceApi api, Revision revision, BigInteger priceMax) {
    return new RentedReplicas(client, api, _ -> {}).price(revision, priceMax, OwnerWish.ANY);
  }

  /** Does what is due now. It outlasts every failure of the coordinator or the wallet. */
  public Ledger.Outcome step() throws IOException {
    Definition wanted = folder.definition();
    Ledger.Outcome working =
        new Ledger.Outcome(wanted.change(), wanted.revision(), Ledger.Stage.WORKING, "", "");
    try {
      if (wanted.stopped()) {
        end(wanted, "", "");
      } else if (!fleet.ledger().hasEnded(wanted)) {
        keep(wanted);
      }
    } catch (ConsumerException e) {
      if (e.reason().equals("INTERRUPTED")) {
        throw e;
      }
      warnings.say("%s Trying again.".formatted(e.getMessage()));
      return working;
    }
    Ledger.Outcome outcome = fleet.ledger().outcome();
    return outcome.change() == wanted.change() ? outcome : working;
  }

  /** Whether only healthy machines of the wanted revision ran at the last step. */
  public boolean isSettled() {
    return settled;
  }

  private void keep(Definition wanted) throws IOException {
    try {
      fleet.observe();
      // Only a budget that was lowered can be below what is signed for.
      if (fleet.spentSoon().compareTo(wanted.budget()) > 0) {
        end(wanted, MachineOrders.BUDGET, String.valueOf(orders.usedUp(wanted).getMessage()));
        return;
      }
      Revision target = folder.revision(fleet.ledger().target(wanted));
      for (Replica replica : fleet.running()) {
        tend(replica, wanted, target);
      }
      place(wanted, target);
    } catch (ConsumerException e) {
      if (!e.reason().equals(ServiceApi.BLOCKED)) {
        throw e;
      }
      end(wanted, e.reason(), String.valueOf(e.getMessage()));
    }
  }

  private void tend(Replica replica, Definition wanted, Revision target) throws IOException {
    Ledger.Entry entry = fleet.entry(replica);
    Optional<String> failure = replica.failure(entry.wasHealthy(), wanted);
    if (failure.isPresent()) {
      say.accept("Stopping %s. %s".formatted(replica.name, failure.get()));
      fleet.markFailed(replica, failure.get());
      fleet.stop(replica.name);
      return;
    }
    boolean isOutdated = !entry.revision().equals(target.id());
    // A version that was replaced while it started has served too, perhaps with a new token.
    if (replica.isHealthy() && (!isOutdated || fleet.ledger().isNewerThanGood(entry.revision()))) {
      fleet.save(fleet.ledger().withGood(entry.revision()));
    }
    extend(replica, wanted, target);
    Optional<Replica.Departure> departure = replica.judge(isOutdated, wanted, target.aheadS());
    departure.ifPresent(
        why -> say.accept("%s %s, and needs a successor.".formatted(replica.name, why.text)));
    if (departure.filter(why -> why.isFault).isPresent()) {
      fleet.markFailed(replica, "It " + departure.get().text + ".");
    }
  }

  private void extend(Replica replica, Definition wanted, Revision target) throws IOException {
    if (replica.seen().extendableS() == 0
        || replica.seen().perSecond().compareTo(wanted.priceMax()) > 0) {
      return;
    }
    long aheadS = target.aheadS();
    Allowance allowance = Allowance.of(wanted, fleet.ledger());
    try {
      fleet.extend(
          replica,
          allowance.extensionS(replica.seen(), wanted.replicas(), aheadS, replica.leadS(aheadS)));
    } catch (ConsumerException e) {
      warnings.say("%s cannot be extended: %s".formatted(replica.name, e.getMessage()));
    }
  }

  private void place(Definition wanted, Revision target) throws IOException {
    Placement placement =
        Placement.of(fleet.running(), wanted.replicas(), !target.volume().isEmpty());
    settled = placement.isSettled();
    for (Replica replica : placement.surplus()) {
      say.accept("Stopping " + replica.name + ", which is no longer needed.");
      fleet.stop(replica.name);
    }
    if (placement.missing() == 0 || !orders.wasRefusedFor(wanted)) {
      orders.forgetRefusal();
    }
    Optional<ConsumerException> failure = failure(target, placement);
    if (failure.isPresent()) {
      giveUp(wanted, target, failure.get());
      return;
    }
    conclude(wanted, placement);
    if (placement.missing() > 0) {
      orders.orderIfDue(wanted, target, placement);
    }
  }

  /**
   * Why this revision cannot run. One that has been healthy is tried as long as the budget lasts.
   */
  private Optional<ConsumerException> failure(Revision target, Placement placement)
      throws IOException {
    if (target.id().equals(fleet.ledger().goodRevision())) {
      return orders
          .firmRefusal()
          .filter(why -> why.reason().equals(MachineOrders.BUDGET) && fleet.running().isEmpty());
    }
    if (!placement.staying().isEmpty()) {
      return Optional.empty();
    }
    // An update had a free machine when its command checked it.
    boolean waits = !fleet.ledger().goodRevision().isEmpty() && orders.mayFindAnOfferSoon();
    Optional<ConsumerException> lasting =
        orders.firmRefusal().filter(why -> !waits && !RentalClient.isTemporary(why));
    List<Ledger.Entry> failed = fleet.failures().of(target);
    if (failed.isEmpty() || (lasting.isEmpty() && !hasHadItsTries(target))) {
      return lasting;
    }
    Ledger.Entry last = failed.getLast();
    return Optional.of(
        new ConsumerException(
            "START_FAILED",
            "No machine became healthy. The last one: %s See: assay serve logs %s --rental %s"
                .formatted(last.failure().orElseThrow().reason(), folder.name(), last.name())));
  }

  /**
   * A service with a volume is down during an update, so it believes the first exit that a provider
   * reports at which it has run. One provider's word never brings an old token back.
   */
  private boolean hasHadItsTries(Revision target) throws IOException {
    String good = fleet.ledger().goodRevision();
    return fleet.failures().rulesOut(target)
        || (!target.volume().isEmpty()
            && !good.isEmpty()
            && folder.revision(good).token().equals(target.token())
            && fleet.failures().hasExitedAtProvenProvider(target));
  }

  private void giveUp(Definition wanted, Revision target, ConsumerException why)
      throws IOException {
    String good = fleet.ledger().goodRevision();
    boolean canRollBack = !good.isEmpty() && !good.equals(target.id());
    if (!canRollBack) {
      end(wanted, why.reason(), String.valueOf(why.getMessage()));
      return;
    }
    String token = folder.revision(good).token();
    String access = token.isEmpty() ? " It is still public." : " The old token still works.";
    String problem =
        "The update failed, and the earlier revision goes on.%s %s"
            .formatted(token.equals(target.token()) ? "" : access, why.getMessage());
    say.accept(problem);
    orders.forgetRefusal();
    fleet.save(
        fleet
            .ledger()
            .with(
                new Ledger.Outcome(
                    wanted.change(), good, Ledger.Stage.ROLLED_BACK, why.reason(), problem)));
  }

  private void end(Definition wanted, String reason, String problem) throws IOException {
    fleet.stopAll();
    // A later start that fails must not bring back what ran before this end.
    fleet.save(
        fleet
            .ledger()
            .withGood("")
            .with(
                new Ledger.Outcome(
                    wanted.change(),
                    fleet.ledger().target(wanted),
                    Ledger.Stage.ENDED,
                    reason,
                    problem)));
  }

  private void conclude(Definition wanted, Placement placement) throws IOException {
    if (fleet.ledger().stageOf(wanted) == Ledger.Stage.ROLLED_BACK) {
      return;
    }
    boolean isReady =
        placement.isSettled() && (placement.missing() == 0 || orders.refusal().isPresent());
    if (isReady && placement.missing() == 0) {
      warnings.clear();
    }
    Ledger.Stage stage = isReady ? Ledger.Stage.READY : Ledger.Stage.WORKING;
    String reason = orders.refusal().map(ConsumerException::reason).orElse("");
    fleet.save(
        fleet
            .ledger()
            .with(
                new Ledger.Outcome(
                    wanted.change(),
                    wanted.revision(),
                    stage,
                    reason,
                    orders.refusal().map(MachineOrders::unfilled).orElse(""))));
  }
}
