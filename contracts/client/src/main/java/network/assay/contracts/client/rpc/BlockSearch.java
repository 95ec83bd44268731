package network.assay.contracts.client.rpc;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/** Finds blocks by their timestamps. */
public final class BlockSearch {
  private BlockSearch() {}

  /**
   * Returns the first block at or after a time, in about 2 × log2(distance from the head) reads.
   *
   * @param head the latest block, whose timestamp must not be before {@code timeS}
   * @param at reads a header by its height
   * @param timeS chain time, Unix seconds
   */
  public static BlockHeader firstFrom(BlockHeader head, LongFunction<BlockHeader> at, long timeS) {
    if (head.timestampS() < timeS) {
      throw new IllegalArgumentException(
          "expected a time up to " + head.timestampS() + ", the head's, got " + timeS);
    }
    BlockHeader high = head;
    for (long step = 1; high.number() > 0; step *= 2) {
      BlockHeader earlier = at.apply(Math.max(0, high.number() - step));
      if (earlier.timestampS() < timeS) {
        return between(earlier.number(), high, at, timeS);
      }
      high = earlier;
    }
    return high;
  }

  /** Returns the number of the last block at or before the time, or -1 if there is none. */
  public static long lastUpTo(RpcEndpoints rpc, long timeS) {
    return lastUpTo(rpc).applyAsLong(timeS);
  }

  /** Returns a reusable {@link #lastUpTo(RpcEndpoints, long)} that caches the head and blocks. */
  public static LongUnaryOperator lastUpTo(RpcEndpoints rpc) {
    BlockHeader head = rpc.heads().poll();
    Map<Long, BlockHeader> known = new HashMap<>();
    LongFunction<BlockHeader> at =
        number ->
            known.computeIfAbsent(
                number,
                _ ->
                    rpc.read(
                        "block " + number,
                        node ->
                            node.header(number)
                                .orElseThrow(() -> LogChecks.changed(node, number))));
    return timeS ->
        head.timestampS() <= timeS ? head.number() : firstFrom(head, at, timeS + 1).number() - 1;
  }

  /** Finds the first block at or after the time, by binary search above block {@code low}. */
  private static BlockHeader between(
      long low, BlockHeader first, LongFunction<BlockHeader> at, long timeS) {
    BlockHeader high = first;
    long before = low;
    while (high.number() - before > 1) {
      BlockHeader middle = at.apply(before + (high.number() - before) / 2);
      if (middle.timestampS() < timeS) {
        before = middle.number();
      } else {
        high = middle;
      }
    }
    return high;
  }
}
