package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;

/** The offers that can serve an x402 request, and the request's largest usage on them. */
record Candidates(
    MarketTerms market,
    Router router,
    Purchases.Ask ask,
    Usage usage,
    List<OfferBook.Available> offers) {
  /** Validates the request, and refuses it if no device can serve it. */
  static Candidates of(InferenceChain chain, OfferBook book, Purchases.Ask ask) {
    if (ask.model().manifest().modelKind().isSealedOnly()) {
      throw RequestRefused.sealedOnly(ask.model().manifest().name());
    }
    List<OfferBook.Available> offers =
        book.available(chain.nowS()).stream()
            .filter(each -> each.offer().terms().model().equals(ask.model().id()))
            .toList();
    if (offers.isEmpty()) {
      throw noOffer(ask.model().manifest().name(), book.wakeS(ask.model().id(), book.nowS()));
    }
    Map<InferenceRules, Usage> usages = usages(offers, ask);
    Usage usage =
        new Usage(
            usages.values().stream().mapToLong(Usage::inputTokens).max().orElseThrow(),
            usages.values().stream().mapToLong(Usage::outputTokens).max().orElseThrow());
    offers = offers.stream().filter(each -> usages.containsKey(each.offer().rules())).toList();
    if (offers.stream().noneMatch(each -> fits(each, usage))) {
      throw RequestRefused.tooLong(
          offers.stream().mapToInt(OfferBook.Available::contextTokens).max().orElse(0),
          usage.inputTokens() + " tokens");
    }
    int context = offers.stream().mapToInt(OfferBook.Available::contextTokens).max().orElseThrow();
    Usage most =
        offers.getFirst().model().codec().countsExactly()
            ? usage
            : new Usage(
                Math.min(context, usage.inputTokens()), Math.min(context, usage.outputTokens()));
    return new Candidates(chain.terms(), book.router(), ask, most, offers)
        .where(each -> fits(each, usage));
  }

  /** A wake needs an open session, and an x402 client has none before it pays. */
  private static RequestRefused noOffer(String name, Optional<Integer> wakeS) {
    return Refusals.of(
        503,
        Refusals.DEVICE_UNAVAILABLE,
        wakeS
            .map(seconds ->
                "The model %s is asleep, and x402 cannot wake it. A request through `assay proxy` wakes it, which last took %d s."
                    .formatted(name, seconds))
            .orElse("No device offers " + name + " at the moment."));
  }

  /**
   * The request's largest usage under each of the offered rules that allow it. Refuses it if none
   * does.
   */
  private static Map<InferenceRules, Usage> usages(
      List<OfferBook.Available> offers, Purchases.Ask ask) {
    Map<InferenceRules, Usage> usages = new HashMap<>();
    List<InferenceRules> offered =
        offers.stream()
            .map(each -> each.offer().rules())
            .distinct()
            .sorted(Comparator.comparingInt(InferenceRules::version))
            .toList();
    for (InferenceRules rules : offered) {
      try {
        usages.put(
            rules,
            offers.getFirst().model().codec().usageMax(new Call(ask.body(), Bytes32.ZERO, rules)));
      } catch (RequestRefused refused) {
        if (usages.isEmpty() && rules.equals(offered.getLast())) {
          throw refused;
        }
      }
    }
    return usages;
  }

  /**
   * A device that states no context serves whatever the codec accepts. Only a device can count a
   * checkpoint's prompt.
   */
  private static boolean fits(OfferBook.Available each, Usage usage) {
    return each.offer().service().contextTokens() == 0
        || !each.model().codec().countsExactly()
        || usage.inputTokens() < each.contextTokens();
  }

  Candidates where(Predicate<OfferBook.Available> test) {
    return new Candidates(market, router, ask, usage, offers.stream().filter(test).toList());
  }

  Candidates without(Address device) {
    return where(each -> !each.target().device().equals(device));
  }

  Candidates within(BigInteger limit) {
    return where(each -> costMax(each.offer().terms()).compareTo(limit) <= 0);
  }

  BigInteger costMax(InferenceOffer offer) {
    Surcharge surcharge = ask.model().manifest().surcharge();
    return market.cost(offer.prices(), surcharge, usage, ask.audit()).max(BigInteger.ONE);
  }

  /**
   * A quote holds no slot, so a little noise spreads a burst of quotes over devices that rank
   * alike.
   */
  InferenceOffer choose(Address payer) {
    RequestShape shape = ask.shape();
    Router.Target best =
        router.suggest(
            payer,
            shape,
            offers.stream()
                .map(each -> {
                  InferenceOffer terms = each.offer().terms();
                  return new Router.Option(
                      each.target(),
                      terms.slots(),
                      Math.max(0, terms.slots() - each.freeSlots() - each.measured().running()),
                      shape.costAt(terms.prices())
                          * ThreadLocalRandom.current().nextDouble(1, 1.1));
                })
                .toList());
    return offers.stream()
        .filter(each -> each.target().equals(best))
        .findFirst()
        .orElseThrow()
        .offer()
        .terms();
  }

  /** Empty if there is no offer, or the request could not even wait for one. */
  Optional<InferenceOffer> chooseIfAny(Address payer) {
    try {
      return offers.isEmpty() ? Optional.empty() : Optional.of(choose(payer));
    } catch (RequestRefused _) {
      return Optional.empty();
    }
  }
}
