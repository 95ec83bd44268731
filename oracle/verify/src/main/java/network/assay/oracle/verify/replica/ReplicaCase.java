package network.assay.oracle.verify.replica;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * The evidence of all replicas of a job, ordered by replica number (seat).
 *
 * @param drawBlock the hash of the block that seeded the selection of the providers
 */
public record ReplicaCase(Bytes32 drawBlock, List<Seat> seats) {
  public ReplicaCase {
    seats = List.copyOf(seats);
  }

  /**
   * The evidence of one replica.
   *
   * @param bundle the evidence that a quorum of oracles acknowledged, if any
   * @param openings the device's signed disclosures of its result
   */
  public record Seat(SeatOnChain onChain, Optional<byte[]> bundle, List<SignedOpening> openings) {
    public Seat {
      openings = List.copyOf(openings);
    }
  }
}
