package network.assay.contracts.protocol;

import java.math.BigInteger;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The replicas of one replicated job. Each has its own Order. The Orders differ only in the last
 * byte of the salt, which is the replica's number or <em>seat</em>, so any one Order determines the
 * rest. Providers are assigned to seats by the hash of the first block after all Orders are funded.
 *
 * <p>Safety assumes that this block's producer does not collude with the candidate providers. The
 * producer can force a different assignment by withholding its block.
 *
 * @param first the Order of seat 0
 * @param market the domain in which the Orders are signed
 */
public record ReplicaGroup(Order first, Replicas replicas, Eip712Domain market) {
  private static final long SEAT_MASK = 0xff;

  /** A provider that was drawn for a seat, and the hash of its offer. */
  public record Member(Address provider, Bytes32 offerHash) {}

  /** Returns the Order's group. Throws if its replica number is too high or it allows retries. */
  public static ReplicaGroup of(Order member, Replicas replicas, Eip712Domain market) {
    int seat = seatOf(member);
    if (seat >= replicas.count() || member.attemptsMax() != 1) {
      throw new ProtocolException(
          "NO_SEAT",
          "a salt whose last byte is below " + replicas.count() + ", and one attempt",
          seat + ", and " + member.attemptsMax());
    }
    return new ReplicaGroup(member.withSalt(salt(member.salt(), 0)), replicas, market);
  }

  /** Returns the Order's replica number, which is the last byte of its salt. */
  public static int seatOf(Order order) {
    return (int) (order.salt() & SEAT_MASK);
  }

  /** Returns the salt for replica number {@code seat}, given the salt of any Order in the group. */
  public static long salt(long any, int seat) {
    return (any & ~SEAT_MASK) | seat;
  }

  public Order order(int seat) {
    return first.withSalt(salt(first.salt(), seat));
  }

  public long jobId(int seat) {
    return JobIds.of(order(seat).digest(market), 1);
  }

  public List<Long> jobIds() {
    return IntStream.range(0, replicas.count()).mapToObj(this::jobId).toList();
  }

  /**
   * Returns the number of the block whose hash selects the providers.
   *
   * @param fundedBlocks the block in which each replica's job was funded
   */
  public static long drawBlock(Collection<Long> fundedBlocks) {
    return fundedBlocks.stream().mapToLong(block -> block).max().orElseThrow() + 1;
  }

  /**
   * Selects the providers, in seat order. Of the listed providers other than the consumer, it takes
   * those with the lowest {@code H("assay/replica/draw/v1" ‖ blockHash ‖ digest of the first Order
   * ‖ provider)}. The list is shorter than the number of seats if there are too few providers.
   */
  public List<Member> draw(Bytes32 blockHash) {
    Bytes32 group = first.digest(market);
    return replicas.offers().entrySet().stream()
        .filter(offer -> !offer.getKey().equals(first.consumer()))
        .map(offer -> new Member(offer.getKey(), offer.getValue()))
        .sorted(Comparator.comparing(member -> rank(blockHash, group, member.provider())))
        .limit(replicas.count())
        .toList();
  }

  private static BigInteger rank(Bytes32 blockHash, Bytes32 group, Address provider) {
    return Keccak.hash(
            Bytes.start()
                .utf8("assay/replica/draw/v1")
                .raw(blockHash)
                .raw(group)
                .raw(provider)
                .toArray())
        .toUnsigned();
  }
}
