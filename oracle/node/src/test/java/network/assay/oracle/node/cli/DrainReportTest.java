package network.assay.oracle.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import network.assay.oracle.node.operate.OperatorService.Drained;
import org.junit.jupiter.api.Test;

class DrainReportTest {
  @Test
  void aStopThatHasACostIsNotCalledSafe() {
    var drained = new Drained(true, true, "no job waits", List.of("All sales of m stop."), true);
    assertThat(DrainCommand.describe(drained).lines())
        .containsExactly(
            "drained: no job waits", "If this node stops now:", "  All sales of m stop.");
  }
}
