package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The coordinator is killed before a result, and is away for a minute. An answer costs 100. */
@Timeout(120)
class LostResponseTest {
  private static final ApiRequest WHOLE =
      ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"acme/echo\"}");
  private static final ApiRequest STREAM =
      ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"acme/echo\",\"stream\":true}");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  private final InferenceClient.Builder settings;
  private volatile String outage = Errors.COORDINATOR_UNREACHABLE;

  LostResponseTest(@TempDir Path folder) throws IOException {
    settings = market.client(folder).restartWait(Duration.ofMinutes(3));
    market.servesStored = true;
    market.cheap.fault = FakeDevice.Fault.NO_RESULT;
    market.onRoute =
        _ -> {
          if (!market.requests.isEmpty()
              && market.now.isBefore(FakeCoordinator.START.plusSeconds(60))) {
            throw new RequestRefused(502, outage, "", "It is down.");
          }
        };
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSignedAnswerIsCompletedAndChargedOnce(boolean streams) throws IOException {
    try (InferenceClient client = settings.open()) {
      Completion completion = client.complete(streams ? STREAM : WHOLE);

      assertThat(completion.response().path("text").asString()).isEqualTo(FakeDevice.TEXT);
      assertThat(market.requests).hasSize(1);
      assertThat(client.spent()).isEqualTo(100);
    }
  }

  @Test
  void anOutageOfItsDatabaseIsWaitedOutToo() throws IOException {
    outage = "DATABASE_UNAVAILABLE";

    aSignedAnswerIsCompletedAndChargedOnce(true);
  }

  /** After the coordinator's return, the device that has signed is away for this long. */
  private void keepDeviceAway(Duration time) {
    Instant back = FakeCoordinator.START.plus(time);
    market.onRoute =
        route -> {
          if (route.equals("requests") && !market.requests.isEmpty() && market.now.isBefore(back)) {
            market.now = market.now.plusSeconds(60);
            throw new RequestRefused(503, "OUTCOME_UNKNOWN", "", "The device is away.");
          }
        };
  }

  @Test
  void theAnswerOfADeviceThatRebootsIsFetchedAndNotBoughtAgain() throws IOException {
    keepDeviceAway(Duration.ofMinutes(2));
    try (InferenceClient client = settings.open()) {
      assertThat(client.complete(WHOLE).receipt().session().device())
          .isEqualTo(market.cheap.key.address());

      assertThat(market.requests).hasSize(1);
      assertThat(client.spent()).isEqualTo(100);
    }
  }

  @Test
  void anUnknownOutcomeFailsInTheEndWithoutASecondPurchase() throws IOException {
    keepDeviceAway(Duration.ofHours(1));
    try (InferenceClient client = settings.open()) {
      assertThatThrownBy(() -> client.complete(WHOLE)).hasMessageContaining("The device is away");

      assertThat(market.requests).hasSize(1);
    }
  }

  @Test
  void anUnsignedStreamFailsAndCostsNothing() throws IOException {
    market.pause = market.receipts::clear;
    try (InferenceClient client = settings.open()) {
      assertThatThrownBy(() -> client.complete(STREAM)).hasMessageContaining("before its result");

      assertThat(market.requests).hasSize(1);
      assertThat(client.spent()).isZero();
    }
  }
}
