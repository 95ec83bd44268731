package network.assay.coordinator.match;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.coordinator.match.Placement.Match;
import org.jspecify.annotations.Nullable;

/**
 * The current offers, indexed for fast matching, and their holds. A hold is a temporary reservation
 * of capacity for a price quote, and its holder is the client that requested the quote. The book is
 * deterministic, because time is an argument. It is not thread-safe.
 *
 * <p>Among the offers that meet every condition, the book chooses the lowest {@link PriceBand},
 * then the best packing, then the lowest price, then the lowest hash.
 *
 * <p>A hold blocks other quotes. It blocks a paid order only if another offer can serve that order,
 * so unpaid quotes cannot lock up the market. If only a holder's own holds block its new quote,
 * they are released, oldest first.
 */
public final class OfferBook {
  /** The most entries in the cache that maps a request's requirements to the kinds that match. */
  private static final int REMEMBERED_MAX = 1_024;

  /** A price limit above the price of any possible offer. */
  private static final BigInteger PRICE_MAX = BigInteger.TWO.pow(96);

  private final Map<Bytes32, Slot> byHash = new HashMap<>();
  private final Map<Address, Slot> byDevice = new HashMap<>();
  private final Map<Shape, Group> groups = new LinkedHashMap<>();

  private final TreeSet<Slot> ending =
      new TreeSet<>(
          Comparator.comparingLong((Slot slot) -> slot.view.offer().expiry())
              .thenComparing(slot -> slot.view.offerHash()));

  private final Holds holds = new Holds();

  private final Set<Slot> held = new LinkedHashSet<>();

  private final Map<Shape.Build, Kind> kinds = new LinkedHashMap<>();

  private final Map<Query.Key, List<Kind>> suitable = BoundedMap.lru(REMEMBERED_MAX);

  private long chainS = Long.MIN_VALUE;
  private Consumer<Hold> freed = hold -> {};

  /**
   * Adds a node's offer, replacing its previous one, since a node has only one offer. The remaining
   * capacity is taken from the view. Existing holds on the node are kept.
   */
  public void put(OfferView view) {
    Slot slot = byDevice.get(view.offer().device());
    Shape shape = Shape.of(view);
    if (slot == null) {
      slot = new Slot(view, group(shape));
      byDevice.put(view.offer().device(), slot);
    } else if (slot.view.offer().equals(view.offer()) && slot.group.shape.equals(shape)) {
      slot.view = view;
      slot.reputation = view.reputation();
      slot.group.reindex(slot);
      return;
    } else {
      leave(slot);
      slot.update(view, group(shape));
    }
    slot.expired = view.offer().expiry() < chainS;
    if (!slot.expired) {
      ending.add(slot);
    }
    byHash.put(view.offerHash(), slot);
    join(slot);
  }

  private Group group(Shape shape) {
    return groups.computeIfAbsent(
        shape, s -> new Group(s, kinds.computeIfAbsent(s.build(), build -> new Kind())));
  }

  private void join(Slot slot) {
    Group group = slot.group;
    if (group.members.isEmpty()) {
      if (group.kind.groups.isEmpty()) {
        suitable.clear();
      }
      group.kind.groups.add(group);
    }
    group.join(slot);
  }

  private void leave(Slot slot) {
    ending.remove(slot);
    byHash.remove(slot.view.offerHash());
    slot.group.leave(slot);
    Group group = slot.group;
    if (group.members.isEmpty()) {
      groups.remove(group.shape);
      group.kind.groups.remove(group);
      if (group.kind.groups.isEmpty()) {
        kinds.remove(group.shape.build());
        suitable.clear();
      }
    }
  }

  /** Removes the offer, and releases all holds on its node. */
  public void remove(Bytes32 offerHash) {
    Slot slot = byHash.get(offerHash);
    if (slot == null) {
      return;
    }
    holds.of(slot.view.offer().device()).forEach(this::free);
    leave(slot);
    byDevice.remove(slot.view.offer().device());
  }

