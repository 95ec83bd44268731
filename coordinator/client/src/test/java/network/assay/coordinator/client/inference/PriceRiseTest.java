package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.inference.InferenceSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a consumer with a price limit pays when an offer's price rises. */
@Timeout(60)
class PriceRiseTest {
  private static final long PRICE_MAX = 3_000_000;
  private static final String PLAIN = "{\"model\":\"acme/echo\"}";
  private static final String CAPPED =
      "{\"model\":\"acme/echo\",\"provider\":{\"max_price\":{\"prompt\":1}}}";

  private FakeCoordinator coordinator;
  private FakeDevice device;
  private InferenceClient client;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    coordinator = new FakeCoordinator();
    coordinator.devices.remove(coordinator.dear);
    device = coordinator.cheap;
    client =
        coordinator.client(folder).priceMax(PRICE_MAX).budget(BigInteger.valueOf(10_000)).open();
  }

  @AfterEach
  void stop() {
    client.close();
    coordinator.close();
  }

  private long buy(String body) {
    coordinator.now = coordinator.now.plusSeconds(3);
    return client.complete(ApiRequest.of(EchoWorkload.ROUTE, body)).receipt().cost().longValue();
  }

  private void assertOneSessionAtTheFirstPrice() {
    assertThat(coordinator.sessions.values())
        .extracting(InferenceSession::inputPrice)
        .containsExactly(1_000_000L);
  }

  @Test
  void anOpenSessionKeepsItsPriceUntilTheDeviceEndsIt() {
    assertThat(buy(PLAIN)).isEqualTo(100);
    device.price = 1_100_000;
    assertThat(buy(PLAIN)).isEqualTo(100);
    device.price = PRICE_MAX + 1;
    assertThat(buy(PLAIN)).isEqualTo(100);
    assertThat(client.offers().getFirst().prices().input()).isEqualTo(1_000_000);

    coordinator.ended.addAll(coordinator.sessions.keySet());

    assertThatThrownBy(() -> buy(PLAIN)).hasMessageContaining("--max-price");
    assertThat(client.offers()).isEmpty();
    assertOneSessionAtTheFirstPrice();
  }

  @Test
  void noSessionFollowsOneThatRunsOutAboveTheLimit() {
    buy(PLAIN);
    device.price = PRICE_MAX + 1;

    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(_ -> buy(PLAIN)))
        .hasMessageContaining("--max-price");

    assertThat(coordinator.receipts).hasSizeGreaterThan(10);
    assertOneSessionAtTheFirstPrice();
  }

  @Test
  void theLimitOfOneRequestAdmitsAnOpenSessionWithinIt() {
    buy(PLAIN);
    device.price = 1_100_000;
    assertThat(buy(CAPPED)).isEqualTo(100);

    coordinator.ended.addAll(coordinator.sessions.keySet());

    assertThatThrownBy(() -> buy(CAPPED)).hasMessageContaining("max_price");
    assertThat(buy(PLAIN)).isEqualTo(110);
    assertThatThrownBy(() -> buy(CAPPED)).hasMessageContaining("max_price");
  }

  @Test
  void onlyARequestThatNoOfferSuitsIsReportedAsMissed() {
    device.price = PRICE_MAX + 1;
    assertThatThrownBy(() -> buy(PLAIN)).hasMessageContaining("--max-price");
    device.price = PRICE_MAX;
    assertThatThrownBy(() -> buy(CAPPED)).hasMessageContaining("max_price");
    assertThat(buy(PLAIN)).isEqualTo(300);

    assertThat(coordinator.offerQueries)
        .filteredOn("model=acme/echo&evidence=hash&missed=true"::equals)
        .hasSize(2);
  }
}
