package network.assay.coordinator.app.inference.http;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.coordinator.app.inference.OfferBook;

/** The sorted lists of offers that clients read. Thread-safe. */
final class OfferLists {
  private static final int OFFERS_MAX = 500;

  /** A shorter list costs little, and so is always current. */
  private static final int CACHED_OFFERS_MIN = 10;

  private static final long AGE_MAX_MS = 1_000;
  private static final int LISTS_MAX = 256;

  /** Proxies up to release 0.6.0 read lists of 16 MiB. */
  private static final int INLINE_EVIDENCE_BYTES_MAX = 12 << 20;

  /**
   * A model's offers or all, and which of the offers that not every client can use.
   *
   * @param rules the newest rules version that the client knows
   * @param byHash whether the client fetches evidence by its hash
   */
  record Query(
      Optional<Bytes32> model,
      boolean reduced,
      boolean sleeping,
      boolean sealed,
      int rules,
      boolean byHash) {
    boolean matches(OfferBook.Available each) {
      return (reduced || each.offer().rules().tier() != InferenceTier.REDUCED)
          && (sealed || !each.isSealedOnly())
          && (rules >= Surcharge.RULES_VERSION || each.surcharge().isNone())
          && (sleeping || !each.offer().isAsleep());
    }
  }

  private record Cached(List<InferenceViews.Offer> offers, long atMs) {}

  private final OfferBook book;
  private final Map<Query, Cached> lists = Collections.synchronizedMap(BoundedMap.lru(LISTS_MAX));

  OfferLists(OfferBook book) {
    this.book = book;
  }

  List<InferenceViews.Offer> of(Query query, long nowS) {
    long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    Cached known = lists.get(query);
    if (known != null && nowMs - known.atMs() < AGE_MAX_MS) {
      return known.offers();
    }
    List<OfferBook.Available> found =
        book.withSleeping(query.model(), nowS).stream()
            .filter(query::matches)
            // Sleeping offers cost little, and must not push the others out of the list.
            .sorted(Comparator.comparing(each -> each.offer().isAsleep()))
            .limit(OFFERS_MAX)
            .toList();
    List<InferenceViews.Offer> offers =
        views(found, query.byHash() ? 0 : INLINE_EVIDENCE_BYTES_MAX);
    if (offers.size() >= CACHED_OFFERS_MIN) {
      lists.put(query, new Cached(offers, nowMs));
    }
    return offers;
  }

  /** The cheapest offers carry their evidence, as far as it fits. */
  private static List<InferenceViews.Offer> views(
      List<OfferBook.Available> offers, long evidenceBytesMax) {
    List<InferenceViews.Offer> views = new ArrayList<>();
    long bytes = 0;
    for (OfferBook.Available each : offers) {
      bytes += each.offer().evidence().length();
      boolean fits = evidenceBytesMax > 0 && bytes <= evidenceBytesMax;
      views.add(InferenceViews.Offer.of(each, fits ? each.offer().evidence() : null));
    }
    return views;
  }
}
