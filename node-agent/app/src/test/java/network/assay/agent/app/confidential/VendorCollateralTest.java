package network.assay.agent.app.confidential;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.collateral.service.ServiceEndpoints;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.fixture.ca.TestAuthority;
import network.assay.oracle.verify.fixture.ca.TestOcsp;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import org.junit.jupiter.api.Test;

class VendorCollateralTest {
  private static final Instant START = TestAuthority.NOW;

  private final TestGpu gpu = FakeDstack.gpu(0);
  private final AtomicInteger requests = new AtomicInteger();
  private volatile boolean isDown;

  /** Answers OCSP requests by the serial number in them, and knows no manifest. */
  private void answer(HttpExchange exchange) throws IOException {
    requests.incrementAndGet();
    try (exchange) {
      byte[] request = exchange.getRequestBody().readAllBytes();
      byte[] nonce = Arrays.copyOfRange(request, Math.max(0, request.length - 32), request.length);
      String asked = HexFormat.of().formatHex(request);
      Optional<byte[]> body =
          gpu.statuses().stream()
              .filter(status -> !isDown && asked.contains(status.subject().serial().toString(16)))
              .findFirst()
              .map(status ->
                  TestOcsp.response(status.nonce(nonce).updates(START, START.plusSeconds(86_400))));
      exchange.sendResponseHeaders(body.isPresent() ? 200 : 404, 0);
      exchange.getResponseBody().write(body.orElse(new byte[0]));
    }
  }

  @Test
  void itRetriesAfterFiveMinutesAndKeepsWhatItHasThroughAnOutage() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    try {
      URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
      var collateral = new VendorCollateral(new ServiceEndpoints(url, url, url, url, url));
      var evidence = List.of(new Evidence(Family.NVIDIA_GPU, gpu.report(), List.of(gpu.chain())));

      List<CollateralItem> first = collateral.of(evidence, START);
      assertThat(first).hasSameSizeAs(gpu.statuses());
      requests.set(0);
      isDown = true;
      assertThat(collateral.of(evidence, START.plusSeconds(299))).isEqualTo(first);
      assertThat(requests).hasValue(0);
      assertThat(collateral.of(evidence, START.plusSeconds(300))).isEqualTo(first);
      assertThat(requests).hasPositiveValue();
    } finally {
      server.stop(0);
    }
  }
}
