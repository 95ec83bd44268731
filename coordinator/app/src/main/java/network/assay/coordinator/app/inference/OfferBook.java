package network.assay.coordinator.app.inference;

import io.grpc.Status;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.internal.LastKnown;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.service.network.SaleStatus.OfferState;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.routing.Router;

/** The devices that are connected to this coordinator, and what they offer. */
public final class OfferBook {
  private static final int DEVICES_MAX = 10_000;

  /** How long a device's offers are hidden after it has sent an invalid response. */
  private static final Duration PENALTY = Duration.ofMinutes(5);

  private final InferenceChain chain;
  private final Standings standings;
  private final ModelDirectory models;
  private final LongSupplier clockMs;
  private final Map<Address, DeviceLink> links = new ConcurrentHashMap<>();
  private final Map<Address, Long> hiddenUntilMs = new ConcurrentHashMap<>();

  private final Set<Router.Target> paused = ConcurrentHashMap.newKeySet();

  private final ReplicaDirectory replicas;
  private final Router router;
  private final AuditLimits limits;
  private final LastKnown<ChainTime> time;

  private record ChainTime(long seconds, long readAtMs) {}

  /**
   * An offer that can be bought now.
   *
   * @param contextTokens what the device serves and the oracles can audit
   * @param precisionEnforced present only for a checkpoint at the tier full
   */
  public record Available(
      DeviceOffer offer,
      ModelDirectory.Loaded model,
      int freeSlots,
      Router.Figures measured,
      int contextTokens,
      Optional<Boolean> precisionEnforced) {
    /** Whether the offer promises a precision that too few oracles enforce. */
    public boolean isUnenforced() {
      return !precisionEnforced.orElse(true);
    }

    public boolean suitsChatPage() {
      return model.listed().manifest().modelKind().isChat()
          && !offer.isAsleep()
          && !isSealedOnly()
          && offer.rules().tier() != InferenceTier.REDUCED;
    }

    public boolean isSealedOnly() {
      return model.listed().manifest().modelKind().isSealedOnly();
    }

    public Surcharge surcharge() {
      return model.listed().manifest().surcharge();
    }

    Router.Target target() {
      return new Router.Target(offer.terms().device(), offer.terms().model());
    }
  }

  OfferBook(
      InferenceChain chain,
      ModelDirectory models,
      LongSupplier clockMs,
      ReplicaDirectory replicas,
      Router router,
      AuditLimits limits) {
    this.limits = limits;
    this.time = new LastKnown<>(() -> new ChainTime(chain.nowS(), clockMs.getAsLong()));
    this.replicas = replicas;
    this.router = router;
    this.chain = chain;
    this.standings = new Standings(chain, clockMs);
    this.models = models;
    this.clockMs = clockMs;
  }

