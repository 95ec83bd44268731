package network.assay.coordinator.app.offers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.NodeClaims;
import network.assay.coordinator.app.store.Offers.Standing;
import network.assay.coordinator.app.store.QuoteRows;
import network.assay.coordinator.match.FairQueue;
import network.assay.coordinator.match.FairShare;
import network.assay.coordinator.match.Hold;
import network.assay.coordinator.match.Moment;
import network.assay.coordinator.match.OfferBook;
import network.assay.coordinator.match.OfferView;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Request;

/**
 * Thread-safe access to the offer book of one pricing unit (per job or per second). A paid order's
 * capacity stays reserved while its assignment is written to the database outside the lock.
 */
final class UnitOffers {
  private final Chain chain;
  private final LongSupplier clockMs;
  private final int unit;
  private final OfferBook book = new OfferBook();
  private final StandingOffers offers;
  private final SharedHolds holds;
  private final FairShare share = new FairShare();
  private volatile Consumer<Address> taken = device -> {};

  UnitOffers(Database database, Chain chain, LongSupplier clockMs, DeviceFacts facts, int unit) {
    this.chain = chain;
    this.clockMs = clockMs;
    this.unit = unit;
    this.offers = new StandingOffers(database, facts, unit, book);
    this.holds = new SharedHolds(database, book, clockMs);
  }

  synchronized void load() {
    offers.load();
    holds.stored().forEach(holds::adopt);
  }

  void onTaken(Consumer<Address> listener) {
    this.taken = listener;
  }

  void onQuotes(Consumer<Collection<Bytes32>> listener) {
    holds.onChange(listener);
  }

  void hear(Bytes32 quote) {
    Optional<QuoteRows.Row> row = holds.stored(quote);
    synchronized (this) {
      row.ifPresentOrElse(holds::adopt, () -> holds.forget(quote));
    }
  }

  synchronized void hungUp(Address device) {
    offers.hungUp(device);
  }

  synchronized boolean heard(Address device) {
    return offers.heard(device);
  }

  synchronized void reload(Address device) {
    offers.reload(device);
  }

  Bytes32 put(
      Offer offer,
      Signature signature,
      String name,
      Set<Bytes32> models,
      NodeClaims says,
      long nowMs) {
    Bytes32 hash = offer.digest(chain.deployment().markets().ofUnit(unit));
    Standing fresh = new Standing(hash, offer, signature, name, models, says);
    OfferRules.checkSigned(chain, offer, signature, hash);
    OfferRules.bound("the device's name in characters", name.length(), OfferService.NAME_CHARS_MAX);
    OfferRules.bound("models", models.size(), OfferService.MODELS_MAX);
    if (!renew(fresh, nowMs)) {
      OfferRules.checkOnChain(chain, offer);
      synchronized (this) {
        offers.putChecked(fresh, nowMs);
      }
    }
    return hash;
  }

  /**
   * Stores the offer without checking it on chain, if the device's previous offer has the same
   * class and price and was checked recently. Returns whether the offer was stored. Agents resend
   * their offers often, and each check takes several RPC calls.
   */
  private synchronized boolean renew(Standing offer, long nowMs) {
    return offers.renew(offer, nowMs - DeviceFacts.chainAgeMaxMs(offer.offer().device()), nowMs);
  }

  synchronized void refresh(Address device) {
    offers.refresh(device);
  }

  synchronized void drop(Bytes32 offerHash) {
    offers.drop(offerHash);
  }

  synchronized void dropExpired(long nowS) {
    offers.dropExpired(nowS);
    holds.sweep();
  }

  synchronized boolean has(Bytes32 offerHash) {
    return book.find(offerHash).isPresent();
  }

  synchronized Placement match(Request request, long nowS) {
    return book.match(request, at(nowS));
  }

  synchronized Map<OfferView, Standing> ofOwners(Request request, int max, long nowS) {
    Set<Address> owners = new HashSet<>();
    Map<OfferView, Standing> out = new LinkedHashMap<>();
    for (OfferView view : book.matching(request, at(nowS))) {
      if (out.size() < max && owners.add(view.operator())) {
        out.put(view, offers.of(view));
      }
    }
    return out;
  }

  private Moment at(long nowS) {
    return new Moment(nowS, clockMs.getAsLong());
  }

  synchronized Placement quote(Request request, String holder, long lifeMs, long nowS) {
    return book.quote(request, holder, lifeMs, at(nowS));
  }

  void release(Bytes32 quote) {
    SharedHolds.Changes changes;
    synchronized (this) {
      book.drop(holds.id(quote));
      changes = holds.changes();
    }
    holds.publish(changes);
  }

  void remember(Bytes32 quote, Hold hold) {
    SharedHolds.Changes changes;
    synchronized (this) {
      holds.add(quote, hold);
      changes = holds.changes();
    }
    holds.publish(changes);
  }

  FairQueue queue(long reserveAfterMs) {
    return new FairQueue(share, reserveAfterMs);
  }

  List<OfferService.Served> serve(FairQueue queue, long nowS) {
    List<OfferService.Served> out = new ArrayList<>();
    SharedHolds.Changes changes;
    synchronized (this) {
      for (FairQueue.Placed placed : queue.drain(book, at(nowS))) {
        out.add(new OfferService.Served(placed.job(), offers.of(placed.offer()), placed.offer()));
      }
      changes = holds.changes();
    }
    holds.publish(changes);
    return out;
  }

  synchronized List<FairQueue.Waiting> order(FairQueue queue) {
    return queue.order();
  }

  void used(OfferService.Served served) {
    taken.accept(served.offer().offer().device());
  }

  synchronized void giveBack(OfferService.Served served) {
    book.release(served.room(), served.job().request());
  }

  synchronized void leave(FairQueue queue, Bytes32 id) {
    queue.remove(id, book);
  }

  Placement matchAndTake(
      Address consumer, Request request, Bytes32 quote, long nowS, OfferService.Take take) {
    Placement placement;
    Standing offer;
    OfferView room;
    SharedHolds.Changes changes;
    if (!quote.isZero() && !knows(quote)) {
      hear(quote); // Another coordinator may have just issued this quote.
    }
    synchronized (this) {
      placement = book.take(request, holds.id(quote), at(nowS));
      changes = holds.changes();
      if (!(placement instanceof Placement.Match(OfferView chosen, _))) {
        return placement;
      }
      room = chosen;
      offer = offers.of(chosen);
    }
    try {
      take.take(offer);
      holds.publish(changes);
      taken.accept(offer.offer().device());
    } catch (RuntimeException e) {
      synchronized (this) {
        book.release(room, request);
      }
      throw e;
    }
    synchronized (this) {
      share.charge(consumer, FairShare.cost(request));
    }
    return placement;
  }

  private synchronized boolean knows(Bytes32 quote) {
    return holds.knows(quote);
  }

  synchronized int size() {
    return book.size();
  }

  synchronized List<OfferService.Shown> shown(int max) {
    return book.all().stream()
        .limit(max)
        .map(view -> new OfferService.Shown(offers.of(view), view))
        .toList();
  }
}
