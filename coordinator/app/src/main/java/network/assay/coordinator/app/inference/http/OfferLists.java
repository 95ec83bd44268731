package network.assay.coordinator.app.inference.http;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.coordinator.app.inference.OfferBook;

/** The sorted lists of offers that clients read. Thread-safe. */
final class OfferLists {
  private static final int OFFERS_MAX = 500;

  /** A shorter list costs little, and so is always current. */
  private static final int CACHED_OFFERS_MIN = 10;

  private static final long AGE_MAX_MS = 1_000;
  private static final int LISTS_MAX = 256;

  /** A model's offers or all, and which of the offers that not every client can use. */
  record Query(Optional<Bytes32> model, boolean reduced, boolean sleeping, boolean sealed) {
    boolean matches(OfferBook.Available each) {
      return (reduced || each.offer().rules().tier() != InferenceTier.REDUCED)
          && (sealed || !each.isSealedOnly())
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
    List<InferenceViews.Offer> offers =
        book.withSleeping(query.model(), nowS).stream()
            .filter(query::matches)
            // Sleeping offers cost little, and must not push the others out of the list.
            .sorted(Comparator.comparing(each -> each.offer().isAsleep()))
            .limit(OFFERS_MAX)
            .map(InferenceViews.Offer::of)
            .toList();
    if (offers.size() >= CACHED_OFFERS_MIN) {
      lists.put(query, new Cached(offers, nowMs));
    }
    return offers;
  }
}
