package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.service.BoundedHttp;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Given a coordinator and an agent that know one oracle of four, when their configurations name the
 * others, then both talk to all of them, and neither was started again.
 */
@Tag("integration")
@Tag("deep") // CoordinatorNodeTest and FollowedSettingTest are the short versions.
class NewOraclesTest {
  private static final BigInteger PRICE = BigInteger.valueOf(50_000);
  private static final JobRequest ANY =
      JobRequest.embeddings(
          "one passage".getBytes(UTF_8), ModelRegistry.MINI_LM_FP32.modelHash(), PRICE);
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @Test
  @Timeout(1_200)
  void runningRolesTakeOverWhereOraclesListen(@TempDir Path folder) throws Exception {
    ProviderSetup provider = ProviderSetup.honest("card", "cpu/new", PRICE, 1).withChallenges();
    try (Devnet devnet = Devnet.prepare(StoryChain.kind(), folder, List.of(provider), progress)) {
      List<Path> files =
          List.of(devnet.layout().coordinatorConfig(), devnet.layout().agentConfig("card"));
      List<byte[]> whole = List.of(read(files.getFirst()), read(files.getLast()));
      for (Path file : files) {
        nameOneOracle(file);
      }
      try (SeparateRoles roles = new SeparateRoles(devnet);
          ConsumerClient consumer = devnet.consumerClient()) {
        Role _ = roles.agent("card");
        until("its offer", () -> Steps.quoted(consumer, ANY));
        until("one oracle", () -> health(devnet).contains("1 of 1 oracles are well"));
        progress.say("coordinator and agent hear of the other oracles");
        for (int i = 0; i < files.size(); i++) {
          Files.write(files.get(i), whole.get(i));
        }
        until("all oracles", () -> health(devnet).contains("4 of 4 oracles are well"));
        // A quorum challenges the card: its agent waits at oracles that it did not know.
        JobRequest confirmed = ANY.on(HardwareWish.ANY.ofConfirmed());
        until("a confirmed card", () -> Steps.quoted(consumer, confirmed));
        String order = consumer.order(confirmed).orderHash().hex();
        JobStatus status = consumer.await(order, Duration.ofMinutes(10), s -> {});
        assertThat(status.newest().verdict()).isEqualTo("OK");
      }
    }
  }

  private static String health(Devnet devnet) throws IOException {
    try (BoundedHttp http = new BoundedHttp(Duration.ofSeconds(5), 1 << 20)) {
      URI at = devnet.coordinatorUrl().resolve("/v1/health");
      return new String(http.get(at).body().toArray(), UTF_8);
    }
  }

  private static byte[] read(Path file) throws IOException {
    return Files.readAllBytes(file);
  }

  private static void nameOneOracle(Path file) throws IOException {
    ObjectNode config = (ObjectNode) JSON.readTree(read(file));
    ArrayNode oracles = (ArrayNode) config.get("oracles");
    config.putArray("oracles").add(oracles.get(0));
    Files.write(file, JSON.writeValueAsBytes(config));
  }
}
