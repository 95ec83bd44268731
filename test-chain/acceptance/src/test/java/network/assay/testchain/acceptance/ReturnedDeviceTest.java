package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.WorkAccount;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Given a container that was ordered again because its device was away, when that device comes back
 * and both deliver, then its consumer accepts one result, and nobody can make him accept another.
 */
@Tag("integration")
class ReturnedDeviceTest {
  private static final BigInteger CHEAP = BigInteger.valueOf(300_000);
  private static final BigInteger DEAR = BigInteger.valueOf(400_000);

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
  private Path images;

  /** Takes some two minutes, most of them for the network to come up and the containers to run. */
  @Test
  @Tag("deep")
  @Timeout(1_200)
  void ofTwoResultsOneIsAccepted(@TempDir Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    images = folder.resolve("images");
    String image = TestImage.busybox(images.resolve("busybox")).text();
    ContainerHome one = home(folder.resolve("one"));
    ContainerHome two = home(folder.resolve("two"));
    Optional<String> unfit = Sandboxes.byName("bubblewrap", one).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    List<ProviderSetup> providers = List.of(setup("one", CHEAP, one), setup("two", DEAR, two));
    try (Devnet devnet =
            Devnet.prepare(StoryChain.kind(), folder.resolve("net"), providers, progress);
        SeparateRoles roles = new SeparateRoles(devnet);
        ConsumerClient consumer = devnet.consumerClient()) {
      JobRequest request = request(image);
      Role _ = roles.agent("two");
      until("the dear offer", 180, () -> consumer.quote(request).price().equals(DEAR));
      Role away = roles.agent("one");
      until("the cheap offer", 180, () -> consumer.quote(request).price().equals(CHEAP));
      story(consumer, request, away);
    } finally {
      Sandboxes.removeTraces(one);
      Sandboxes.removeTraces(two);
    }
  }

  private void story(ConsumerClient consumer, JobRequest request, Role away) throws Exception {
    String first = consumer.order(request).orderHash().hex();
    try (ExecutorService aside = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<JobStatus> result =
          aside.submit(
              () -> consumer.awaitResult(first, Duration.ofMinutes(10), s -> {}, progress::say));
      until("its first word", 90, () -> began(consumer, first));
      progress.say("the container runs; its agent is killed, and starts again too late");
      away.kill();
      until("a second order", 60, () -> consumer.account(first).orders().size() == 2);
      away.restart();
      JobStatus accepted = result.get(250, TimeUnit.SECONDS);
      assertThat(accepted.newest().verdict()).isEqualTo("OK");
      String other =
          consumer.account(first).orders().stream()
              .map(WorkAccount.Part::orderHash)
              .filter(order -> !order.equals(accepted.orderHash()))
              .findFirst()
              .orElseThrow();
      until("the other result", 120, () -> consumer.status(other).newest().hasResult());
      assertThatThrownBy(() -> consumer.accept(other, consumer.status(other).newest().jobId()))
          .isInstanceOfSatisfying(
              ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("OTHER_ACCEPTED"));
      assertThatThrownBy(() -> consumer.await(other, Duration.ofSeconds(5), s -> {}))
          .hasMessageContaining("check again later");
      assertThat(consumer.status(other).newest().paid()).isEqualTo("0");
      assertThat(consumer.account(first).paid())
          .isEqualTo(new BigInteger(accepted.newest().paid()));
      assertThat(consumer.result(other).orElseThrow().jobId())
          .as("whichever order is asked for")
          .isEqualTo(Long.parseUnsignedLong(accepted.newest().jobId()));
    }
  }

  private ContainerHome home(Path state) throws IOException {
    return ContainerHome.open(state, List.of(images), 64L << 20, 256L << 20);
  }

  private ProviderSetup setup(String name, BigInteger price, ContainerHome home) {
    return ProviderSetup.honest(name, "cpu/boxes", price, 2)
        .withContainers(new ProviderSetup.ContainerSetup("bubblewrap", home.state(), images));
  }

  private static boolean began(ConsumerClient consumer, String order) {
    boolean[] began = {false};
    consumer.live(order, false, line -> began[0] |= line.text().equals("began"));
    return began[0];
  }

  /** It outlives its agent by more than the client's patience. */
  private static JobRequest request(String image) {
    ContainerJob job =
        new ContainerJob(
            image,
            "",
            List.of("/bin/sh", "-c", "echo began; sleep 30; echo done >/assay/out/result"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("result", 1, 1_000)),
            List.of(),
            new ContainerJob.Limits(1_000, 64L << 20, 32, 16L << 20, 100, 120_000, 1 << 16));
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put("text", "some words".getBytes(UTF_8));
    return JobRequest.ofContainer(job, files, DEAR);
  }
}
