package network.assay.coordinator.app.offers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.NodeClaims;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Offers.Standing;
import network.assay.coordinator.app.store.RentalEndings;
import network.assay.coordinator.match.FairQueue;
import network.assay.coordinator.match.Hold;
import network.assay.coordinator.match.OfferView;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Request;

/**
 * Manages the current offers and their free capacity, which excludes jobs on chain and pending
 * assignments. A device has at most one offer per pricing unit (per job or per second), and each
 * unit has its own offer book. Both books sell the same devices, so capacity that is reserved for a
 * price quote (a "hold") in one book is also reserved in the other.
 */
public final class OfferService {
  /** The most offers stored. Each needs a paid device registration, so more suggest an attack. */
  public static final int OFFERS_MAX = 100_000;

  public static final int NAME_CHARS_MAX = 64;
  public static final int MODELS_MAX = 64;

  /** Market contract errors caused by the offer or its device. Another offer may succeed. */
  private static final Set<String> OFFER_ERRORS =
      Set.of(
          "OfferExpired",
          "OfferWithdrawn",
          "OfferVolumeExceeded",
          "DeviceBusy",
          "DeviceNotActive",
          "WrongDeviceClass",
          "WrongSigner",
          "PriceTooHigh",
          "NoCommonRegion",
          "GradeNotOffered",
          "RunWindowNotOffered",
          "DurationOutOfRange");

  /** The offer errors that may not recur with another order, so the offer is kept. */
  private static final Set<String> PASSING_ERRORS = Set.of("DeviceBusy", "DurationOutOfRange");

  private final Database database;
  private final DeviceFacts facts;
  private final RecentEndings endings;
  private final UnitOffers byJob;
  private final Optional<UnitOffers> bySecond;

  public OfferService(Database database, Chain chain, LongSupplier clockMs) {
    this.database = database;
    this.facts = new DeviceFacts(database, chain, clockMs);
    this.endings = new RecentEndings(database, clockMs);
    this.byJob = new UnitOffers(database, chain, clockMs, facts, Offer.FIXED);
    this.bySecond =
        chain.metered().map(_ -> new UnitOffers(database, chain, clockMs, facts, Offer.RATE));
  }

  private UnitOffers of(int unit) {
    return unit == Offer.FIXED
        ? byJob
        : bySecond
            .filter(_ -> unit == Offer.RATE)
            .orElseThrow(
                () -> new ProtocolException("UNKNOWN_MARKET", "a unit sold here", "unit " + unit));
  }

  private void each(Consumer<UnitOffers> what) {
    bySecond.ifPresent(what);
    what.accept(byJob);
  }

  public void load() {
    each(UnitOffers::load);
  }

  /** Sets the listener that notifies other coordinators when a device's capacity is taken. */
  public void onTaken(Consumer<Address> listener) {
    each(unitOffers -> unitOffers.onTaken(listener));
  }

  /** Sets the listener that tells other coordinators when a quote's reservation starts or ends. */
  public void onQuotes(Consumer<Collection<Bytes32>> listener) {
    each(unitOffers -> unitOffers.onQuotes(listener));
  }

  /** Reloads a quote's capacity reservation after another coordinator has changed it. */
  public void hear(Bytes32 quote) {
    each(unitOffers -> unitOffers.hear(quote));
  }

  /** Stops matching the device after its agent disconnects, until the agent reconnects. */
  public void hungUp(Address device) {
    each(unitOffers -> unitOffers.hungUp(device));
  }

  /** Resumes matching the device, and returns whether it was marked as disconnected. */
  public boolean heard(Address device) {
    boolean _ = bySecond.filter(unitOffers -> unitOffers.heard(device)).isPresent();
    return byJob.heard(device);
  }

  /** Reloads the device's offers from the database, where another coordinator may write. */
  public void reload(Address device) {
    each(unitOffers -> unitOffers.reload(device));
  }

  public Bytes32 put(
      Offer offer, Signature signature, String name, Set<Bytes32> models, long nowMs) {
    return put(offer, signature, name, models, NodeClaims.NOTHING, nowMs);
  }

  /** Validates and stores an offer, and returns its hash. Throws ProtocolException if invalid. */
  public Bytes32 put(
      Offer offer,
      Signature signature,
      String name,
      Set<Bytes32> models,
      NodeClaims says,
      long nowMs) {
    return of(offer.unit()).put(offer, signature, name, models, says, nowMs);
  }

  public Address operator(Address device) {
    return facts.operator(device);
  }

  /**
   * Returns the only device that can decrypt the job's sealed input. Returns zero if the input is
   * not sealed, and an address that matches no device if the key is unknown.
   */
  public Address readerOf(JobSpec spec) {
    return facts.readerOf(spec);
  }

  /** Reads the device's used capacity from the chain again, and updates its offers. */
  public void refresh(Address device) {
    each(unitOffers -> unitOffers.refresh(device));
  }