  public Optional<OfferView> find(Bytes32 offerHash) {
    return Optional.ofNullable(byHash.get(offerHash)).map(slot -> slot.view);
  }

  public int size() {
    return byHash.size();
  }

  public int holds() {
    return holds.size();
  }

  /** Returns a copy of all offers, cheapest first. */
  public List<OfferView> all() {
    return byHash.values().stream()
        .map(slot -> slot.view)
        .sorted(OfferView.CHEAPEST_FIRST)
        .toList();
  }

  /** Expires the offers and holds that have ended by {@code now}. Expiry is never undone. */
  public void advance(Moment now) {
    chainS = Math.max(chainS, now.chainS());
    while (!ending.isEmpty() && ending.getFirst().view.offer().expiry() < chainS) {
      Slot slot = ending.removeFirst();
      slot.expired = true;
      slot.group.reindex(slot);
    }
    for (Hold ended = holds.pollEnded(now.ms()); ended != null; ended = holds.pollEnded(now.ms())) {
      forgetHeld(ended);
    }
  }

  /** Returns the offer that would be chosen for the request, without reserving it. */
  public Placement match(Request request, Moment now) {
    advance(now);
    Slot slot = best(new Query(request));
    return slot == null ? refuse(request) : new Match(slot.view);
  }

  /** Returns all offers that match the request, cheapest first, without reserving any. */
  public List<OfferView> matching(Request request, Moment now) {
    advance(now);
    Query query = new Query(request);
    return suitable(query).stream()
        .flatMap(kind -> kind.groups.stream())
        .flatMap(group -> group.members.stream())
        .filter(slot -> fits(query, slot) && slot.free() >= slot.view.places(request))
        .map(slot -> slot.view)
        .sorted(OfferView.CHEAPEST_FIRST)
        .toList();
  }

  /**
   * Like {@link #match}, but also reserves the capacity for {@code lifeMs}. The client ({@code
   * holder}) loses its oldest reservations if it has too many, or if the request is blocked only by
   * the client's own reservations.
   */
  public Placement quote(Request request, String holder, long lifeMs, Moment now) {
    advance(now);
    Query query = new Query(request);
    Slot slot = best(query);
    slot = slot == null ? despiteOwn(query, holder) : slot;
    if (slot == null) {
      return refuse(request);
    }
    holds.beforeOneMore(holder).ifPresent(this::free);
    makeWay(slot, request, holder);
    Hold hold =
        holds.add(slot.view.offer().device(), holder, slot.view.places(request), now.ms() + lifeMs);
    hold(slot, hold, 1);
    return new Match(slot.view, Optional.of(hold));
  }

  /**
   * Records a reservation that another coordinator made for a quote. It is accepted even if the
   * node lacks free capacity, because that coordinator may have newer information.
   *
   * @return the hold, or empty if the device has no offer in this book
   */
  public Optional<Hold> adopt(Address device, String holder, int places, long untilMs) {
    Slot slot = byDevice.get(device);
    if (slot == null) {
      return Optional.empty();
    }
    Hold hold = holds.add(device, holder, places, untilMs);
    hold(slot, hold, 1);
    return Optional.of(hold);
  }

  /** Sets a listener that is called whenever a hold ends for any reason other than expiry. */
  public void onFreed(Consumer<Hold> listener) {
    this.freed = listener;
  }

  public void drop(long holdId) {
    holds.find(holdId).ifPresent(this::free);
  }

  /**
   * Chooses an offer for a paid order, and deducts the job from the offer's remaining capacity.
   *
   * @param holdId the reservation made for the order's quote, or 0 for none; the reserved offer is
   *     chosen if it still matches
   */
  public Placement take(Request request, long holdId, Moment now) {
    advance(now);
    Slot slot = choose(new Query(request), holdId);
    return slot == null ? refuse(request) : new Match(taken(slot, request));
  }

