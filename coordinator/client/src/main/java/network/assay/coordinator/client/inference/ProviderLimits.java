package network.assay.coordinator.client.inference;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.coordinator.client.inference.OfferSelector.Listed;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;

/** OpenRouter's {@code provider} field. A provider's name is the address of its device. */
final class ProviderLimits {
  static final String FIELD = "provider";

  private static final int NAMES_MAX = 256;
  private static final int DOLLARS_MAX = 1_000_000_000;
  private static final Pattern LIKE_ADDRESS = Pattern.compile("0[xX]|\\p{XDigit}{16}");
  private static final Set<String> KNOWN =
      Set.of(
          "max_price",
          "only",
          "ignore",
          "order",
          "allow_fallbacks",
          "sort",
          "zdr",
          "data_collection",
          "require_parameters");

  private final Fields provider;
  private final long inputPriceMax;
  private final long outputPriceMax;
  private final List<String> only;
  private final List<String> ignore;
  private final List<String> order;
  private final boolean fallsBack;

  /** Without fallbacks and an order, the device that was chosen first. */
  private String pinned = "";

  /** Refuses the limits that no offer could meet. */
  ProviderLimits(JsonNode request, boolean sealed) {
    provider = new Fields(request, "").get(FIELD);
    if (!provider.isAbsent()) {
      provider.allowOnly(KNOWN);
    }
    requirePrivacy(provider, sealed);
    Fields sort = provider.get("sort");
    if (!sort.isAbsent() && Stream.of("price", "throughput", "latency").noneMatch(sort::is)) {
      throw sort.refuse("can only be \"price\", \"throughput\" or \"latency\"");
    }
    Fields prices = provider.get("max_price");
    if (!prices.isAbsent()) {
      // No offer has a price per request, so every cap on it is met.
      prices.allowOnly(Set.of("prompt", "completion", "request"));
    }
    inputPriceMax = baseUnits(prices.get("prompt"));
    outputPriceMax = baseUnits(prices.get("completion"));
    only = names(provider.get("only"));
    ignore = names(provider.get("ignore"));
    provider.get("ignore").items(NAMES_MAX).forEach(ProviderLimits::refuseMistypedAddress);
    order = names(provider.get("order"));
    fallsBack = provider.get("allow_fallbacks").flag(true);
  }

  /** Refuses to leave out a field of a request that requires all of its parameters. */
  static void requireOptional(JsonNode request, String field) {
    requireOptional(new Fields(request, "").get(FIELD), field);
  }

  void requireOptional(String field) {
    requireOptional(provider, field);
  }

  private static void requireOptional(Fields provider, String field) {
    Fields required = provider.get("require_parameters");
    if (required.flag(false)) {
      throw required.refuse("is set, but \"%.80s\" is not supported".formatted(field));
    }
  }

  boolean isGiven() {
    return !provider.isAbsent();
  }

  /** The offers that may get the request next. Throws {@link RequestRefused} if there is none. */
  List<Listed> select(List<Listed> offers, RequestShape shape) {
    if (provider.isAbsent()) {
      return offers;
    }
    List<Listed> left = offers;
    for (Filter filter : filters()) {
      left = keep(left, filter.field, filter.allows);
    }
    left = sorted(lowest(left, each -> rank(each.offer())), shape);
    if (!fallsBack && order.isEmpty()) {
      pinned = name(left.getFirst().offer());
      return List.of(left.getFirst());
    }
    return left;
  }

