package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.internal.LastKnown;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.sealed.ProofFolder;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Finds the offers that the consumer accepts, and trusts the coordinator for none of the terms. */
final class OfferSelector {
  private static final int OFFERS_MAX = 1_000;
  private static final int FETCHES_AT_ONCE = 8;
  private static final int SPELLINGS_MAX = 4_096;
  private static final Pattern MODEL_ID = Pattern.compile("0x[0-9a-fA-F]{64}");

  /** A model on demand has no offer while it cannot wake, and no listing says so. */
  static final String GPU_IN_USE =
      " A provider's GPU may be in use by a rental, or by another model, which typically keeps it"
          + " for ten minutes after its last sale. A provider or an oracle may also be offline.";

  private static final Duration LISTING_AGE_MAX = Duration.ofSeconds(2);

  /** How long a model's id is not checked again. */
  private static final Duration CHECK_AGE_MAX = Duration.ofMinutes(1);

  private static final Comparator<ModelOffer> CHEAPEST_FIRST =
      Comparator.comparing(offer -> offer.prices().amount(1_000_000, 1_000_000));

  /**
   * An offer, with the slots that other consumers held when it was listed.
   *
   * @param hasEarlierPrices those of an open session, at which no new one can be opened
   */
  record Listed(
      ModelOffer offer,
      int takenElsewhere,
      boolean hasEarlierPrices,
      boolean isUnenforced,
      Speed speed) {}

  /**
   * As this client has measured it, or else the coordinator. An unknown speed is the slowest.
   *
   * @param isReady whether the offer is awake, has a free slot and has not just failed
   */
  record Speed(long firstTokenMs, long tokensPerS, boolean isReady) {
    private static final double ANSWER_TOKENS = 500;

    /** With the first token's time, so that a device gains nothing by holding its text back. */
    double answerMs() {
      return (double) firstTokenMs + 1000 * ANSWER_TOKENS / (double) Math.max(1, tokensPerS);
    }

    static Speed of(Router.Figures own, JsonNode entry, boolean isReady) {
      return new Speed(
          own.firstTokenMs().orElse(entry.path("firstTokenMs").asLong(Long.MAX_VALUE)),
          own.tokensPerS().orElse(entry.path("tokensPerS").asLong(0)),
          isReady);
    }
  }

  /** The model that a name means. Empty if none was found. */
  private record Owner(Optional<Bytes32> id, Instant readAt) {}

  /** A model's acceptable offers, and why the others are not. */
  private record Listing(List<Listed> offers, Map<Address, String> objections, Instant readAt) {}

  private final Map<String, Listing> listings = new ConcurrentHashMap<>();
  private final Map<String, ListedModel> models = new ConcurrentHashMap<>();
  private final Map<String, Owner> owners = new ConcurrentHashMap<>();

  /** An open session needs no chain, so a model that was found stays known through an outage. */
  private final Map<String, LastKnown<Optional<ListedModel>>> catalog =
      Collections.synchronizedMap(BoundedMap.lru(SPELLINGS_MAX));

  private final Optional<EnclaveChecks> enclaves;
  private final OfferEvidence evidence;
  private final Set<Bytes32> warnedOf = Collections.newSetFromMap(BoundedMap.lru(OFFERS_MAX));
  private volatile Instant checkedAt = Instant.EPOCH;
  private final AbsentOffers absent;
  private final Router router;
  private final Sleepers sleepers;
  private final Budget budget;
  private final Market api;
  private final InferenceClient.Builder settings;
  private final Eip712Domain domain;

  OfferSelector(
      Market api,
      InferenceClient.Builder settings,
      Eip712Domain domain,
      Router router,
      Sleepers sleepers,
      Budget budget) {
    this.absent = new AbsentOffers(settings);
    this.enclaves =
        settings.enclaveRules.map(rules -> new EnclaveChecks(rules, domain, settings.clock));
    this.evidence = new OfferEvidence(api);
    this.budget = budget;
    this.sleepers = sleepers;
    this.router = router;
    this.api = api;
    this.settings = settings;
    this.domain = domain;
  }

  /** Every acceptable offer, cheapest first. Only a client that seals fetches their evidence. */
  List<ModelOffer> all() {
    return acceptable(listed(Optional.empty()));
  }

  List<ModelOffer> allWithEvidence() {
    return acceptable(listed(Optional.empty(), this::parseWithEvidence));
  }

  private List<ModelOffer> acceptable(List<Listed> offers) {
    expireChecks();
    Map<String, Optional<ListedModel>> found = new HashMap<>();
    Function<String, Optional<ListedModel>> lookup =
        name -> found.computeIfAbsent(name, this::inCatalog);
    List<ModelOffer> acceptable =
        offers.stream()
            .filter(each -> settings.chain.isEmpty() || hasItsName(each.offer, lookup))
            .flatMap(each -> {
              ModelOffer priced = keepingPrices(each, this::isWithinPriceMax).offer;
              return Stream.of(priced).filter(_ -> objection(each.offer, priced).isEmpty());
            })
            .sorted(CHEAPEST_FIRST)
            .toList();
    acceptable.forEach(absent::accepted);
    return acceptable;
  }

