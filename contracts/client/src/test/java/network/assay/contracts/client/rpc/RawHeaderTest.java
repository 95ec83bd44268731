package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** A real node's headers, as PanelDraw wants them shown. */
@Tag("integration")
class RawHeaderTest {
  @Test
  void aHeaderHashesToItsBlocksHashAndAChangedOneIsRefused() {
    try (AnvilProcess anvil = AnvilProcess.start()) {
      anvil.mine(2);
      for (long number = 0; number <= 2; number++) {
        long at = number;
        byte[] header = anvil.rpc().read("header", node -> RawHeader.read(node, at));
        String hash = anvil.rpc().read("block", node -> node.header(at)).orElseThrow().hash();
        assertThat(Keccak.hash(header).hex()).isEqualTo(hash);
      }
      ObjectNode block =
          anvil
              .rpc()
              .read(
                  "block",
                  node ->
                      node.call(
                          "eth_getBlockByNumber", List.of("0x1", false), ObjectNode.class::cast));
      block.put("mixHash", "0x" + "11".repeat(32));
      assertThatThrownBy(() -> RawHeader.of(block))
          .hasMessageContaining("expected a header that hashes");
    }
  }
}