  /** Adds a device's stream, which replaces an earlier one. */
  void add(DeviceLink link) {
    if (links.size() >= DEVICES_MAX && !links.containsKey(link.device())) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("This coordinator has too many devices.")
          .asRuntimeException();
    }
    DeviceLink earlier = links.put(link.device(), link);
    if (earlier != null && !earlier.equals(link)) {
      earlier.close(
          Status.ABORTED
              .withDescription("A newer stream of this device replaced this one.")
              .asRuntimeException());
    }
  }

  void remove(DeviceLink link) {
    links.remove(link.device(), link);
  }

  /** The stream of a device that may serve requests. */
  DeviceLink link(Address device) {
    replicas.catchUp(this::readyDevices);
    DeviceLink link = links.get(device);
    if (link == null || !link.isSelling()) {
      throw Refusals.deviceUnavailable(
          device,
          link == null
              ? "is not connected"
              : "belongs to a provider that is suspended, unbonded, in debt or paying another coordinator");
    }
    return link;
  }

  /** The connected devices that have an offer and may sell. */
  public Set<Address> sellingDevices() {
    return links.values().stream()
        .filter(link -> link.isSelling() && !link.offersWithSleeping().isEmpty())
        .map(DeviceLink::device)
        .collect(Collectors.toSet());
  }

  /** The connected devices that have an offer from an agent of release 0.4.0 or older. */
  List<Address> devicesUpTo040() {
    return links.values().stream()
        .filter(
            link -> link.offers().values().stream().anyMatch(offer -> offer.service().upTo040()))
        .map(DeviceLink::device)
        .sorted(Comparator.comparing(Address::hex))
        .toList();
  }

  boolean isOffered(InferenceSession session) {
    DeviceLink link = links.get(session.device());
    return link != null && link.offers().containsKey(session.model());
  }

  boolean isConnected(Address device) {
    return links.containsKey(device);
  }

  boolean hasFreeSlot(InferenceSession session) {
    DeviceLink link = links.get(session.device());
    return link != null && link.freeSlots(session.model()) > 0;
  }

  /** The stream of a device that signs the totals of closed sessions. */
  Optional<DeviceLink> settling(Address device) {
    return Optional.ofNullable(links.get(device)).filter(DeviceLink::settles);
  }

  /** See {@link Probes}. */
  void setPaused(Router.Target offer, boolean failed) {
    var _ = failed ? paused.add(offer) : paused.remove(offer);
  }

  boolean isPaused(Address device, Bytes32 model) {
    Router.Target offer = new Router.Target(device, model);
    return paused.contains(offer) || replicas.isPausedElsewhere(offer);
  }

  void requireUnpaused(InferenceSession session) {
    if (isPaused(session.device(), session.model())) {
      throw Refusals.deviceUnavailable(session.device(), "has failed an audit of this model");
    }
  }

  /** Keeps new sessions away from a device for a while. */
  void penalize(Address device) {
    hiddenUntilMs.put(device, clockMs.getAsLong() + PENALTY.toMillis());
  }

  /**
   * The chain's time, estimated during an outage, so that open sessions still find their offers.
   */
  public long nowS() {
    ChainTime known = time.get();
    return known.seconds() + (clockMs.getAsLong() - known.readAtMs()) / 1_000;
  }

  public Standings standings() {
    return standings;
  }

  AuditLimits limits() {
    return limits;
  }

  Router router() {
    return router;
  }

  ReplicaDirectory replicas() {
    return replicas;
  }

  void announceReplica() {
    replicas.renew(readyDevices(), paused);
  }

  private int readyDevices() {
    return (int)
        links.values().stream()
            .filter(link ->
                !link.offers().isEmpty()
                    && link.offers().keySet().stream()
                        .allMatch(id -> models.loaded(id).isPresent()))
            .count();
  }

  /** The offers for a consumer who has asked for neither the reduced tier nor sealing. */
  public List<Available> available(long nowS) {
    return ofEveryTier(nowS).stream()
        .filter(each -> !each.isSealedOnly())
        .filter(each -> each.offer().rules().tier() != InferenceTier.REDUCED)
        .toList();
  }

  /**
   * The rules for a request that this coordinator signs for a consumer. They never name the reduced
   * tier.
   */
  InferenceRules rules(InferenceSession session) {
    return Optional.ofNullable(links.get(session.device()))
        .map(link -> link.offers().get(session.model()))
        .map(DeviceOffer::rules)
        .filter(rules -> rules.tier() != InferenceTier.REDUCED)
        .orElse(InferenceRules.UNVERSIONED);
  }

  /** The TEE evidence with this SHA-256, in Base64, if a connected device offers it. */
  public Optional<String> evidence(Bytes32 hash) {
    return links.values().stream()
        .flatMap(link -> link.offersWithSleeping().values().stream())
        .filter(offer -> offer.enclave().isPresent() && offer.evidenceHash().equals(hash))
        .map(DeviceOffer::evidence)
        .findAny();
  }

  /** The discount that a session's device offers now. */
  Optional<CacheTerms> cache(InferenceSession session) {
    return Optional.ofNullable(links.get(session.device()))
        .map(link -> link.offers().get(session.model()))
        .flatMap(DeviceOffer::cache)
        .filter(_ -> rules(session).version() >= ConversationTurn.RULES_VERSION);
  }

  /** The offers that are valid at this chain time and awake, cheapest first. */
  public List<Available> ofEveryTier(long nowS) {
    return withSleeping(nowS).stream().filter(each -> !each.offer().isAsleep()).toList();
  }

  /** The same with those that must wake first, which only a client that asks for them can use. */
  public List<Available> withSleeping(long nowS) {
    return withSleeping(Optional.empty(), nowS);
  }

  /** The same for one model, or for all if none is given. */
  public List<Available> withSleeping(Optional<Bytes32> only, long nowS) {
    replicas.catchUp(this::readyDevices);
    Set<Bytes32> listed =
        models.listed().stream()
            .map(ListedModel::id)
            .filter(id -> only.isEmpty() || only.get().equals(id))
            .collect(Collectors.toSet());
    List<Available> all = new ArrayList<>();
    for (DeviceLink link : links.values()) {
      link.offersWithSleeping()
          .forEach((id, offer) -> {
            if (listed.contains(id)
                && state(link, offer, nowS).compareTo(OfferState.REDUCED_ONLY) >= 0) {
              ModelDirectory.Loaded model = models.loaded(id).orElseThrow();
              all.add(
                  new Available(
                      offer,
                      model,
                      link.freeSlots(id),
                      router.figures(new Router.Target(link.device(), id)),
                      Math.min(
                          limits.contextTokens(id), offer.contextTokens(model.listed().manifest())),
                      limits.precisionEnforced(model.listed(), offer.rules().tier())));
            }
          });
    }
    // Clients take the first of equal offers, so a new provider must not come last.
    all.sort(
        Comparator.comparing(OfferBook::millionOfEach)
            .thenComparing(each -> each.freeSlots() == 0)
            .thenComparingLong(each -> each.measured().requests())
            .thenComparing(Available::freeSlots, Comparator.reverseOrder()));
    return all;
  }

  /**
   * The state of the model's offer that is closest to a sale. A sleeping offer never gives {@code
   * ON_SALE}, because a client of release 0.4.0 could not buy it.
   */
  OfferState bestState(Bytes32 model, long nowS) {
    return links.values().stream()
        .flatMap(link ->
            Stream.ofNullable(link.offersWithSleeping().get(model))
                .filter(offer -> !canWake(link, offer, nowS))
                .map(offer -> state(link, offer, nowS)))
        .max(Comparator.naturalOrder())
        .orElse(OfferState.NONE);
  }

  /** How many offers of each model are on sale, asleep or awake and in any tier. */
  Map<Bytes32, Long> countByModel(long nowS) {
    return links.values().stream()
        .flatMap(link ->
            link.offersWithSleeping().values().stream()
                .filter(offer -> state(link, offer, nowS).compareTo(OfferState.REDUCED_ONLY) >= 0))
        .collect(Collectors.groupingBy(offer -> offer.terms().model(), Collectors.counting()));
  }

  /** The shortest wake of the model's offers, if all that are on sale sleep. */
  Optional<Integer> wakeS(Bytes32 model, long nowS) {
    return links.values().stream()
        .flatMap(link ->
            Stream.ofNullable(link.offersWithSleeping().get(model))
                .filter(offer -> state(link, offer, nowS) == OfferState.ON_SALE))
        .map(offer -> offer.service().wakeS())
        .min(Comparator.naturalOrder())
        .filter(shortest -> shortest > 0);
  }

  private boolean canWake(DeviceLink link, DeviceOffer offer, long nowS) {
    return offer.isAsleep() && state(link, offer, nowS) == OfferState.ON_SALE;
  }

  private OfferState state(DeviceLink link, DeviceOffer offer, long nowS) {
    Bytes32 model = offer.terms().model();
    if (!link.isSelling()) {
      return OfferState.PROVIDER_BARRED;
    }
    if (offer.terms().expiry() <= nowS) {
      return OfferState.EXPIRED;
    }
    if (isPaused(link.device(), model)
        || hiddenUntilMs.getOrDefault(link.device(), 0L) > clockMs.getAsLong()) {
      return OfferState.PAUSED;
    }
    if (models.loaded(model).isEmpty()) {
      return OfferState.NO_TOKENIZER;
    }
    return offer.rules().tier() == InferenceTier.REDUCED
        ? OfferState.REDUCED_ONLY
        : OfferState.ON_SALE;
  }

  private static BigInteger millionOfEach(Available available) {
    return available.offer().terms().prices().amount(1_000_000, 1_000_000);
  }

  /** Refuses a session that no device would serve at its prices. */
  void requireOffer(InferenceSession session, long nowS) {
    InferenceOffer offer =
        withSleeping(Optional.of(session.model()), nowS).stream()
            .map(each -> each.offer().terms())
            .filter(each -> each.device().equals(session.device()))
            .findFirst()
            .orElseThrow(() ->
                Refusals.deviceUnavailable(session.device(), "does not offer this model now"));
    if (!session.prices().covers(offer.prices())) {
      throw Refusals.of(
          409,
          "PRICE_TOO_LOW",
          "The device now charges %s per million input tokens and %s per million output tokens."
              .formatted(
                  Units.dollars(BigInteger.valueOf(offer.inputPrice())),
                  Units.dollars(BigInteger.valueOf(offer.outputPrice()))));
    }
  }

  /** Applies each provider's standing, and retries tokenizers that did not load. */
  void refresh() {
    hiddenUntilMs.values().removeIf(untilMs -> untilMs <= clockMs.getAsLong());
    long nowS = links.isEmpty() ? 0 : chain.nowS();
    for (DeviceLink link : links.values()) {
      link.setSelling(standings.sells(link.device(), nowS) && !standings.paysOther(link.device()));
      link.offersWithSleeping().keySet().forEach(models::prepare);
    }
    limits.refresh();
  }
}