  /** A model whose lower-case name yields to another spelling stays on sale, by its id. */
  private static boolean hasItsName(
      ModelOffer offer, Function<String, Optional<ListedModel>> lookup) {
    Predicate<ListedModel> named = model -> model.manifest().name().equals(offer.name());
    return lookup
        .apply(offer.name())
        .filter(owner ->
            named.test(owner)
                ? owner.id().equals(offer.model())
                : lookup.apply(offer.model().hex()).filter(named).isPresent())
        .isPresent();
  }

  /**
   * The acceptable offers of a model among the allowed devices, cheapest first. There is at least
   * one.
   */
  List<Listed> of(String model, Predicate<Address> allowed) {
    // Each spelling of a name has an entry, so a client could add any number of them.
    listings.values().removeIf(known -> !isYounger(known.readAt, CHECK_AGE_MAX));
    Listing listing =
        listings.compute(
            model,
            (_, known) -> known != null && isUsable(known, model, allowed) ? known : read(model));
    List<Listed> offers =
        listing.offers.stream().filter(each -> allowed.test(each.offer.device())).toList();
    if (offers.isEmpty()) {
      throw new RequestRefused(
          503,
          Errors.NO_OFFER,
          "model",
          listing.objections.entrySet().stream()
              .filter(each -> allowed.test(each.getKey()))
              .map(each -> " " + each.getValue())
              .distinct()
              .collect(
                  Collectors.joining(
                      "",
                      "There is no acceptable offer for \"" + model + "\".",
                      (listing.objections.isEmpty() ? GPU_IN_USE : "") + doctorHint(model))));
    }
    return offers;
  }

  /** Requests that wait for an offer share one listing, to spare the rate limit. */
  private boolean isUsable(Listing known, String model, Predicate<Address> allowed) {
    return isYounger(known.readAt, LISTING_AGE_MAX)
        && (known.offers.stream().anyMatch(each -> allowed.test(each.offer.device()))
            || expects(model, offer -> allowed.test(offer.device())));
  }

  /** Whether an allowed device's offer has vanished so recently that it may return. */
  boolean expects(String model, Predicate<ModelOffer> allowed) {
    return absent.expects(model, allowed);
  }

  /** Whether a name or id means the offer's model. Another model can have the same name. */
  boolean means(String nameOrId, ModelOffer offer) {
    return nameOrId.equalsIgnoreCase(offer.model().hex())
        || (nameOrId.equalsIgnoreCase(offer.name())
            && owner(nameOrId).equals(Optional.of(offer.model())));
  }

  /** A model goes by its id if its name means another model. */
  String nameOf(ModelOffer offer) {
    return means(offer.name(), offer) ? offer.name() : offer.model().hex();
  }

  /** Only the chain knows the name of a model that may have no offer now. */
  String nameOf(Bytes32 model) {
    return inCatalog(model.hex()).map(listed -> listed.manifest().name()).orElseGet(model::hex);
  }

  private Optional<Bytes32> owner(String name) {
    Owner known = owners.get(name);
    if (known != null
        && isYounger(known.readAt, known.id.isPresent() ? CHECK_AGE_MAX : LISTING_AGE_MAX)) {
      return known.id;
    }
    Optional<Bytes32> id =
        settings.chain.isPresent() ? inCatalog(name).map(ListedModel::id) : offeredId(name);
    owners.put(name, new Owner(id, settings.clock.instant()));
    return id;
  }

  /** Without an RPC endpoint, only the coordinator can rank the models that share a name. */
  private Optional<Bytes32> offeredId(String name) {
    try {
      return listed(Optional.of(name)).stream().map(each -> each.offer.model()).findFirst();
    } catch (RequestRefused refused) {
      if (refused.status() != 404) {
        throw refused;
      }
      return Optional.empty();
    }
  }

  /** The sentence that ends a message about a missing offer. */
  static String doctorHint(String model) {
    return " Run assay doctor --model " + model + " to check whether it is on sale.";
  }

  /** The same device's offer of the same model, as it is listed now. It is not checked. */
  Optional<ModelOffer> current(ModelOffer offer) {
    return listed(Optional.of(offer.model().hex())).stream()
        .map(Listed::offer)
        .filter(each -> each.target().equals(offer.target()))
        .findFirst();
  }

