package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.quoted;
import static network.assay.testchain.acceptance.Steps.state;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.service.BoundedHttp;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Roles stop and return in this process. {@link KilledMidJobTest} and {@link HonestHealthTest} do
 * the same to real processes.
 */
@Tag("integration")
@Tag("shared")
@Timeout(600)
class RestartedRolesTest {
  private static final BigInteger PRICE = BigInteger.valueOf(50_000);
  private static final JobRequest REQUEST =
      JobRequest.embeddings(
          "A passage.".getBytes(UTF_8), ModelRegistry.MINI_LM_FP32.modelHash(), PRICE);

  @Test
  void aJobSettlesOnceWithoutTheCoordinatorAndAnOracleAndHealthNamesThem() throws Exception {
    ProviderSetup provider = ProviderSetup.honest("restarts", "cpu/restarts", PRICE, 1);
    try (SharedNetwork network = SharedNetwork.join(List.of(provider));
        ConsumerClient consumer = network.devnet().consumerClient()) {
      Devnet devnet = network.devnet();
      until("an offer", () -> quoted(consumer, REQUEST));
      BigInteger before = balance(devnet);
      devnet.stopOracle(0);
      var order = consumer.order(REQUEST).orderHash();
      long job = JobIds.of(order, 1);
      try {
        awaitHealth(devnet.coordinatorUrl().resolve("/v1/health"), "3 of 4 oracles are well");
        until("the job's start", () -> state(devnet, job).compareTo(JobState.RUNNING) >= 0);
        devnet.stopCoordinator();
        awaitHealth(devnet.agentHealthUrl("restarts"), "DEGRADED", "coordinator");
        until("the verdict", () -> state(devnet, job).compareTo(JobState.REPORTED) >= 0);
      } finally {
        devnet.stopCoordinator();
        devnet.startCoordinator();
        devnet.startOracle(0);
      }

      until("the result", () -> consumer.result(order.hex()).isPresent());
      until("the receipt", () -> consumer.receipt(order.hex()).isPresent());
      assertThat(consumer.status(order.hex()).newest().verdict()).isEqualTo("OK");
      assertThat(balance(devnet)).isEqualTo(before.subtract(PRICE));
      awaitHealth(devnet.coordinatorUrl().resolve("/v1/health"), "4 of 4 oracles are well");
    }
  }

  private static BigInteger balance(Devnet devnet) {
    return devnet.contracts().money().tokenBalance(devnet.consumer().address());
  }

  private static void awaitHealth(URI health, String... parts) {
    try (BoundedHttp http = new BoundedHttp(Duration.ofSeconds(5), 1 << 20)) {
      Steps.polling(health.toString())
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(
              () -> assertThat(http.get(health).body().toArray()).asString(UTF_8).contains(parts));
    }
  }
}
