package network.assay.oracle.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import network.assay.contracts.service.Json;
import network.assay.oracle.node.inference.StopCost;
import network.assay.oracle.node.operate.OperatorService.Drained;
import org.junit.jupiter.api.Test;

class DrainedTest {
  private static final Drained IDLE = new Drained(true, true, "nothing waits", List.of(), false);

  @Test
  void aStopThatEndsSalesIsNamed() {
    assertThat(IDLE.with(new StopCost(true, List.of("Sales stop."))))
        .matches(Drained::safeToStop)
        .extracting(Drained::why)
        .asString()
        .endsWith("sales of a model will stop");
    assertThat(IDLE.with(new StopCost(false, List.of("Pay waits."))))
        .isEqualTo(
            new Drained(true, true, "no job waits for this node", List.of("Pay waits."), false));
  }

  @Test
  void readsTheResponseOfAnOlderNode() {
    String older = Json.write(Map.of("draining", true, "safeToStop", true, "why", IDLE.why()));
    assertThat(Json.read(older, Drained.class, "the response")).isEqualTo(IDLE);
  }
}
