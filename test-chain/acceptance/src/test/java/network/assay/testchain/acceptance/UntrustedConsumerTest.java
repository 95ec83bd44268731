package network.assay.testchain.acceptance;

import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Real containers at a provider that does not trust consumers, who try not to pay. */
@Tag("integration")
@Tag("shared")
class UntrustedConsumerTest {
  private static final long PRICE = 500_000;
  private static final long SECOND = 1_000;
  private static final String NAME = "careful";
  private static final String BY_SECOND = " --per-second=0.001 --time=300s";

  @TempDir Path folder;
  private Devnet devnet;
  private ConsumerClient consumer;
  private String image;

  private record Output(int exitCode, String out, String err) {
    JsonNode json() {
      return Json.mapper().readTree(out);
    }

    String order() {
      assertThat(out).as(err).isNotBlank();
      return json().required("orderHash").asString();
    }
  }

  @Test
  @Timeout(1_200)
  void theProviderIsPaidWhateverTheConsumerDoes() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    Path state = folder.resolve("containers");
    image = TestImage.busybox(images.resolve("busybox")).text();
    ContainerHome home = ContainerHome.open(state, List.of(images), 64L << 20, 256L << 20);
    Optional<String> unfit = Sandboxes.byName("bubblewrap", home).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    ProviderSetup provider =
        ProviderSetup.honest(NAME, NAME, BigInteger.valueOf(PRICE), 8)
            .withContainers(
                new ProviderSetup.ContainerSetup(
                    "bubblewrap", state, images, Optional.of(BigInteger.valueOf(SECOND)), false));
    try (SharedNetwork network = SharedNetwork.join(List.of(provider));
        ConsumerClient client = network.devnet().consumerClient()) {
      devnet = network.devnet();
      consumer = client;
      until(
          "both offers",
          () ->
              order("job quote", "true").exitCode() == 0
                  && order("job quote" + BY_SECOND, "true").exitCode() == 0);
      assertThat(order("job submit --payment=acceptance", "true").out())
          .contains("NO_OFFER", "--payment usage");
      assertThat(consumer.orders()).isEmpty();

      long earned = paidAtAFixedPrice() + paidByTheSecond();

      until(
          "all pay in the vault",
          () -> Steps.money(devnet, devnet.providerAddress(NAME)).longValueExact() == earned);
    } finally {
      Sandboxes.removeTraces(home);
    }
  }

  private long paidAtAFixedPrice() throws Exception {
    String silent = order("job submit", "head -c 5000000 /dev/zero >/assay/out/answer").order();
    Output failing = order("run --out=" + folder, "echo answer $((6 * 7)); exit 137");

    assertThat(failing.exitCode()).isOne();
    assertThat(assay("job wait " + failing.order()).exitCode()).isOne();
    assertThat(failing.err()).contains("even if it fails", "answer 42", "assay: EXITED 137");
    assertThat(failing.json().required("exitCode").asInt()).isEqualTo(137);
    assertThat(paid(failing.order())).isEqualTo(PRICE);

    until("the result without an acceptance", () -> consumer.result(silent).isPresent());
    assertThat(consumer.result(silent).orElseThrow().container().orElseThrow().stored())
        .containsKey("answer");
    assertThat(
            CheckedReceipt.accepted(devnet, "on-delivery", consumer.receipt(silent).orElseThrow()))
        .contains("PAID ON DELIVERY");
    return 2 * PRICE;
  }

  private long paidByTheSecond() throws Exception {
    String silent = order("job submit" + BY_SECOND, "sleep 300").order();
    long signed = payBriefly(silent);

    String honest = order("job submit" + BY_SECOND, "sleep 20").order();
    Output waited = assay("job wait " + honest);
    assertThat(waited.exitCode()).as(waited.err()).isZero();
    assertThat(attempt(honest).verdict()).isEqualTo("OK");
    assertThat(paid(honest)).isEqualTo(runS(honest) * SECOND);

    until("the silent consumer's container to end", () -> attempt(silent).hasResult());
    assertThat(runS(silent)).as("far less than was ordered").isLessThan(150);
    until("the redeemed voucher", () -> paid(silent) == signed);
    long closesAtS =
        devnet
            .contracts()
            .metered()
            .job(Long.parseUnsignedLong(attempt(silent).jobId()))
            .closesAt();
    StoryChain.passTimeUntil(devnet, closesAtS + 1);
    until("the refund", () -> Long.parseLong(attempt(silent).refunded()) == PRICE - signed);
    assertThat(paid(silent)).isEqualTo(signed);
    assertThat(consumer.result(silent)).as("what the vouchers paid for").isPresent();
    return signed + paid(honest);
  }

  /** Signs vouchers for a few seconds, and returns their amount. */
  private long payBriefly(String order) throws Exception {
    String path = "/v1/jobs/" + attempt(order).jobId() + "/voucher";
    try (CoordinatorApi api = new CoordinatorApi(devnet.coordinatorUrl())) {
      until(
          "three paid seconds",
          () -> {
            assertThatThrownBy(() -> consumer.await(order, Duration.ZERO, _ -> {}))
                .hasMessageContaining("check again later");
            return Long.parseLong(api.get(path).required("signed").asString()) >= 3 * SECOND;
          });
      ObjectNode forged =
          CoordinatorApi.JSON
              .createObjectNode()
              .put("cumulative", "400000")
              .put("signature", KeyFiles.random().sign(Keccak.hashUtf8("forged")).hex());
      assertThatThrownBy(() -> api.post(path, forged))
          .hasMessageContaining("not signed by the consumer");
      return Long.parseLong(api.get(path).required("signed").asString());
    }
  }

  private JobStatus.Attempt attempt(String order) {
    return consumer.status(order).newest();
  }

  private long paid(String order) {
    return Long.parseLong(attempt(order).paid());
  }

  private long runS(String order) {
    return consumer
            .delivered(order, attempt(order).jobId())
            .container()
            .orElseThrow()
            .evidence()
            .wallMs()
        / 1_000;
  }

  private Output order(String command, String script) {
    return assay(command + " --max-price=0.5 --image=" + image, "--", "/bin/sh", "-c", script);
  }

  private Output assay(String command, String... last) {
    List<String> args = new ArrayList<>(List.of(command.split(" ", -1)));
    args.addAll(
        List.of(
            "--json",
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + devnet.layout().keyFile("consumer"),
            "--orders=" + devnet.layout().orders()));
    args.addAll(List.of(last));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        ConsumerCommand.execute(
            new PrintWriter(out, true), new PrintWriter(err, true), args.toArray(String[]::new));
    return new Output(exitCode, out.toString(), err.toString());
  }
}
