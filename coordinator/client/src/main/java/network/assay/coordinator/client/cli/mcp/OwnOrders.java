package network.assay.coordinator.client.cli.mcp;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerException;

/**
 * Tells an AI agent's orders from its user's. Each has a marker in the folder of orders, so that
 * both a restarted server and {@code assay job wait} can continue it.
 *
 * @param agentFolder servers with different folders do not share their orders
 */
record OwnOrders(Path orders, Path agentFolder) {
  void add(Bytes32 order) throws IOException {
    AtomicWriter.PRIVATE.write(
        marker(order), agentFolder.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the hash if an AI agent made this order, and throws otherwise. */
  String require(String orderHash) throws IOException {
    Path marker = marker(Bytes32.fromHex(orderHash));
    if (!Files.isRegularFile(marker) || !Files.readString(marker).equals(agentFolder.toString())) {
      throw new ConsumerException(
          "UNKNOWN_ORDER",
          "Order %s was not made with run_job in this folder, or is from an earlier release. Only the user can read it, with assay job."
              .formatted(orderHash));
    }
    return orderHash;
  }

  private Path marker(Bytes32 order) {
    return orders.resolve(order.hex() + ".mcp");
  }
}
