package network.assay.coordinator.client.cli.mcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnOrdersTest {
  @Test
  void aRestartedServerKnowsOnlyTheOrdersOfItsFolder(@TempDir Path folder) throws IOException {
    Path orders = folder.resolve("orders");
    Bytes32 order = Keccak.hashUtf8("order");
    new OwnOrders(orders, folder).add(order);
    Files.writeString(orders.resolve(Bytes32.ZERO.hex() + ".json"), "{}");

    OwnOrders restarted = new OwnOrders(orders, folder);

    assertThat(restarted.require(order.hex())).isEqualTo(order.hex());
    assertThatThrownBy(() -> restarted.require(Bytes32.ZERO.hex()))
        .hasMessageContaining("not made with run_job");
    assertThatThrownBy(() -> new OwnOrders(orders, folder.resolve("other")).require(order.hex()))
        .hasMessageContaining("not made with run_job");
  }
}
