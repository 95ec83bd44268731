package network.assay.oracle.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import network.assay.contracts.service.preflight.Finding;
import org.junit.jupiter.api.Test;

class SeatChecksTest {
  @Test
  void evidenceThatIsGoneBeforeADisputeIsOverStopsTheStart() {
    assertThat(SeatChecks.retention(600, 600).isGood()).isTrue();
    Finding shorter = SeatChecks.retention(599, 600);
    assertThat(shorter.stops()).isTrue();
    assertThat(shorter.text()).contains("retentionS: 599 s").contains("set it to 600 or more");
  }
}