  /** Like {@link #take}, but does not compute why no offer matched, as the queue retries often. */
  Optional<OfferView> tryTake(Request request, Moment now) {
    advance(now);
    return Optional.ofNullable(choose(new Query(request), 0)).map(slot -> taken(slot, request));
  }

  private @Nullable Slot choose(Query query, long holdId) {
    Slot slot = redeemed(query, holdId);
    slot = slot == null ? best(query) : slot;
    return slot == null ? despiteHolds(query) : slot;
  }

  private OfferView taken(Slot slot, Request request) {
    OfferView before = slot.view;
    move(slot, before, request, -1);
    makeRoom(slot);
    return before;
  }

  private @Nullable Slot redeemed(Query query, long holdId) {
    Optional<Hold> hold = holds.find(holdId);
    if (hold.isEmpty()) {
      return null;
    }
    free(hold.get());
    Slot slot = byDevice.get(hold.get().device());
    boolean does =
        slot != null && fits(query, slot) && slot.free() >= slot.view.places(query.request);
    return does ? slot : null;
  }

  private @Nullable Slot best(Query query) {
    Address only = query.request.only();
    if (!only.isZero()) {
      Slot slot = byDevice.get(only);
      boolean does =
          slot != null && fits(query, slot) && slot.free() >= slot.view.places(query.request);
      return does ? slot : null;
    }
    Slot best = null;
    for (Kind kind : suitable(query)) {
      for (Group group : kind.groups) {
        if (query.suits(group)) {
          best = group.best(query, best);
        }
      }
    }
    return best;
  }

  private List<Kind> suitable(Query query) {
    Query.Key key = query.key();
    List<Kind> known = suitable.get(key);
    if (known == null) {
      known = kinds.values().stream().filter(query::suits).toList();
      suitable.put(key, known);
    }
    return known;
  }

  /** Returns whether the slot meets every condition except free capacity. */
  private static boolean fits(Query query, Slot slot) {
    return slot.band <= query.bandMax
        && query.suits(slot.group.kind)
        && query.suits(slot.group)
        && query.admits(slot);
  }

  private @Nullable Slot despiteHolds(Query query) {
    Slot best = null;
    for (Slot slot : held) {
      if (fits(query, slot)
          && slot.freeOfHolds() >= slot.view.places(query.request)
          && Slot.better(slot, best)) {
        best = slot;
      }
    }
    return best;
  }

  /** Finds the best node that would fit the query if this holder's holds on it were released. */
  private @Nullable Slot despiteOwn(Query query, String holder) {
    Slot best = null;
    for (Hold hold : holds.by(holder)) {
      Slot slot = byDevice.get(hold.device());
      if (slot != null && fits(query, slot) && Slot.better(slot, best)) {
        int jobs = 0;
        int places = 0;
        for (Hold own : holds.of(hold.device())) {
          jobs += own.holder().equals(holder) ? 1 : 0;
          places += own.holder().equals(holder) ? own.places() : 0;
        }
        best =
            slot.freeIgnoringOwnHolds(jobs, places) >= slot.view.places(query.request)
                ? slot
                : best;
      }
    }
    return best;
  }

  /** Releases the holder's own holds on the node, oldest first, until the request fits. */
  private void makeWay(Slot slot, Request request, String holder) {
    for (Hold own : holds.of(slot.view.offer().device())) {
      if (slot.free() >= slot.view.places(request)) {
        return;
      }
      if (own.holder().equals(holder)) {
        free(own);
      }
    }
  }

  /** Releases the node's holds, newest first, until they no longer exceed its free capacity. */
  private void makeRoom(Slot slot) {
    while (slot.heldJobs > 0 && overheld(slot)) {
      List<Hold> here = holds.of(slot.view.offer().device());
      free(here.stream().max(Comparator.comparingLong(Hold::id)).orElseThrow());
    }
  }

  private static boolean overheld(Slot slot) {
    OfferView view = slot.view;
    BigInteger volume = view.offer().price().multiply(BigInteger.valueOf(slot.heldJobs));
    return slot.heldJobs > view.concurrentLeft()
        || volume.compareTo(view.volumeLeft()) > 0
        || (!view.hardware().shared() && slot.heldPlaces > view.cardsLeft());
  }

