package network.assay.testchain.acceptance.adversary;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Keccak;

/**
 * What the adversary does in one run. It owns some devices, a consumer and one of the four oracles.
 *
 * @param stall how long it delays every oracle's re-runs
 */
record Plan(long seed, List<Cheat> cheats, Duration stall) {
  private static final int DEVICES = 4;

  /** What a device does besides forging answers. */
  enum Move {
    MALFORM,
    PAD,
    REFUSE,
    FLOOD,
    WITHDRAW_STAKE
  }

  record Cheat(String name, Set<Move> moves, long seed) {
    boolean makes(Move move) {
      return moves.contains(move);
    }
  }

  /** Deals each move to one or two devices. */
  static Plan of(long seed, Duration sales) {
    Random random = new Random(Keccak.hashUtf8("plan " + seed).hashCode());
    List<Cheat> cheats =
        IntStream.range(0, DEVICES)
            .mapToObj(i -> new Cheat("cheat-" + i, EnumSet.noneOf(Move.class), random.nextLong()))
            .toList();
    for (Move move : Move.values()) {
      random.ints(2, 0, DEVICES).forEach(i -> cheats.get(i).moves().add(move));
    }
    return new Plan(seed, cheats, sales.multipliedBy(random.nextInt(2, 6)).dividedBy(5));
  }
}
