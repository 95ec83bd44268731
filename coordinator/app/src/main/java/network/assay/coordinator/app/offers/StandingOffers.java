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
 * The current offers of one pricing unit (per job or per second). Offers of connected devices are
 * also in the offer book. Not thread-safe: {@link UnitOffers} synchronizes all access.
 */
final class StandingOffers {
  private final Database database;
  private final DeviceFacts facts;
  private final int unit;
  private final OfferBook book;

  private final Map<Address, Standing> standing = new HashMap<>();

  private final Map<Address, Long> checkedAtMs = new HashMap<>();

  /** Devices whose agent is disconnected. Their offers are kept, but not in the offer book. */
  private final Set<Address> away = new HashSet<>();

  StandingOffers(Database database, DeviceFacts facts, int unit, OfferBook book) {
    this.database = database;
    this.facts = facts;
    this.unit = unit;
    this.book = book;
  }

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

  /** Takes the device's offer out of the book until its agent reconnects. */
  void hungUp(Address device) {
    if (away.add(device)) {
      Optional.ofNullable(standing.get(device)).map(Standing::offerHash).ifPresent(book::remove);
    }
  }

  /** Marks the device as connected, restores its offer, and returns whether it was disconnected. */
  boolean heard(Address device) {
    if (!away.remove(device)) {
      return false;
    }
    try {
      refresh(device);
      return true;
    } catch (RuntimeException e) {
      away.add(device); // The device's capacity is unknown, so retry at the agent's next message.
      throw e;
    }
  }

  /** Reloads the device's offer from the database, where another coordinator may write. */
  void reload(Address device) {
    heard(device); // A changed offer shows that the agent is connected.
    Optional<Standing> now = database.transaction(tx -> Offers.of(tx, device, unit));
    Optional<Bytes32> old = Optional.ofNullable(standing.get(device)).map(Standing::offerHash);
    if (!now.map(Standing::offerHash).equals(old)) {
      old.ifPresent(this::forget);
      now.ifPresent(this::place);
    }
  }

  /** Stores an offer that was just checked on chain. */
  void putChecked(Standing fresh, long nowMs) {
    facts.forgetUse(fresh.offer().device(), unit);
    put(fresh, nowMs);
    checkedAtMs.put(fresh.offer().device(), nowMs);
  }

  /**
   * Stores a renewed offer without checking it on chain. This is allowed only if the device is
   * connected, and its previous offer has the same class and price and was checked after {@code
   * checkedAfterMs}. Returns whether the offer was stored.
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

  private void put(Standing fresh, long nowMs) {
    OfferRules.bound("standing offers", book.size(), OfferService.OFFERS_MAX);
    if (!database.transaction(tx -> Offers.put(tx, fresh, nowMs))) {
      throw new ProtocolException(
          "STALE_NONCE", "a nonce above the standing offer's", "a lower one");
    }
    away.remove(fresh.offer().device());
    place(fresh);
  }

  /**
   * Makes the offer the device's current one. An offer with concurrentMax 0 removes the device
   * instead. That offer stays in the database, so that older nonces are rejected.
   */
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

  /** Reads the device's used capacity from the chain again, and updates the offer book. */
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

  void drop(Bytes32 offerHash) {
    database.run(tx -> Offers.drop(tx, offerHash));
    forget(offerHash);
  }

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

  Standing of(OfferView view) {
    return Objects.requireNonNull(standing.get(view.offer().device()));
  }
}
