package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FastPaceTest {
  private static double rateAfter(int... blocksInEachSecond) {
    FastPace pace = new FastPace();
    long number = 100;
    pace.observe(number, 0);
    for (int second = 0; second < blocksInEachSecond.length; second++) {
      number += blocksInEachSecond[second];
      pace.observe(number, TimeUnit.SECONDS.toNanos(second + 1));
    }
    return pace.rate();
  }

  @Test
  void onlySeveralBlocksInEverySecondMakeAFastChain() {
    assertThat(rateAfter(5, 4, 6, 5, 5, 5, 5, 5)).isEqualTo(5);
    assertThat(rateAfter(5, 5, 5, 5, 5, 5, 5)).as("too early").isZero();
    assertThat(rateAfter(1, 1, 1, 1, 1, 1, 1, 1)).as("one block a second").isZero();
    assertThat(rateAfter(2, 2, 40, 2, 2, 30, 2, 2)).as("bursts").isZero();
    assertThat(rateAfter(5, 5, 5, 5, 5, 5, 5, 5, 0)).as("a halt").isZero();
  }

  @Test
  void aFailoverToAnEndpointThatLagsChangesNothing() {
    assertThat(rateAfter(5, 5, 5, 5, -15, 5, 5, 5, 5)).isEqualTo(5);
  }
}
