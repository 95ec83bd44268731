package network.assay.oracle.node.challenge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.oracle.node.chain.Chain;

/**
 * Tracks the current time slot of each device class's GPU challenges, and the hash of the slot's
 * first block (the beacon). If this node missed that block, it challenges no device in the slot.
 */
final class Slots {
  record Slot(long number, Optional<Bytes32> beacon) {}

  private final Map<Bytes32, Slot> running = new HashMap<>();
  private Chain.Head last = new Chain.Head(-1, 0);

  /**
   * Processes a new block.
   *
   * @return whether it is the first block of a slot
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

  /** Returns the last block seen, if there is a gap before {@code head} and a new slot began. */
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