  private Placement refuse(Request request) {
    Slot cheapest = best(new Query(request.withPriceMax(PRICE_MAX)));
    return Explanation.of(new Query(request), kinds.values(), chainS, cheapest);
  }

  private void free(Hold hold) {
    holds.remove(hold);
    forgetHeld(hold);
    freed.accept(hold);
  }

  private void forgetHeld(Hold hold) {
    Slot slot = byDevice.get(hold.device());
    if (slot != null) {
      hold(slot, hold, -1);
    }
  }

  private void hold(Slot slot, Hold hold, int sign) {
    slot.heldJobs += sign;
    slot.heldPlaces += sign * hold.places();
    if (slot.heldJobs > 0) {
      held.add(slot);
    } else {
      held.remove(slot);
    }
    slot.group.reindex(slot);
  }

  /** Restores the capacity that {@link #take} took. */
  public void release(OfferView taken, Request request) {
    Slot slot = byDevice.get(taken.offer().device());
    if (slot != null) {
      move(slot, taken, request, 1);
    }
  }

  private static void move(Slot slot, OfferView taken, Request request, int sign) {
    OfferView view = slot.view;
    BigInteger price = taken.offer().price();
    BigInteger volume = sign < 0 ? price.negate() : price;
    int cards = taken.hardware().shared() ? 0 : taken.places(request);
    slot.view =
        view.withRoom(
            view.volumeLeft().add(volume).max(BigInteger.ZERO),
            Math.clamp((long) view.concurrentLeft() + sign, 0, view.offer().concurrentMax()),
            Math.clamp(view.cardsLeft() + (long) sign * cards, 0, view.hardware().cards()));
    slot.group.reindex(slot);
  }

  /**
   * Reserves a node for a job that needs more free GPUs than any node has. The node's running jobs
   * continue, but it gets no new ones.
   *
   * @return the node's device, or empty if no node could run the job even when idle
   */
  public Optional<Address> setAside(Request request, Moment now) {
    advance(now);
    Query query = new Query(request);
    return suitable(query).stream()
        .flatMap(kind -> kind.groups.stream())
        .flatMap(group -> group.members.stream())
        .filter(slot -> !slot.expired && !slot.setAside && couldServe(query, slot))
        .min(
            Comparator.comparingInt((Slot slot) -> -slot.view.room(0, 0))
                .thenComparing(Slot.BEST_FIRST))
        .map(slot -> {
          mark(slot, true);
          return slot.view.offer().device();
        });
  }

  private static boolean couldServe(Query query, Slot slot) {
    OfferView view = slot.view;
    return fits(query, slot)
        && view.offer().price().signum() > 0
        && view.volumeLeft().compareTo(view.offer().price()) >= 0
        && view.offer().concurrentMax() > 0;
  }

  /** Ends the node's reservation, so that any job can use it again. */
  public void endSetAside(Address device) {
    Slot slot = byDevice.get(device);
    if (slot != null) {
      mark(slot, false);
    }
  }

  /** Takes capacity on the node reserved for this request, if enough has become free. */
  Optional<OfferView> takeSetAside(Address device, Request request, Moment now) {
    advance(now);
    Slot slot = byDevice.get(device);
    if (slot == null || slot.expired || slot.view.room(0, 0) < slot.view.places(request)) {
      return Optional.empty();
    }
    mark(slot, false);
    return Optional.of(taken(slot, request));
  }

  /** Returns whether the node is still reserved, and could run the request when idle. */
  boolean isSetAside(Address device, Request request) {
    Slot slot = byDevice.get(device);
    return slot != null && slot.setAside && !slot.expired && couldServe(new Query(request), slot);
  }

  private static void mark(Slot slot, boolean aside) {
    slot.setAside = aside;
    slot.group.reindex(slot);
  }

  Stream<Slot> slots() {
    return byHash.values().stream();
  }
}
