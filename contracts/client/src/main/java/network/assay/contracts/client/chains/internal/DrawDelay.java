package network.assay.contracts.client.chains.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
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

  /** Every OP Stack chain has its L1Block contract at this address. */
  private static final String L1_BLOCK = "0x4200000000000000000000000000000000000015";

  private DrawDelay() {}

  /** The blocks that a draw must wait, at the measured pace or a faster preset's. */
  public static Optional<Long> onOpStack(RpcEndpoints rpc) {
    if (rpc.read("the code of L1Block", node -> node.code(L1_BLOCK)).length() <= 2) {
      return Optional.empty();
    }
    ChainPreset fastest = ChainPreset.BASE_SEPOLIA;
    Optional<Duration> listed = ChainPreset.of(rpc.chainId()).map(ChainPreset::blockTime);
    Optional<Duration> blockTime =
        Stream.concat(measureBlockTime(rpc).stream(), listed.stream()).min(Duration::compareTo);
    return Optional.of(fastest.finality().dividedBy(blockTime.orElse(fastest.blockTime())));
  }

  /** Like {@link #problem}, for a chain without a preset. */
  public static Optional<String> opStackProblem(RpcEndpoints rpc, long delayBlocks) {
    String problem =
        "An OP Stack chain repeats an earlier RANDAO, which a challenger may know. Set \"court.draw.delayBlocks\" to at least %d.";
    return onOpStack(rpc)
        .filter(safeBlocks -> delayBlocks < safeBlocks * TOLERANCE_PERCENT / 100)
        .map(problem::formatted);
  }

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
