package network.assay.oracle.node.challenge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.oracle.node.chain.Chain;

/**
 * Which slot runs for each class, and the hash of its first block. A slot whose first block was not
 * seen (after a start, or a gap) has no beacon, and nobody is challenged in it here.
 */
final class Slots {
  /** A slot that runs; {@code beacon} where its first block was seen. */
  record Slot(long number, Optional<Bytes32> beacon) {}

  private final Map<Bytes32, Slot> running = new HashMap<>();
  private Chain.Head last = new Chain.Head(-1, 0);

  /**
   * A newer block.
   *
   * @return whether a slot began with it
   */
  boolean block(Chain.Head head, Iterable<ClassProfile> profiles) {
    boolean follows = head.block() == last.block() + 1;
    last = head;
    boolean began = false;
    for (ClassProfile profile : profiles) {
      long number = head.timestampS() / profile.slotS();
      Slot before = running.get(profile.structHash());
      if (before == null || before.number() != number) {
        boolean isFirst = follows && before != null;
        running.put(
            profile.structHash(),
            new Slot(number, isFirst ? Optional.of(head.hash()) : Optional.empty()));
        began |= isFirst;
      }
    }
    return began;
  }

  /** The last block, if a slot began in the blocks that were skipped since, or with this one. */
  Optional<Chain.Head> beforeSkippedStart(Chain.Head head, List<ClassProfile> profiles) {
    boolean crosses =
        profiles.stream()
            .anyMatch(each -> head.timestampS() / each.slotS() != last.timestampS() / each.slotS());
    return Optional.of(last).filter(known -> crosses && head.block() > known.block() + 1);
  }

  Optional<Slot> of(ClassProfile profile) {
    return Optional.ofNullable(running.get(profile.structHash()));
  }
}
