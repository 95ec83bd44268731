package network.assay.coordinator.client.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UpdateChecksTest {
  private static final String SOCKETS =
      """
        sl  local_address rem_address   st tx_queue rx_queue
         0: 00000000:1F90 00000000:0000 0A 00000000:00000000
         1: 0100007F:1F91 0100007F:1F90 01 00000000:00000000
         0: 00000000000000000000000000000000:0050 00000000000000000000000000000000:0000 0A 00
      """;

  @Test
  void onlyAListeningPortIsOpen() {
    assertThat(UpdateChecks.isClosed(SOCKETS, 8080)).isFalse();
    assertThat(UpdateChecks.isClosed(SOCKETS, 80)).isFalse();
    assertThat(UpdateChecks.isClosed(SOCKETS, 8081)).isTrue();
  }

  @Test
  void aFailedLoginRefusesNothing() {
    assertThat(UpdateChecks.isClosed("sh: cat: not found", 8081)).isFalse();
  }
}
