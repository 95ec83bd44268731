package network.assay.coordinator.pay;

import java.util.Optional;

/**
 * A sliding window of a session's used vouchers. Vouchers are cumulative: voucher number n is for n
 * times the price. Each number is a ticket for exactly one request, even if requests are repeated
 * or reordered. The highest voucher pays for all lower ones.
 *
 * @param highest the highest number seen; 0 before the first
 * @param used a bit set in which bit i means that ticket {@code highest - i} is used
 */
public record Tickets(long highest, long used) {
  /** The window's size. The ticket numbers of concurrent requests must differ by less. */
  public static final int SPREAD_MAX = 64;

  public static final Tickets NONE = new Tickets(0, 0);

  /**
   * Marks a ticket as used.
   *
   * @return the new state, or empty if the ticket is already used or too far from the highest
   */
  public Optional<Tickets> take(long ticket) {
    if (ticket < 1 || ticket > highest + SPREAD_MAX || ticket <= highest - SPREAD_MAX) {
      return Optional.empty();
    }
    if (ticket > highest) {
      long ahead = ticket - highest;
      return Optional.of(new Tickets(ticket, (ahead == SPREAD_MAX ? 0 : used << ahead) | 1));
    }
    long bit = 1L << (highest - ticket);
    return (used & bit) == 0 ? Optional.of(new Tickets(highest, used | bit)) : Optional.empty();
  }

  /** Whether the ticket is inside the sliding window and marked as used. */
  public boolean isTaken(long ticket) {
    return !release(ticket).equals(this);
  }

  /** Marks a ticket as unused again, after its request could not be served. */
  public Tickets release(long ticket) {
    boolean known = ticket <= highest && ticket > highest - SPREAD_MAX;
    return known ? new Tickets(highest, used & ~(1L << (highest - ticket))) : this;
  }
}
