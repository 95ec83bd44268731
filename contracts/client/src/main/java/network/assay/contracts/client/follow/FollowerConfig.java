package network.assay.contracts.client.follow;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;

/**
 * What is followed, and how.
 *
 * @param name for logs and health
 * @param addresses 1 to 64 contracts whose logs are wanted
 * @param startBlock the first block that matters: the deployment's
 * @param windowBlocks how deep a reorganisation is survived, at least 64; on a fast chain at least
 *     256 s
 * @param rangeBlocksMax blocks a log query spans at most while catching up, 1 to 100,000
 * @param pollInterval pause when there is nothing new; a chain with regular blocks is polled less
 *     often
 * @param staleAfter without a successful look at the chain for so long, health is DOWN
 * @param remedy what an operator does where the chain was reorganised deeper than the window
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

  /** The store is the whole process's: what it signed and was paid is in it, too. */
  private static final String REMEDY =
      "Look at the endpoints first. If the chain is right, forget the followed blocks and what was"
          + " made of them, and nothing else of the store: the rest of it cannot be had again";

  /** With the remedy that fits any store. */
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

  /** A window of 128 blocks, ranges of 100,000, a look every 250 ms, stale after 15 s. */
  public static FollowerConfig of(String name, Set<Address> addresses, long startBlock) {
    return new FollowerConfig(
        name, addresses, startBlock, 128, 100_000, Duration.ofMillis(250), Duration.ofSeconds(15));
  }

  /** The same with what this process's operator does after too deep a reorganisation. */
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

  /** Lower-case hexadecimal, sorted, as nodes are asked. */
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
