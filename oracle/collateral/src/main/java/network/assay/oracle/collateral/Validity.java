package network.assay.oracle.collateral;

import java.time.Duration;
import java.time.Instant;

/** The validity period of an item, with both ends included. Vendors state it in whole seconds. */
public record Validity(Instant from, Instant until) {
  /** The longest plausible period, twice the 30-year lifetime of vendors' root certificates. */
  public static final Duration LENGTH_MAX = Duration.ofDays(60 * 366);

  public Validity {
    if (until.isBefore(from)) {
      throw new CollateralException("BACKWARDS_VALIDITY", until, "no earlier than " + from);
    }
    if (Duration.between(from, until).compareTo(LENGTH_MAX) > 0) {
      throw new CollateralException(
          "ENDLESS_VALIDITY", from + " to " + until, "at most " + LENGTH_MAX.toDays() + " days");
    }
  }

  public boolean covers(Instant at) {
    return !at.isBefore(from) && !at.isAfter(until);
  }

  /**
   * Returns the intersection of both periods. If they do not overlap, returns a period that begins
   * and ends at the later of their start times.
   */
  Validity and(Validity other) {
    Instant start = from.isAfter(other.from) ? from : other.from;
    Instant end = until.isBefore(other.until) ? until : other.until;
    return new Validity(start, end.isBefore(start) ? start : end);
  }
}
