package network.assay.coordinator.pay;

import java.util.Optional;

/**
 * Which requests of a session are paid for. Its vouchers are cumulative, so voucher number n owes n
 * prices; each number is a ticket for one request, once, whatever is repeated or comes out of turn.
 * The highest one pays for all below it.
 *
 * @param highest number seen; 0 before the first
 * @param used bit i: ticket {@code highest - i} was taken
 */
public record Tickets(long highest, long used) {
  /** How far apart requests that are under way at the same time may be. */
  public static final int SPREAD_MAX = 64;

  public static final Tickets NONE = new Tickets(0, 0);

  /**
   * Takes a ticket.
   *
   * @return empty where it was taken before, or lies too far from the highest one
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

  /** Whether the ticket is among the latest ones, and was taken. */
  public boolean isTaken(long ticket) {
    return !release(ticket).equals(this);
  }

  /** Gives one back that nothing was served for: it may be taken again. */
  public Tickets release(long ticket) {
    boolean known = ticket <= highest && ticket > highest - SPREAD_MAX;
    return known ? new Tickets(highest, used & ~(1L << (highest - ticket))) : this;
  }
}
