package network.assay.contracts.client.follow;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;

/**
 * The settings of a {@link ChainFollower}.
 *
 * @param name identifies the follower in logs and health reports
 * @param addresses the 1 to 64 contracts whose logs are delivered
 * @param startBlock the first block to read, usually the deployment's
 * @param windowBlocks the deepest reorganisation that can be handled, at least 64 blocks; on a fast
 *     chain the window covers at least 256 s
 * @param rangeBlocksMax the most blocks in one log query while catching up, 1 to 100,000
 * @param pollInterval the pause when nothing is new; longer on a chain with regular blocks
 * @param staleAfter the time without a successful poll after which health is DOWN
 * @param remedy the advice shown to the operator after a reorganisation deeper than the window
 */
public record FollowerConfig(
    String name,
    Set<Address> addresses,
    long startBlock,
    int windowBlocks,
    int rangeBlocksMax,
    Duration pollInterval,
    Duration staleAfter,
    String remedy) {
  private static final int ADDRESSES_MAX = 64;

  /** The default {@code remedy}. It tells the operator to delete only data derived from blocks. */
  private static final String REMEDY =
      "Look at the endpoints first. If the chain is right, forget the followed blocks and what was"
          + " made of them, and nothing else of the store: the rest of it cannot be had again";

  public FollowerConfig(
      String name,
      Set<Address> addresses,
      long startBlock,
      int windowBlocks,
      int rangeBlocksMax,
      Duration pollInterval,
      Duration staleAfter) {
    this(
        name,
        addresses,
        startBlock,
        windowBlocks,
        rangeBlocksMax,
        pollInterval,
        staleAfter,
        REMEDY);
  }

  public FollowerConfig {
    addresses = Set.copyOf(addresses);
    want(
        !addresses.isEmpty() && addresses.size() <= ADDRESSES_MAX,
        "1 to 64 addresses",
        addresses.size());
    want(startBlock >= 0, "startBlock of at least 0", startBlock);
    want(windowBlocks >= 64, "windowBlocks of at least 64", windowBlocks);
    want(
        rangeBlocksMax >= 1 && rangeBlocksMax <= 100_000,
        "rangeBlocksMax from 1 to 100000",
        rangeBlocksMax);
    want(pollInterval.toMillis() > 0, "pollInterval above 0", pollInterval);
    want(staleAfter.compareTo(pollInterval) > 0, "staleAfter above pollInterval", staleAfter);
  }

  /**
   * Returns the defaults: a 128-block window, 100,000-block ranges, polls every 250 ms, and
   * staleness after 15 s.
   */
  public static FollowerConfig of(String name, Set<Address> addresses, long startBlock) {
    return new FollowerConfig(
        name, addresses, startBlock, 128, 100_000, Duration.ofMillis(250), Duration.ofSeconds(15));
  }

  public FollowerConfig withRemedy(String sentence) {
    return new FollowerConfig(
        name,
        addresses,
        startBlock,
        windowBlocks,
        rangeBlocksMax,
        pollInterval,
        staleAfter,
        sentence);
  }

  Set<String> addressTexts() {
    Set<String> texts = new TreeSet<>();
    addresses.forEach(a -> texts.add(a.hex()));
    return texts;
  }

  private static void want(boolean holds, String wanted, Object got) {
    if (!holds) {
      throw new IllegalArgumentException("expected " + wanted + ", got " + got);
    }
  }
}
