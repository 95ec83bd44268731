package network.assay.coordinator.match;

import java.util.List;
import java.util.Optional;

/** The result of matching a request with the offers. */
public sealed interface Placement {

  /**
   * The offer that serves the request.
   *
   * @param offer the offer's state when it was chosen
   * @param hold the capacity reserved for a price quote, or empty if no reservation was requested
   */
  record Match(OfferView offer, Optional<Hold> hold) implements Placement {
    public Match(OfferView offer) {
      this(offer, Optional.empty());
    }
  }

  /**
   * The result when no offer matches.
   *
   * @param refusals one entry for each condition that eliminated offers; conditions whose removal
   *     alone would give a match come first; empty if there are no offers
   * @param offers the number of offers considered
   * @param last the condition that eliminated the last offers; EXPIRY if there are no offers
   * @param before the number of offers that met every condition before {@code last}
   * @param asked the requested GPU models, formatted for the message
   */
  record NoMatch(List<Refusal> refusals, int offers, Filter last, int before, String asked)
      implements Placement {
    public NoMatch {
      refusals = List.copyOf(refusals);
    }

    /** Tells the user which condition eliminated the offers, and what would have matched. */
    public String sentence() {
      if (offers == 0) {
        return "no device offers anything at the moment";
      }
      Refusal first = refusals.getFirst();
      if (first.alone() > 0) {
        return "none of %d offers fits: %d with %s meet all but %s: %s"
            .formatted(
                offers, first.alone(), asked, first.filter(), first.filter().sentence(first));
      }
      Refusal end =
          refusals.stream().filter(refusal -> refusal.filter() == last).findFirst().orElse(first);
      return "none of %d offers fits: %s left no node of %d that meet the earlier conditions: %s"
          .formatted(offers, end.filter(), before, end.filter().sentence(end));
    }
  }
}
