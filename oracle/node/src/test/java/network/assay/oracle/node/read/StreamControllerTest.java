package network.assay.oracle.node.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamControllerTest {
  private static List<Integer> checkedOf(int awaited) {
    return StreamController.toCheck(new ArrayDeque<>(IntStream.range(0, awaited).boxed().toList()));
  }

  @Test
  void reportsThatNeverReachTheChainDoNotHideNewOnes() {
    assertThat(checkedOf(1_000)).hasSize(100).contains(0, 999);
    assertThat(checkedOf(60)).hasSize(60).isSorted();
  }
}
