package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.KnownModels;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Given oracles that challenge a class, when a slot draws an agent's device, then it fills memory
 * and multiplies, three oracles check rows and labels by secrets of their own, the class is
 * confirmed, and a job that asks for a confirmed card goes there, past a cheaper one that nobody
 * challenged.
 */
@Tag("integration")
@Tag("shared")
class ChallengedCardTest {
  private static final BigInteger DEAR = BigInteger.valueOf(500_000);
  private static final BigInteger CHEAP = BigInteger.valueOf(400_000);

  @Test
  @Timeout(1_200)
  void aQuorumConfirmsTheClassOfADeviceAndAJobAsksForIt() throws Exception {
    List<ProviderSetup> providers =
        List.of(
            ProviderSetup.honest("card", SharedNetwork.CHALLENGED, DEAR, 1).withChallenges(),
            ProviderSetup.honest("cheap", "cpu/unknown", CHEAP, 1));
    try (SharedNetwork network = SharedNetwork.join(providers);
        ConsumerClient consumer = network.devnet().consumerClient()) {
      Devnet devnet = network.devnet();
      String said =
          Steps.polling("a confirmed challenge")
              .until(
                  () -> devnet.agentStatus("card").challenge(),
                  status -> status.contains("the coordinator knows"));
      assertThat(said).contains("the class at FULL rate").contains("the coordinator knows");
      JobRequest any =
          JobRequest.embeddings(
              "one passage".getBytes(UTF_8), KnownModels.hash("all-MiniLM-L6-v2"), DEAR);
      until("the cheap offer", () -> consumer.quote(any).price().equals(CHEAP));
      String order = consumer.order(any.on(HardwareWish.ANY.ofConfirmed())).orderHash().hex();
      JobStatus status = consumer.await(order, Duration.ofMinutes(10), s -> {});
      assertThat(status.newest().verdict()).isEqualTo("OK");
      assertThat(status.newest().device()).isEqualTo(devnet.agentStatus("card").device().hex());
    }
  }
}