  public void dropExpired(long nowS) {
    each(unitOffers -> unitOffers.dropExpired(nowS));
  }

  /**
   * Handles the market contract's rejection of a match. It drops the offer if the error is
   * permanent, and refreshes the device's capacity.
   *
   * @param error the name of the contract's error
   * @return whether the offer caused the error, so that another offer may succeed
   */
  public boolean blame(String error, Bytes32 offerHash, Address device) {
    if (!OFFER_ERRORS.contains(error)) {
      return false;
    }
    if (!PASSING_ERRORS.contains(error)) {
      bySecond.filter(unitOffers -> unitOffers.has(offerHash)).orElse(byJob).drop(offerHash);
    }
    refresh(device);
    return true;
  }

  /** Returns the best matching offer, or the reason why none matches. Reserves nothing. */
  public Placement match(Request request, long nowS) {
    return of(request.unit()).match(request, nowS);
  }

  /**
   * Returns the cheapest matching offer of each provider, for at most {@code max} providers. It
   * also saves these offers in the database, because a job may still use an offer after the device
   * has replaced it.
   */
  public List<OfferView> ofOwners(Request request, int max, long nowS) {
    Map<OfferView, Standing> out = byJob.ofOwners(request, max, nowS);
    database.run(tx -> {
      for (Standing one : out.values()) {
        Offers.keepJoined(tx, one.offerHash(), one.offer(), one.signature());
      }
    });
    return List.copyOf(out.keySet());
  }

  /**
   * Matches the request, and reserves the offer's capacity for {@code lifeMs}. A paid order that
   * needs the capacity ends the reservation early.
   *
   * @param holder identifies the requesting client, whose number of reservations is limited
   */
  public Placement quote(Request request, String holder, long lifeMs, long nowS) {
    return of(request.unit()).quote(request, holder, lifeMs, nowS);
  }

  /** Stores a capacity reservation under its quote's digest, so that all coordinators find it. */
  public void remember(int unit, Bytes32 quote, Hold hold) {
    of(unit).remember(quote, hold);
  }

  public void release(int unit, Bytes32 quote) {
    of(unit).release(quote);
  }

  /** Creates a job queue. Its fair ordering counts each consumer's earlier assignments too. */
  public FairQueue queue(long reserveAfterMs) {
    return byJob.queue(reserveAfterMs);
  }

  /** A queued job and the offer whose capacity was taken for it. */
  public record Served(FairQueue.Waiting job, Standing offer, OfferView room) {}

  /**
   * Assigns offers to the queued jobs that fit, and takes their capacity. The caller must pass each
   * assignment that it does not use to {@link #giveBack}.
   */
  public List<Served> serve(FairQueue queue, long nowS) {
    return byJob.serve(queue, nowS);
  }

  public List<FairQueue.Waiting> order(FairQueue queue) {
    return byJob.order(queue);
  }

  /** Tells other coordinators that a queued job has taken some of this offer's capacity. */
  public void used(Served served) {
    byJob.used(served);
  }

  /** Releases the capacity that was taken for the served job. */
  public void giveBack(Served served) {
    byJob.giveBack(served);
  }

  public void leave(FairQueue queue, Bytes32 id) {
    byJob.leave(queue, id);
  }

  /** A callback that runs while the matched offer's capacity is reserved for the order. */
  @FunctionalInterface
  public interface Take {
    /** Persists the assignment. If it throws, the capacity is released. */
    void take(Standing offer);
  }

  /**
   * Matches a paid order, and takes the offer's capacity. The callbacks of different orders run
   * concurrently, so that their database writes can be committed together.
   *
   * @param quote the digest of the order's quote, or zero for none
   */
  public Placement matchAndTake(
      Address consumer, Request request, Bytes32 quote, long nowS, Take take) {
    return of(request.unit()).matchAndTake(consumer, request, quote, nowS, take);
  }

  /** Returns the number of offers that are priced per job. */
  public int size() {
    return byJob.size();
  }

  /**
   * An offer as the network page shows it.
   *
   * @param rentals how the provider's recent rentals ended; empty if the device offers no rentals
   */
  public record Shown(Standing standing, OfferView view, Optional<RentalEndings> rentals) {
    public Shown(Standing standing, OfferView view) {
      this(standing, view, Optional.empty());
    }
  }

  /**
   * Returns up to {@code max} offers: first those priced per job, then those priced per second.
   * Each part is sorted by price.
   */
  public List<Shown> shown(int max) {
    List<Shown> out = new ArrayList<>(byJob.shown(max));
    bySecond.ifPresent(unitOffers -> out.addAll(unitOffers.shown(max - out.size())));
    out.replaceAll(this::withRentals);
    return out;
  }

  private Shown withRentals(Shown shown) {
    OfferView view = shown.view();
    return view.hardware().limits().limit(Resource.RENTAL) == 0
        ? shown
        : new Shown(shown.standing(), view, Optional.of(endings.of(view.operator())));
  }
}