  /**
   * An awake offer whose prices have passed a limit stays usable in an open session within that
   * limit. The device ends the session once it no longer honours its prices.
   */
  Listed keepingPrices(Listed listed, Predicate<ModelOffer> withinLimit) {
    if (withinLimit.test(listed.offer) || listed.offer.isAsleep()) {
      return listed;
    }
    return budget
        .ofOpenSession(listed.offer, withinLimit)
        .map(earlier ->
            new Listed(
                listed.offer.atPricesOf(earlier),
                listed.takenElsewhere,
                true,
                listed.isUnenforced,
                listed.speed))
        .orElse(listed);
  }

  private boolean isWithinPriceMax(ModelOffer offer) {
    return new TokenPrices(settings.priceMax, settings.priceMax).covers(offer.totalPrices());
  }

  /** Tells providers of unmet demand. The coordinator cannot see that its offers did not suit. */
  void reportMiss(String model) {
    try {
      api.reportMiss(model);
    } catch (RequestRefused _) {
      // The request's own failure says more.
    }
  }

  /** The next request reads the model's offers again. */
  void forget(String model) {
    listings.remove(model);
  }

  private Listing read(String model) {
    expireChecks();
    Optional<Bytes32> id = requiredId(model);
    // A coordinator of release 0.4.0 or earlier matches names exactly.
    List<Listed> offers = listed(Optional.of(id.map(Bytes32::hex).orElse(model)));
    absent.listed(
        model, offers.stream().map(each -> each.offer.device()).collect(Collectors.toSet()));
    if (offers.isEmpty() && settings.chain.isEmpty() && !expects(model, _ -> true)) {
      throw Errors.modelNotFound(
          "No provider offers the model \"%s\". GET /v1/models lists the models.%s"
              .formatted(model, GPU_IN_USE));
    }
    Listing listing =
        new Listing(new ArrayList<>(), new LinkedHashMap<>(), settings.clock.instant());
    for (Listed each : offers) {
      Listed priced = keepingPrices(each, this::isWithinPriceMax);
      id.filter(wanted -> !wanted.equals(each.offer.model()))
          .map(_ -> "An offer is for another model than the one with this name.")
          .or(() -> surchargeObjection(model, each.offer))
          .or(() -> objection(each.offer, priced.offer))
          .ifPresentOrElse(
              why -> listing.objections.put(each.offer.device(), why),
              () -> listing.offers.add(priced));
    }
    listing.offers.forEach(each -> absent.accepted(each.offer));
    return listing;
  }

  /** The device does not sign the surcharge, and a wrong one would defeat the price limits. */
  private Optional<String> surchargeObjection(String model, ModelOffer offer) {
    return manifest(model)
        .filter(listed -> enclaves.isEmpty() && !listed.surcharge().equals(offer.surcharge()))
        .map(_ -> "An offer states another surcharge than its model's manifest.");
  }

  private void expireChecks() {
    if (!isYounger(checkedAt, CHECK_AGE_MAX)) {
      checkedAt = settings.clock.instant();
      models.clear();
      owners.clear();
    }
  }

  private boolean isYounger(Instant time, Duration age) {
    return Duration.between(time, settings.clock.instant()).abs().compareTo(age) < 0;
  }

  /** The model's id, where it is known without the coordinator. */
  private Optional<Bytes32> requiredId(String model) {
    if (settings.chain.isEmpty()) {
      return Optional.of(model.toLowerCase(Locale.ROOT))
          .filter(MODEL_ID.asMatchPredicate())
          .map(Bytes32::fromHex);
    }
    ListedModel listed = required(model);
    if (enclaves.isEmpty() && listed.manifest().modelKind().isSealedOnly()) {
      throw RequestRefused.sealedOnly(listed.manifest().name());
    }
    return Optional.of(listed.id());
  }

  /** The model's manifest on chain. Empty without an RPC endpoint. */
  Optional<Manifest> manifest(String model) {
    return settings.chain.map(_ -> required(model).manifest());
  }

  private ListedModel required(String model) {
    return models.computeIfAbsent(
        model,
        _ ->
            inCatalog(model)
                .orElseThrow(() ->
                    Errors.modelNotFound(
                        "The model \""
                            + model
                            + "\" is not listed for sale by the token. With your API key, GET /v1/models lists those that are.")));
  }

  private Optional<ListedModel> inCatalog(String model) {
    LastKnown<Optional<ListedModel>> reading =
        catalog.getOrDefault(
            model, new LastKnown<>(() -> settings.chain.flatMap(chain -> chain.model(model))));
    Optional<ListedModel> found = reading.get();
    catalog.compute(model, (_, _) -> found.isPresent() ? reading : null);
    return found;
  }

  private List<Listed> listed(Optional<String> model) {
    return listed(model, enclaves.isPresent() ? this::parseWithEvidence : ModelOffer::parse);
  }

