package network.assay.oracle.report;

import java.util.function.IntPredicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;

/**
 * One epoch's committee as one of its members sees it.
 *
 * @param self this node's index in {@code committee.keys()}
 */
public record CommitteeView(Committee committee, int self) {
  public CommitteeView {
    if (self < 0 || self >= committee.n()) {
      throw new IllegalArgumentException(
          "own index: expected 0 to " + (committee.n() - 1) + ", got " + self);
    }
  }

  public long epoch() {
    return committee.epoch();
  }

  public int n() {
    return committee.n();
  }

  public int f() {
    return committee.f();
  }

  /** Returns the quorum size, 2f+1. Any two quorums share an honest member. */
  public int quorum() {
    return committee.quorum();
  }

  /** Returns f+1, the smallest number of members that must include an honest member. */
  public int weakQuorum() {
    return committee.f() + 1;
  }

  public Address key(int index) {
    return committee.keys().get(index);
  }

  public Address selfKey() {
    return key(self);
  }

  /** Returns the proposer's index: (epoch + seq + round) mod n, with epoch and seq unsigned. */
  public int leader(long seq, long round) {
    return (remainder(epoch()) + remainder(seq) + remainder(round)) % n();
  }

  /**
   * Returns how many members get a turn to send report {@code seq} to the chain before this node.
   * Turns start at member seq mod n. Unresponsive members go last, so that nobody waits for them.
   */
  public int transmissionRank(long seq, IntPredicate silent) {
    boolean last = silent.test(self);
    int rank = 0;
    for (int i = 0; i < n(); i++) {
      boolean sooner = turn(i, seq) < turn(self, seq);
      rank += (silent.test(i) == last ? sooner : last) ? 1 : 0;
    }
    return rank;
  }

  private int turn(int member, long seq) {
    return Math.floorMod(member - remainder(seq), n());
  }

  private int remainder(long unsigned) {
    return (int) Long.remainderUnsigned(unsigned, n());
  }
}
