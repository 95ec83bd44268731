package network.assay.oracle.verify.replica;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when the commit phase of replicated work ends, so that no device can copy a result. An
 * oracle acknowledges no more commitments once it has revealed its draw, and a device opens its
 * result only after a quorum has done so. Any two quorums share an honest oracle, so every
 * certified commitment was made before any result was opened.
 *
 * @param seats the on-chain state of each replica
 * @param runWindowS the run window of each Order
 */
public record ReplicaRound(List<SeatOnChain> seats, long runWindowS) {
  /**
   * The commit phase ends this long before the earliest run window does, so that the first device
   * still has time to open its result and get a verdict.
   */
  public static final long MARGIN_S = 30;

  public ReplicaRound {
    seats = List.copyOf(seats);
  }

  /** Jobs whose devices may still commit. */
  public Set<Long> awaited(long nowS) {
    OptionalLong first =
        seats.stream().mapToLong(SeatOnChain::acceptedAtS).filter(at -> at > 0).min();
    if (first.isPresent() && nowS > first.getAsLong() + runWindowS - MARGIN_S) {
      return Set.of();
    }
    return seats.stream()
        .filter(seat -> seat.isOpen(nowS))
        .map(SeatOnChain::jobId)
        .collect(Collectors.toUnmodifiableSet());
  }
}
