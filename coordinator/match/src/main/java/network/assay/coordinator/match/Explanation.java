package network.assay.coordinator.match;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import network.assay.coordinator.match.Placement.NoMatch;
import org.jspecify.annotations.Nullable;

/**
 * Explains why no offer matches a request. To keep this cheap, it counts all offers of a {@link
 * Kind} or {@link Group} (sets of offers with equal properties) at once. It checks individual
 * offers only in groups that meet the request.
 */
final class Explanation {
  private static final Filter[] FILTERS = Filter.values();

  /** The count of offers that fail just one condition need not be exact above this number. */
  static final int ALONE_MAX = 1_000;

  /**
   * The most offers that are checked individually. The limit keeps the explanation for a large
   * market below one millisecond.
   */
  static final int EXAMINED_MAX = 4_096;

  private static final int PRICE = Integer.numberOfTrailingZeros(Filter.PRICE.bit());

  private final Query query;
  private final long nowS;

  /** For each condition, a tally of the offers that fail it and pass all earlier conditions. */
  private final Tally[] first = tallies();

  /** For each condition, the offers that fail only that condition. */
  private final Tally[] alone = tallies();

  private int offers;
  private int examined;

  private Explanation(Query query, long nowS) {
    this.query = query;
    this.nowS = nowS;
  }

  private static Tally[] tallies() {
    Tally[] out = new Tally[FILTERS.length];
    for (int i = 0; i < out.length; i++) {
      out[i] = new Tally();
    }
    return out;
  }

  /**
   * Explains why the query matched no offer.
   *
   * @param cheapest the offer that would be chosen without a price limit, or null if there is none
   */
  static NoMatch of(Query query, Collection<Kind> kinds, long nowS, @Nullable Slot cheapest) {
    Explanation why = new Explanation(query, nowS);
    kinds.forEach(why::examine);
    if (cheapest != null) {
      why.alone[PRICE].price(cheapest.view.offer().price());
      why.alone[PRICE].count = Math.max(1, why.alone[PRICE].count);
      why.first[PRICE].count = Math.max(1, why.first[PRICE].count);
    }
    return why.result();
  }

  private void examine(Kind kind) {
    offers += kind.offers;
    int failed = query.failed(kind);
    // The conditions that precede REGION give the same result for all offers of a kind. So if one
    // of them fails, all offers of the kind have the same first failed condition.
    boolean sameFirst = (failed & (Filter.REGION.bit() - 1)) != 0;
    if (sameFirst && !worthCounting(failed)) {
      note(first, failed, kind.any(), kind.offers);
      return;
    }
    for (Group group : kind.groups) {
      examine(group, failed | query.failed(group));
    }
  }

  private boolean worthCounting(int failed) {
    return Integer.bitCount(failed) == 1 && enough(failed) > 0;
  }

  private void examine(Group group, int failed) {
    if (failed == 0) {
      for (int i = 0; i < group.members.size() && examined < EXAMINED_MAX; i++) {
        Slot slot = group.members.get(i);
        examine(slot, query.failed(slot, nowS));
        examined++;
      }
      return;
    }
    Slot any = group.members.getFirst();
    note(first, failed, any, group.members.size());
    if (worthCounting(failed)) {
      int near = Math.min(group.count(query), enough(failed));
      if (near > 0) {
        note(alone, failed, any, near);
      }
    }
  }

  /** Returns how many more offers that fail only this condition should be counted. */
  private int enough(int failed) {
    return ALONE_MAX - alone[Integer.numberOfTrailingZeros(failed)].count;
  }

  private void examine(Slot slot, int failed) {
    if (failed != 0) {
      note(first, failed, slot, 1);
      if (Integer.bitCount(failed) == 1) {
        note(alone, failed, slot, 1);
      }
    }
  }

  private void note(Tally[] tallies, int failed, Slot slot, int count) {
    int at = Integer.numberOfTrailingZeros(failed);
    tallies[at].count += count;
    FILTERS[at].note(tallies[at], slot, query.request);
  }

  private NoMatch result() {
    List<Refusal> out = new ArrayList<>();
    Filter last = Filter.EXPIRY;
    int before = 0;
    for (int i = 0; i < FILTERS.length; i++) {
      Filter filter = FILTERS[i];
      if (first[i].count > 0) {
        String want = filter.want(alone[i].count > 0 ? alone[i] : first[i]);
        String got = filter.got(query.request, nowS);
        out.add(new Refusal(filter, got, want, first[i].count, alone[i].count));
        last = filter;
        before = first[i].count;
      }
    }
    // List first the conditions whose removal alone would let an offer match. Then sort in reverse
    // filter order: a consumer would rather pay more than accept a different GPU.
    out.sort(
        Comparator.comparing((Refusal refusal) -> refusal.alone() == 0)
            .thenComparing(Refusal::filter, Comparator.reverseOrder()));
    return new NoMatch(out, offers, last, before, query.request.hardware().models());
  }
}
