package network.assay.oracle.node.inference.market;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Bytes32;
import org.junit.jupiter.api.Test;

class DeadlinesTest {
  private static final InferenceState.Window EXTENDED =
      new InferenceState.Window(
          InferenceState.Phase.OPEN, 1_000, 9_000, BigInteger.ONE, BigInteger.ONE, Bytes32.ZERO);

  @Test
  void aDemandLeavesSixBlocksOrAThirdOfTheFirstHoldButTheDeviceKeepsHalf() {
    assertThat(new Deadlines(30, 1).demandAtS(EXTENDED)).isEqualTo(1_020);
    assertThat(new Deadlines(180, 12).demandAtS(EXTENDED)).isEqualTo(1_108);
    assertThat(new Deadlines(60, 12).demandAtS(EXTENDED)).isEqualTo(1_030);
  }
}