  private List<Listed> listed(
      Optional<String> model, BiFunction<JsonNode, JsonNode, ModelOffer> parser) {
    JsonNode listing =
        api.offers(model, settings.tier == InferenceTier.REDUCED, enclaves.isPresent());
    try {
      requireOurNetwork(listing);
      return listing
          .path("offers")
          .valueStream()
          .limit(OFFERS_MAX)
          .gather(
              Gatherers.mapConcurrent(
                  FETCHES_AT_ONCE, entry -> withLoad(parser.apply(entry, listing), entry)))
          .sorted(Comparator.comparing(Listed::offer, CHEAPEST_FIRST))
          .toList();
    } catch (ProtocolException | JacksonException | IllegalArgumentException e) {
      throw Errors.invalidResponse("The coordinator's list of offers is malformed.");
    }
  }

  private ModelOffer parseWithEvidence(JsonNode entry, JsonNode listing) {
    ModelOffer offer = evidence.addTo(ModelOffer.parse(entry, listing), entry);
    // Entries are parsed in parallel, so this checks new evidence on all cores. It is remembered.
    var _ = enclaves.flatMap(checks -> checks.objection(offer));
    return enclaves.isPresent() ? offer.sealedUnder(entry.path("sealedRules").asInt(0)) : offer;
  }

  private Listed withLoad(ModelOffer offer, JsonNode entry) {
    long freeSlots = entry.path("freeSlots").asInt(Integer.MAX_VALUE);
    Router.Figures own = router.figures(offer.target());
    long taken = offer.slots() - freeSlots - own.running();
    boolean isUnenforced =
        !entry.path("precisionEnforced").asBoolean(true)
            || !entry.path("precisionChecked").asBoolean(true);
    boolean hasSlot = Math.max(0, taken) + own.running() < offer.slots();
    boolean isReady = hasSlot && !offer.isAsleep() && !router.isPaused(offer.target());
    return new Listed(
        offer,
        Math.clamp(taken, 0, offer.slots()),
        false,
        isUnenforced,
        Speed.of(own, entry, isReady));
  }

  /** Warns once for each model. */
  synchronized void warnIfUnenforced(Listed listed) {
    if (listed.isUnenforced && warnedOf.add(listed.offer.model())) {
      settings.warnings.accept(
          "The oracles do not enforce the precision of %s: a provider may sell less than the tier \"full\" without a penalty."
              .formatted(PrintableText.of(listed.offer.name(), "?")));
    }
  }

  private void requireOurNetwork(JsonNode listing) {
    Deployment book = settings.deployment;
    if (listing.path("chainId").asLong() != book.chainId()
        || !address(listing.path("market")).equals(domain.verifyingContract())
        || !address(listing.path("vault")).equals(book.vault())
        || !address(listing.path("token").path("address")).equals(book.token())) {
      throw new RequestRefused(
          502,
          "WRONG_NETWORK",
          "",
          "The coordinator's chain, market or token differs from your address book's. Check"
              + " --coordinator and --deployment.");
    }
  }

  private static Address address(JsonNode hex) {
    return Address.fromHex(hex.asString().toLowerCase(Locale.ROOT));
  }

  /** Checks an offer as it is listed. {@code priced} has the prices that would be paid. */
  private Optional<String> objection(ModelOffer offer, ModelOffer priced) {
    if (!offer.signed().isSignedBy(domain, offer.device())) {
      return Optional.of("An offer is not signed by its device.");
    }
    if (offer.signed().message().expiry() <= offer.terms().timeS()) {
      return Optional.of("An offer has expired.");
    }
    if (!isWithinPriceMax(priced)) {
      return Optional.of(
          offer.surcharge().isNone()
              ? "An offer costs more than --max-price."
              : "An offer costs more than --max-price, with its model's surcharge of %d %%."
                  .formatted(offer.surcharge().percent()));
    }
    if (offer.rules().tier() == InferenceTier.REDUCED && settings.tier != InferenceTier.REDUCED) {
      return Optional.of("An offer has the reduced tier, which needs --tier reduced.");
    }
    return sleepers.objection(offer).or(() -> enclaves.flatMap(checks -> checks.objection(offer)));
  }

  /** If requests are sealed, stores what proves this offer's TEE at the time of a request. */
  void storeProof(ModelOffer offer, long requestedAtS, ProofFolder folder) {
    if (enclaves.isEmpty()) {
      return;
    }
    try {
      enclaves.get().store(offer, required(offer.model().hex()).manifest(), requestedAtS, folder);
    } catch (IOException e) {
      throw new RequestRefused(
          500,
          "CANNOT_STORE",
          "",
          "The request was not sent, because the TEE's evidence cannot be stored: " + e);
    }
  }

  /** Empty unless requests are sealed. */
  Optional<TeeSummary> teeOf(ModelOffer offer) {
    return enclaves.flatMap(
        checks -> checks.summary(offer, required(offer.model().hex()).manifest()));
  }
}
