package network.assay.oracle.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.service.preflight.Finding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class EndpointChecksTest {
  @Test
  void turnsThatAreOverBeforeTheNextBlockAreNamedWithWhatWouldDo() {
    try (AnvilProcess anvil = AnvilProcess.start()) {
      assertThat(EndpointChecks.stagger(anvil.rpc(), 2_000)).isEmpty();
      var _ = anvil.ask("anvil_setBlockTimestampInterval", 12);
      anvil.mine(70);
      Finding hasty = EndpointChecks.stagger(anvil.rpc(), 2_000).orElseThrow();
      assertThat(hasty.text()).startsWith("LOOK").contains("every 12000 ms", "set it to 24000");
      assertThat(EndpointChecks.stagger(anvil.rpc(), 24_000).orElseThrow().isGood()).isTrue();
    }
  }
}