  /** Speed is no reason to pay more than the router would: a fast offer could ask any price. */
  private List<Listed> sorted(List<Listed> offers, RequestShape shape) {
    Fields sort = provider.get("sort");
    ToDoubleFunction<Listed> cost = each -> shape.costAt(each.offer().prices());
    if (sort.isAbsent() || sort.is("price")) {
      return sort.isAbsent() ? offers : lowest(offers, cost);
    }
    double costMax = Router.PRICE_SPREAD * offers.stream().mapToDouble(cost).min().orElseThrow();
    List<Listed> affordable =
        offers.stream().filter(each -> cost.applyAsDouble(each) <= costMax).toList();
    List<Listed> ready = affordable.stream().filter(each -> each.speed().isReady()).toList();
    if (ready.isEmpty()) {
      return affordable;
    }
    return lowest(
        ready,
        each ->
            sort.is("latency") ? (double) each.speed().firstTokenMs() : each.speed().answerMs());
  }

  private record Filter(String field, Predicate<ModelOffer> allows) {}

  private List<Filter> filters() {
    return List.of(
        new Filter("only", offer -> provider.get("only").isAbsent() || only.contains(name(offer))),
        new Filter("ignore", offer -> !ignore.contains(name(offer))),
        new Filter("max_price", this::allowsPriceOf),
        new Filter("order", offer -> fallsBack || order.isEmpty() || order.contains(name(offer))),
        new Filter("allow_fallbacks", offer -> pinned.isEmpty() || name(offer).equals(pinned)));
  }

  boolean allows(ModelOffer offer) {
    return filters().stream().allMatch(filter -> filter.allows.test(offer));
  }

  boolean allowsPriceOf(ModelOffer offer) {
    return new TokenPrices(inputPriceMax, outputPriceMax).covers(offer.totalPrices());
  }

  private int rank(ModelOffer offer) {
    int index = order.indexOf(name(offer));
    return index < 0 ? order.size() : index;
  }

  private List<Listed> keep(List<Listed> offers, String field, Predicate<ModelOffer> allowed) {
    List<Listed> kept = offers.stream().filter(each -> allowed.test(each.offer())).toList();
    if (kept.isEmpty()) {
      throw provider.get(field).refuse("excludes every available offer of this model");
    }
    return kept;
  }

  private static List<Listed> lowest(List<Listed> offers, ToDoubleFunction<Listed> measure) {
    double least = offers.stream().mapToDouble(measure).min().orElseThrow();
    return offers.stream().filter(each -> measure.applyAsDouble(each) <= least).toList();
  }

  private static void requirePrivacy(Fields provider, boolean sealed) {
    if (provider.get("zdr").flag(false)) {
      throw provider
          .get("zdr")
          .refuse(
              "cannot be met: requests are kept for audits. To hide their content, start the proxy with --sealed and remove this field");
    }
    Fields collection = provider.get("data_collection");
    if (!collection.isAbsent() && !collection.is("allow") && !(sealed && collection.is("deny"))) {
      throw collection.refuse(
          "must be \"allow\", or \"deny\" on a proxy with --sealed: a provider can keep any prompt that it can read");
    }
  }

  /** OpenRouter takes dollars for a million tokens, as a number or a string. */
  private static long baseUnits(Fields price) {
    if (price.isAbsent()) {
      return Long.MAX_VALUE;
    }
    BigDecimal dollars =
        price.node().isString() && price.text().matches("\\d{1,9}(\\.\\d{1,18})?")
            ? new BigDecimal(price.text())
            : BigDecimal.valueOf(price.number(0, DOLLARS_MAX, 0));
    return dollars.movePointRight(AnswerLabels.DOLLAR_DECIMALS).longValue();
  }

  /** Another service's provider, such as "DeepInfra", is never used here, so its name may stay. */
  private static void refuseMistypedAddress(Fields entry) {
    if (LIKE_ADDRESS.matcher(entry.text()).find()
        && !entry.text().matches("0[xX]\\p{XDigit}{40}")) {
      throw entry.refuse("must be a device's address: 0x and 40 hexadecimal digits");
    }
  }

  private static List<String> names(Fields list) {
    return list.items(NAMES_MAX).stream()
        .map(each -> each.text().toLowerCase(Locale.ROOT))
        .toList();
  }

  private static String name(ModelOffer offer) {
    return offer.device().hex();
  }
}
