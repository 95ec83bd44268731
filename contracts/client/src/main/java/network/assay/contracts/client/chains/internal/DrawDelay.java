package network.assay.contracts.client.chains.internal;

import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.client.chains.ChainPreset;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;

/**
 * How long the delay before a panel's draw lasts on a chain, whose contracts count it in blocks.
 */
public final class DrawDelay {
  /** Blocks come irregularly, so a delay is too short only below this share of the finality. */
  private static final long TOLERANCE_PERCENT = 80;

  private static final long SPAN_BLOCKS = 256;

  private DrawDelay() {}

  /**
   * The mean time between the latest 256 blocks. Empty on a younger chain, and where blocks share
   * one timestamp.
   */
  public static Optional<Duration> measureBlockTime(RpcEndpoints rpc) {
    BlockHeader head = rpc.read("the head", RpcNode::head);
    if (head.number() <= SPAN_BLOCKS) {
      return Optional.empty();
    }
    long spanS = head.timestampS() - rpc.header(head.number() - SPAN_BLOCKS).timestampS();
    return Optional.of(Duration.ofSeconds(spanS).dividedBy(SPAN_BLOCKS))
        .filter(Duration::isPositive);
  }

  /**
   * Says why a challenger may know the seed, on a chain that repeats an earlier Ethereum block's
   * RANDAO. Empty if the delay is long enough at the measured pace and at the preset's.
   */
  public static Optional<String> problem(
      ChainPreset chain, Optional<Duration> measured, long delayBlocks) {
    if (chain.randomness() != ChainPreset.Randomness.PARENT_RANDAO) {
      return Optional.empty();
    }
    Duration listed = chain.contractBlockTime();
    Duration tolerated = listed.multipliedBy(TOLERANCE_PERCENT).dividedBy(100);
    Duration blockTime = measured.filter(each -> each.compareTo(tolerated) < 0).orElse(listed);
    long safeBlocks = chain.finality().dividedBy(blockTime);
    if (delayBlocks >= safeBlocks) {
      return Optional.empty();
    }
    return Optional.of(
        ("This chain repeats the RANDAO of an earlier Ethereum block, which a challenger may know."
                + " %d blocks last %d s at %d ms a block, but the draw must wait %d s."
                + " Set \"court.draw.delayBlocks\" to at least %d.")
            .formatted(
                delayBlocks,
                blockTime.multipliedBy(delayBlocks).toSeconds(),
                blockTime.toMillis(),
                chain.finality().toSeconds(),
                safeBlocks));
  }

  /** Says that the chain is more than twice as fast or as slow as its preset. */
  public static Optional<String> mismatch(ChainPreset chain, Duration measured) {
    long listedMs = chain.blockTime().toMillis();
    long measuredMs = measured.toMillis();
    return measuredMs * 2 < listedMs || measuredMs > listedMs * 2
        ? Optional.of(
            "%s makes a block every %d ms, but its preset expects %d ms. Check every setting that counts blocks."
                .formatted(chain.id(), measuredMs, listedMs))
        : Optional.empty();
  }
}
