package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.coordinator.client.inference.OfferSelector.Listed;
import network.assay.oracle.inference.conversation.internal.CacheScope;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.conversation.internal.PromptPieces;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;

/** Chooses the offer for each attempt of one purchase. */
final class DeviceChoice {
  /**
   * A session costs a block of time and gas, so an equal device is added only once another is half
   * full.
   */
  private static final double NEW_SESSION_FACTOR = 1.25;

  /**
   * An offer on trial ranks just ahead of the best other one, but behind a conversation's device.
   */
  private static final double TRIAL_FACTOR = 0.9;

  /** Ends the search for a slot, because every suitable offer sleeps. */
  static final class OnlyAsleep extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient ModelOffer offer;

    OnlyAsleep(ModelOffer offer) {
      this.offer = offer;
    }
  }

  private final Purchase.Context client;
  private final Purchase purchase;
  private final Retries retries;
  private final String model;
  private final ProviderLimits limits;
  private final RequestShape shape;
  private final PromptPieces pieces;
  private final Bytes32 scope;
  private final Set<Address> woken = new HashSet<>();
  private final Map<Router.Target, Listed> offers = new HashMap<>();
  private final Map<InferenceRules, Boolean> allowedBy = new HashMap<>();

  /** Only a conversation's first turn can go to a newcomer, and only at its first attempt. */
  private boolean mayTryNewcomer;

  private Optional<ModelOffer> newcomer = Optional.empty();
  private int choices;
  private double lowestCost;

  DeviceChoice(
      Purchase.Context client,
      Purchase purchase,
      ProviderLimits limits,
      RequestShape shape,
      PromptPieces pieces) {
    this.client = client;
    this.purchase = purchase;
    this.retries = purchase.retries();
    this.model = purchase.model();
    this.limits = limits;
    this.shape = shape;
    this.pieces = pieces;
    this.scope = CacheScope.of(purchase.request().body());
    this.mayTryNewcomer = !pieces.hasHistory();
  }

  void skipNewcomers() {
    mayTryNewcomer = false;
  }

  ModelOffer first() {
    return suitable().getFirst().offer();
  }

  /** Waits for a slot. The keys take turns. */
  Router.Slot acquire() throws InterruptedException {
    return client.router().acquire(purchase.key(), shape, this::options, retries.timeLeft());
  }

  Attempt attemptIn(Router.Slot slot) {
    Listed listed = Objects.requireNonNull(offers.get(slot.target()));
    client.newcomers().placed(listed.offer(), newcomer);
    newcomer = Optional.empty();
    client.offers().warnIfUnenforced(listed);
    ModelOffer offer = listed.offer();
    boolean queues = choices == 1 || slot.isContested() || retries.wasFull(offer.device());
    return new Attempt(client, purchase, offer, slot, choices, queues);
  }

  void wake(ModelOffer offer) throws InterruptedException {
    BigInteger costMax = purchase.costMax(offer);
    try {
      purchase.requireKeyAllows(offer, costMax);
      new Wake(client, model, offer, costMax).await(purchase.caller()::require, retries.timeLeft());
      woken.add(offer.device());
    } catch (RequestRefused refused) {
      if (refused.code().equals(Errors.INSUFFICIENT_FUNDS) && client.budget().expectsFunds()) {
        throw client.budget().occupied();
      }
      retries.learnFromWake(offer, refused);
      throw refused;
    }
  }

  private List<Router.Option> options() {
    purchase.caller().require();
    List<Listed> all = withoutOverpriced(suitable());
    List<Listed> suitable = all.stream().filter(each -> !each.offer().isAsleep()).toList();
    if (suitable.isEmpty()) {
      throw new OnlyAsleep(toWake(all));
    }
    Set<Router.Target> inUse = client.budget().inUse();
    choices = suitable.size();
    lowestCost =
        suitable.stream()
            .mapToDouble(each -> shape.costAt(each.offer().prices()))
            .min()
            .orElseThrow();
    if (suitable.size() < all.size()) {
      wakeBeside(all, suitable);
    }
    suitable.forEach(each -> offers.put(each.offer().target(), each));
    if (mayTryNewcomer) {
      mayTryNewcomer = false;
      newcomer = client.newcomers().claim(suitable, inUse, shape);
    }
    boolean isQuiet =
        suitable.stream()
            .allMatch(each -> client.router().figures(each.offer().target()).running() == 0);
    return withTrial(suitable.stream().map(each -> option(each, inUse, isQuiet)).toList());
  }

  /** The router sees only awake offers, so a dear one must not win because the others sleep. */
  private List<Listed> withoutOverpriced(List<Listed> all) {
    if (client.settings().priceMax != Long.MAX_VALUE) {
      return all;
    }
    double lowest =
        all.stream()
            .map(Listed::offer)
            .filter(offer -> mayWake(offer) && !client.sleepers().goesLast(offer))
            .mapToDouble(offer -> shape.costAt(offer.prices()))
            .min()
            .orElse(Double.POSITIVE_INFINITY);
    return all.stream()
        .filter(each -> shape.costAt(each.offer().prices()) <= Router.PRICE_SPREAD * lowest)
        .toList();
  }

  /**
   * @param isQuiet whether no other request of this client runs for the model. One request needs
   *     one free slot, so other consumers' load is then no reason for a new session.
   */
  private Router.Option option(Listed listed, Set<Router.Target> inUse, boolean isQuiet) {
    ModelOffer offer = listed.offer();
    boolean hasSession = inUse.contains(offer.target());
    double cost = expectedCost(offer) * (hasSession ? 1 : NEW_SESSION_FACTOR);
    boolean stays = isQuiet && hasSession && listed.takenElsewhere() < offer.slots();
    return new Router.Option(
        offer.target(), offer.slots(), stays ? 0 : listed.takenElsewhere(), cost);
  }

  private List<Router.Option> withTrial(List<Router.Option> options) {
    if (newcomer.isEmpty()) {
      return options;
    }
    Router.Target onTrial = newcomer.get().target();
    double cost =
        TRIAL_FACTOR * options.stream().mapToDouble(Router.Option::cost).min().orElseThrow();
    return options.stream()
        .map(each ->
            each.target().equals(onTrial)
                ? new Router.Option(onTrial, each.slots(), each.takenElsewhere(), cost)
                : each)
        .toList();
  }

  private boolean mayWake(ModelOffer offer) {
    return offer.isAsleep() && !woken.contains(offer.device());
  }

  private ModelOffer toWake(List<Listed> sleeping) {
    List<Listed> left = sleeping.stream().filter(each -> mayWake(each.offer())).toList();
    return Sleepers.best(
            left.stream().filter(each -> !client.sleepers().goesLast(each.offer())).toList(), shape)
        .or(() -> Sleepers.best(left, shape))
        .orElseThrow(() ->
            missed(
                new RequestRefused(
                    503, Errors.WAKE_FAILED, "", "The model went to sleep again after its wake.")));
  }

  private void wakeBeside(List<Listed> all, List<Listed> awake) {
    boolean allFull =
        awake.stream()
            .allMatch(each ->
                each.takenElsewhere() + client.router().figures(each.offer().target()).running()
                    >= each.offer().slots());
    client
        .sleepers()
        .beside(all, shape, lowestCost, allFull)
        .ifPresent(
            offer -> new Wake(client, model, offer, purchase.costMax(offer)).startInBackground());
  }

  private double expectedCost(ModelOffer offer) {
    return offer
        .cache()
        .map(terms ->
            client.conversations().cost(holder(offer), shape, pieces, offer.prices(), terms))
        .orElseGet(() -> shape.costAt(offer.prices()));
  }

  /** Each key is a holder of its own, so that no discount reveals another key's prompt. */
  private Conversations.Holder holder(ModelOffer offer) {
    byte[] hash = Keccak.hashUtf8(purchase.key()).toArray();
    return new Conversations.Holder(
        Address.of(Arrays.copyOf(hash, Address.SIZE)), scope, offer.target());
  }

  Optional<Bytes32> sessionOfRun(ModelOffer offer) {
    return client.conversations().sessionOfRun(holder(offer), pieces);
  }

  /** Starts the request's turn in a session, if its offer has a discount. */
  Optional<Conversations.Turn> turn(PaidSession session) {
    return session
        .offer
        .cache()
        .map(terms ->
            client.conversations().begin(holder(session.offer), session.id, pieces, terms));
  }

  /** If no offer is left, the last failure says more than that. */
  private List<Listed> suitable() {
    List<Listed> listed;
    try {
      listed = client.offers().of(model, retries::allows);
    } catch (RequestRefused none) {
      if (retries.isTemporary(none)) {
        throw none;
      }
      RequestRefused cause = retries.lastFailure().orElse(none);
      throw none.code().equals(Errors.NO_OFFER) ? missed(cause) : cause;
    }
    if (!listed.getFirst().offer().kind().equals(purchase.kind())) {
      throw RequestRefused.invalid(
          "model",
          "The model \"" + model + "\" does not serve " + purchase.request().route() + ".");
    }
    List<Listed> suitable =
        listed.stream()
            .filter(each ->
                each.offer().contextTokens() > retries.tooShort()
                    && allowedBy.computeIfAbsent(each.offer().rules(), this::isAllowed))
            .map(each -> client.offers().keepingPrices(each, limits::allowsPriceOf))
            .toList();
    if (suitable.isEmpty()) {
      throw missed(retries.lastFailure().orElseThrow());
    }
    try {
      return limits.select(suitable, shape);
    } catch (RequestRefused none) {
      throw retries.isTemporary(none) ? none : missed(retries.lastFailure().orElse(none));
    }
  }

  /** Reports that no offer is left, unless the consumer's money is the cause. */
  private RequestRefused missed(RequestRefused cause) {
    if (!Errors.NO_MONEY.contains(cause.code())) {
      client.offers().reportMiss(model);
    }
    return cause;
  }

  private boolean isAllowed(InferenceRules rules) {
    try {
      ResponseFormat _ = purchase.format(Bytes32.ZERO, rules);
      return true;
    } catch (RequestRefused older) {
      retries.noteIfFirst(
          new RequestRefused(
              400,
              older.code(),
              older.param(),
              older.getMessage()
                  + " A provider and oracles newer than release 0.2.0 could serve it."));
      return false;
    }
  }

  /** See {@link OfferSelector#keepingPrices}. */
  boolean hasEarlierPrices(ModelOffer offer) {
    return Objects.requireNonNull(offers.get(offer.target())).hasEarlierPrices();
  }

  boolean isCheapest(ModelOffer offer) {
    return shape.costAt(offer.prices()) <= lowestCost;
  }
}
