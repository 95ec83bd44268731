package network.assay.contracts.protocol.inference.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Predicate;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Test;

class PenaltyDrawTest {
  private static final Bytes32 FIXED = Keccak.hashUtf8("fixed");

  private static long drawnOf10000(Predicate<Bytes32> draw) {
    return IntStream.range(0, 10_000)
        .mapToObj(i -> Keccak.hashUtf8("id " + i))
        .filter(draw)
        .count();
  }

  @Test
  void aBlockDrawsHalfOfTheRequests() {
    assertThat(drawnOf10000(request -> PenaltyDraw.isDrawn(request, FIXED)))
        .isBetween(4_850L, 5_150L);
  }

  @Test
  void aRequestIsDrawnInHalfOfTheBlocks() {
    assertThat(drawnOf10000(block -> PenaltyDraw.isDrawn(FIXED, block))).isBetween(4_850L, 5_150L);
  }
}
