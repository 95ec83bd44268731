package network.assay.oracle.verify.replica;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides until when the devices of a replicated job may commit to their results.
 *
 * <p>This deadline stops a device from copying another's result. A device discloses its result only
 * after a quorum of oracles has revealed its sampling seeds, and an honest oracle that has revealed
 * acknowledges no more commitments. A commitment needs a quorum's acknowledgements, and any two
 * quorums share an honest oracle. So no device can commit after the first disclosure.
 *
 * @param runWindowS the time that each device has for its job, in seconds
 */
public record ReplicaRound(List<SeatOnChain> seats, long runWindowS) {
  /**
   * Commitments close this many seconds before the earliest replica's deadline, so that its device
   * still has time to disclose its result and get a verdict.
   */
  public static final long MARGIN_S = 30;

  public ReplicaRound {
    seats = List.copyOf(seats);
  }

  /** Returns the job ids of the replicas whose devices may still commit to a result. */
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
