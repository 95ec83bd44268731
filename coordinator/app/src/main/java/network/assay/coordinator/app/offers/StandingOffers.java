package network.assay.coordinator.app.offers;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Offers.Standing;
import network.assay.coordinator.match.OfferBook;
import network.assay.coordinator.match.OfferView;

/**
 * The offers of one unit that stand, and which of them are in the book. Not for several threads at
 * once: its desk sees to that.
 */
final class StandingOffers {
  private final Database database;
  private final DeviceFacts facts;
  private final int unit;
  private final OfferBook book;

  /** The offers by their device, which has one. */
  private final Map<Address, Standing> standing = new HashMap<>();

  private final Map<Address, Long> checkedAtMs = new HashMap<>();

  /** Whose agent hung up and was not heard of since: their offers stand, but not in the book. */
  private final Set<Address> away = new HashSet<>();

  StandingOffers(Database database, DeviceFacts facts, int unit, OfferBook book) {
    this.database = database;
    this.facts = facts;
    this.unit = unit;
    this.book = book;
  }

  /** Effects: the book holds what the database and the chain say, and nothing else. */
  void load() {
    List<Standing> all =
        database.transaction(Offers::all).stream()
            .filter(offer -> offer.offer().unit() == unit)
            .toList();
    Set<Bytes32> there = all.stream().map(Standing::offerHash).collect(Collectors.toSet());
    List.copyOf(standing.values()).stream()
        .map(Standing::offerHash)
        .filter(hash -> !there.contains(hash))
        .forEach(this::forget);
    all.forEach(offer -> facts.forgetUse(offer.offer().device(), unit));
    all.forEach(this::place);
  }

  /** Effects: the device gets nothing more until its agent is heard of. */
  void hungUp(Address device) {
    if (away.add(device)) {
      Optional.ofNullable(standing.get(device)).map(Standing::offerHash).ifPresent(book::remove);
    }
  }

  /**
   * Effects: the device may get work again.
   *
   * @return whether it was away
   */
  boolean heard(Address device) {
    if (!away.remove(device)) {
      return false;
    }
    try {
      refresh(device);
      return true;
    } catch (RuntimeException e) {
      away.add(device); // until it is heard of again: the chain did not say what it may take
      throw e;
    }
  }

  /** Effects: the device's offer is as the database has it: another coordinator may have it new. */
  void reload(Address device) {
    heard(device); // only an agent's word changes its offer
    Optional<Standing> now = database.transaction(tx -> Offers.of(tx, device, unit));
    Optional<Bytes32> old = Optional.ofNullable(standing.get(device)).map(Standing::offerHash);
    if (!now.map(Standing::offerHash).equals(old)) {
      old.ifPresent(this::forget);
      now.ifPresent(this::place);
    }
  }

  /** Takes an offer that was just checked on chain. */
  void putChecked(Standing fresh, long nowMs) {
    facts.forgetUse(fresh.offer().device(), unit);
    put(fresh, nowMs);
    checkedAtMs.put(fresh.offer().device(), nowMs);
  }

  /**
   * Takes an offer if its device's offer of the same class and price was checked after this time.
   */
  boolean renew(Standing fresh, long checkedAfterMs, long nowMs) {
    Offer offer = fresh.offer();
    Standing earlier = standing.get(offer.device());
    if (earlier == null
        || away.contains(offer.device())
        || checkedAtMs.getOrDefault(offer.device(), Long.MIN_VALUE) <= checkedAfterMs
        || !offer.deviceClass().equals(earlier.offer().deviceClass())
        || !offer.price().equals(earlier.offer().price())) {
      return false;
    }
    if (fresh.equals(earlier)) {
      return database.transaction(tx -> Offers.put(tx, fresh, nowMs));
    }
    put(fresh, nowMs);
    return true;
  }

  /** Replaces the device's earlier offer, here and in the database. */
  private void put(Standing fresh, long nowMs) {
    OfferRules.bound("standing offers", book.size(), OfferService.OFFERS_MAX);
    if (!database.transaction(tx -> Offers.put(tx, fresh, nowMs))) {
      throw new ProtocolException(
          "STALE_NONCE", "a nonce above the standing offer's", "a lower one");
    }
    away.remove(fresh.offer().device());
    place(fresh);
  }

  /** An offer for no jobs withdraws the device. Only the database keeps it, for its nonce. */
  private void place(Standing offer) {
    if (offer.offer().concurrentMax() == 0) {
      Optional.ofNullable(standing.remove(offer.offer().device()))
          .map(Standing::offerHash)
          .ifPresent(book::remove);
      return;
    }
    standing.put(offer.offer().device(), offer);
    show(offer.offer().device());
  }

  /** Effects: what the chain says of the device's offers is asked again. */
  void refresh(Address device) {
    checkedAtMs.remove(device);
    facts.forgetUse(device, unit);
    show(device);
  }

  private void show(Address device) {
    Standing offer = standing.get(device);
    if (offer != null && !away.contains(device)) {
      book.put(facts.view(offer));
    }
  }

  /** Effects: the offer is gone, here and in the database. */
  void drop(Bytes32 offerHash) {
    database.run(tx -> Offers.drop(tx, offerHash));
    forget(offerHash);
  }

  /** Effects: offers that ended before the chain's time are gone. */
  void dropExpired(long nowS) {
    database.transaction(tx -> Offers.dropExpired(tx, unit, nowS)).forEach(this::forget);
  }

  private void forget(Bytes32 offerHash) {
    book.find(offerHash)
        .map(view -> view.offer().device())
        .or(() -> away.stream().filter(device -> has(device, offerHash)).findFirst())
        .ifPresent(device -> {
          standing.remove(device);
          checkedAtMs.remove(device);
        });
    book.remove(offerHash);
  }

  private boolean has(Address device, Bytes32 offerHash) {
    Standing offer = standing.get(device);
    return offer != null && offer.offerHash().equals(offerHash);
  }

  /** The offer that the book shows so. */
  Standing of(OfferView view) {
    return Objects.requireNonNull(standing.get(view.offer().device()));
  }
}
