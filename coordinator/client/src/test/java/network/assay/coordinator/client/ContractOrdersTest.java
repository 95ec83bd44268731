package network.assay.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ContractOrdersTest {
  @Test
  void aCallbackThatTheRouterWouldNeverDeliverIsRefusedBeforePayment() {
    assertThat(ContractOrders.gas(5_000_000)).isEqualTo(5_000_000);
    assertThatThrownBy(() -> ContractOrders.gas(5_000_001))
        .hasMessageContaining("from 0 to 5000000");
  }
}
