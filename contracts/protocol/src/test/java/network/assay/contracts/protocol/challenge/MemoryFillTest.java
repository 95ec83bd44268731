package network.assay.contracts.protocol.challenge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import org.junit.jupiter.api.Test;

/** The fill's shape, and what it costs to answer for memory that is not there. */
class MemoryFillTest {
  private static final Bytes32 KEY = MemoryFill.key(Keccak.hashUtf8("a seed"));

  @Test
  void parentsLieInEarlierLayers() {
    long width = 128;
    assertThat(MemoryFill.parents(KEY, 127, width)).isEmpty();
    for (long index = width; index < width * MemoryFill.LAYERS; index += 97) {
      long[] parents = MemoryFill.parents(KEY, index, width);
      assertThat(parents).hasSize(MemoryFill.PARENTS);
      for (long parent : parents) {
        assertThat(parent / width).isBetween(0L, index / width - 1);
      }
    }
  }

  @Test
  void sizesAreWholeChunks() {
    assertThat(MemoryFill.widthIn(80L << 30)).isEqualTo(2_621_440);
    assertThat(MemoryFill.bytes(2_621_440)).isEqualTo(80L << 30);
    assertThat(MemoryFill.widthIn((2L << 20) - 1)).isZero();
    assertThatThrownBy(() -> MemoryFill.bytes(65)).isInstanceOf(ProtocolException.class);
    assertThatThrownBy(() -> MemoryFill.parents(KEY, 64 * 1_024, 64))
        .isInstanceOf(ProtocolException.class);
  }

  /**
   * Whoever kept half of the labels must compute nearly all the others again for one draw, however
   * he chose: 44 to 49 % of the fill. Below a quarter missing this says little, and
   * docs/design/decisions says so.
   */
  @Test
  void halfTheMemoryCostsNearlyHalfTheFillAgain() {
    long width = 256;
    Map<String, LongPredicate> kept = new LinkedHashMap<>();
    kept.put("any half", i -> ((i * 0x9e3779b97f4a7c15L) >>> 63) == 0);
    kept.put("every second layer", i -> i / width % 2 == 0);
    kept.put("the first layers", i -> i / width < 512);
    kept.put("the last layers", i -> i / width >= 512);
    kept.put("every second column", i -> i % 2 == 0);
    kept.put("sixteen layers of 32", i -> i / width / 16 % 2 == 0);
    kept.forEach((how, has) -> assertThat(computedAgain(width, has)).as(how).isGreaterThan(0.4));
    assertThat(computedAgain(width, i -> true)).isZero();
  }

  /** The part of all labels that answering one draw of 64 takes, chunks and parents included. */
  private static double computedAgain(long width, LongPredicate kept) {
    long all = width * MemoryFill.LAYERS;
    BitSet computed = new BitSet();
    Deque<Long> open = new ArrayDeque<>();
    SplittableRandom random = new SplittableRandom(7);
    for (int i = 0; i < ChallengeDraws.LABELS; i++) {
      long drawn = random.nextLong(all);
      chunk(drawn, kept, computed, open);
      for (long parent : MemoryFill.parents(KEY, drawn, width)) {
        chunk(parent, kept, computed, open);
      }
    }
    while (!open.isEmpty()) {
      for (long parent : MemoryFill.parents(KEY, open.pop(), width)) {
        need(parent, kept, computed, open);
      }
    }
    return (double) computed.cardinality() / all;
  }

  private static void chunk(long of, LongPredicate kept, BitSet computed, Deque<Long> open) {
    long first = of / MemoryFill.CHUNK_LABELS * MemoryFill.CHUNK_LABELS;
    for (long label = first; label < first + MemoryFill.CHUNK_LABELS; label++) {
      need(label, kept, computed, open);
    }
  }

  private static void need(long label, LongPredicate kept, BitSet computed, Deque<Long> open) {
    if (!kept.test(label) && !computed.get((int) label)) {
      computed.set((int) label);
      open.push(label);
    }
  }
}
