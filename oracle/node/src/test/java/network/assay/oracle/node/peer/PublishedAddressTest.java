package network.assay.oracle.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import java.io.IOException;
import java.util.Optional;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.OracleProbe;
import network.assay.contracts.wire.OracleIngressGrpc;
import org.junit.jupiter.api.Test;

class PublishedAddressTest {
  @Test
  void withoutHairpinNatOnlyARequestToThePublishedAddressCounts() throws IOException {
    int port = LoopbackPorts.reserve();
    HostPort address = new HostPort("127.0.0.1", port);
    PublishedAddress published = new PublishedAddress(() -> Optional.of(address), _ -> false);
    for (int i = 0; i < PublishedAddress.MISSES_MAX; i++) {
      assertThat(published.health().isUp()).isTrue();
      published.test();
    }
    NodeCertificate tls = NodeCertificate.generate();
    Server server =
        new PinnedTls(tls, Runnable::run, published)
            .forAgents(address.host(), port, () -> {})
            .addService(new OracleIngressGrpc.OracleIngressImplBase() {})
            .build()
            .start();
    try {
      var _ = OracleProbe.dial(new HostPort("localhost", port), tls.pin());
      assertThat(published.health().reason())
          .contains("does not answer at its published address " + address);
      Await.until(
          "a request arrives",
          () -> {
            var _ = OracleProbe.dial(address, tls.pin());
            return published.health().isUp();
          });
    } finally {
      server.shutdownNow();
    }
  }
}
