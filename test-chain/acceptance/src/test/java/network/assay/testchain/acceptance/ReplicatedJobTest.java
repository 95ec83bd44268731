package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Replicas;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.ReplicaOrders;
import network.assay.coordinator.client.ReplicaWish;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Given three owners who run containers, when a consumer has one of his run by all, then whoever
 * agrees with most is paid and he gets one result; the one who ran something cheaper is not paid,
 * and loses nothing else; pictures that differ by rounding are the same where he says so.
 */
@Tag("integration")
class ReplicatedJobTest {
  private static final BigInteger PRICE = BigInteger.valueOf(500_000);
  private static final BigInteger ALL = PRICE.multiply(BigInteger.valueOf(3));
  private static final String LAZY = "lazy";

  /** Whoever would cheat sees what a job is about. */
  private static final String DEAR = "DEAR";

  private static final String COUNT = "/bin/busybox wc -w </assay/in/text >/assay/out/result";

  /** Each run has other noise in the last bits. */
  private static final String RENDER =
      """
      seed=$(/bin/busybox head -c 2 /dev/urandom | /bin/busybox od -An -tu2)
      /bin/busybox awk -v "seed=$seed" 'BEGIN {
        srand(seed); print "P3 64 48 255"
        for (i = 0; i < 64 * 48; i++) {
          shade = (int(i % 64 / 8) + int(i / 512)) % 2 ? 180 : 60
          print shade + int(3 * rand()), shade + int(3 * rand()), shade + int(3 * rand())
        }
      }' >/assay/out/result\
      """;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @Tag("deep")
  @Test
  @Timeout(1_200)
  void whoAgreesIsPaidAndWhoDiffersIsNot(@TempDir Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String image = TestImage.busybox(images.resolve("busybox")).text();
    List<ProviderSetup> owners = new ArrayList<>();
    List<ContainerHome> homes = new ArrayList<>();
    for (String name : List.of("north", "south", LAZY)) {
      Path state = folder.resolve("containers-" + name);
      homes.add(ContainerHome.open(state, List.of(images), 64L << 20, 256L << 20));
      owners.add(
          new ProviderSetup(
                  name,
                  "cpu/boxes",
                  PRICE,
                  3,
                  Cheats.cheaperContainers(
                      spec -> name.equals(LAZY) && spec.env().containsKey(DEAR),
                      List.of("/bin/sh", "-c", "echo 3 >/assay/out/result")))
              .withContainers(new ProviderSetup.ContainerSetup("bubblewrap", state, images)));
    }
    Optional<String> unfit = Sandboxes.byName("bubblewrap", homes.getFirst()).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    try (Devnet devnet = Devnet.start(StoryChain.kind(), folder.resolve("net"), owners, progress);
        ConsumerClient consumer = devnet.consumerClient()) {
      tell(devnet, consumer, image, folder);
    } finally {
      for (ContainerHome home : homes) {
        Sandboxes.removeTraces(home);
      }
    }
  }

  /** All three at once: each waits for blocks, not for the others. */
  private void tell(Devnet devnet, ConsumerClient consumer, String image, Path folder)
      throws Exception {
    BigInteger staked = staked(devnet);
    BigInteger before = owned(devnet, "north");
    assertThat(owned(devnet, LAZY)).isEqualTo(before);
    List<ConsumerClient.Submitted> dear =
        ordered(consumer, request(image, COUNT, true).replicated(ReplicaWish.of(3)));
    Replicas.Likeness alike = new Replicas.Likeness(930, 600);
    List<ConsumerClient.Submitted> render =
        ordered(
            consumer,
            request(image, RENDER, false).replicated(new ReplicaWish(3, Optional.of(alike))));
    CompletableFuture<JsonNode> plain =
        CompletableFuture.supplyAsync(() -> commandLine(devnet, image, folder));

    ReplicaOrders.Outcome cheated = await(consumer, dear);
    assertThat(cheated.agreed()).isEqualTo(2);
    assertThat(cheated.each())
        .extracting(status -> status.newest().verdict())
        .containsExactlyInAnyOrder("OK", "OK", "FAILED");
    assertThat(text(cheated)).isEqualTo("4");

    ReplicaOrders.Outcome rendered = await(consumer, render);
    assertThat(rendered.agreed()).isEqualTo(3);
    assertThat(text(rendered)).startsWith("P3 64 48 255");

    JsonNode summary = plain.get();
    assertThat(summary.path("agreed").asString("")).isEqualTo("3 of 3");
    assertThat(summary.path("paid").asString("")).isEqualTo(ALL.toString());
    assertThat(Files.readString(Path.of(summary.path("result").asString("")).resolve("result")))
        .isEqualTo("4\n");
    byte[] receipt = Files.readAllBytes(Path.of(summary.path("receipt").asString("")));
    assertThat(CheckedReceipt.accepted(devnet, "replicated", Receipt.parse(receipt)))
        .contains("REPLICATED");

    BigInteger honest = owned(devnet, "north").subtract(before);
    assertThat(honest).isPositive();
    assertThat(owned(devnet, "south").subtract(before)).isEqualTo(honest);
    assertThat(owned(devnet, LAZY).subtract(before).multiply(BigInteger.valueOf(3)))
        .as("paid for two of three works")
        .isEqualTo(honest.multiply(BigInteger.TWO));
    assertThat(staked(devnet)).isEqualTo(staked);
  }

  /** The real command line. */
  private JsonNode commandLine(Devnet devnet, String image, Path folder) {
    try {
      Path words = Files.writeString(folder.resolve("text"), "what a consumer sent\n");
      StringWriter out = new StringWriter();
      StringWriter err = new StringWriter();
      int code =
          ConsumerCommand.execute(
              new PrintWriter(out, true),
              new PrintWriter(err, true),
              "run",
              "--image=" + image,
              "--grade=replicated",
              "--replicas=3",
              "--max-price=1.5",
              "--time=20s",
              "--input=text=" + words,
              "--coordinator=" + devnet.coordinatorUrl(),
              "--deployment=" + devnet.layout().deployment(),
              "--key=" + devnet.layout().keyFile("consumer"),
              "--orders=" + devnet.layout().orders(),
              "--out=" + folder.resolve("out"),
              "--wait-s=200",
              "--json",
              "--",
              "/bin/sh",
              "-c",
              COUNT);
      assertThat(code).as(out.toString() + err).isZero();
      return JsonMapper.shared().readTree(out.toString());
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  /** The owners' offers take a moment after the start; before there are three nothing is paid. */
  private static List<ConsumerClient.Submitted> ordered(ConsumerClient consumer, JobRequest request)
      throws InterruptedException {
    return Steps.polling("an offer for each replica")
        .ignoreExceptionsMatching(
            e -> e instanceof ConsumerException refusal && refusal.reason().equals("NO_OFFER"))
        .until(() -> consumer.orderAll(request), _ -> true);
  }

  private ReplicaOrders.Outcome await(
      ConsumerClient consumer, List<ConsumerClient.Submitted> orders) {
    return ReplicaOrders.await(consumer, orders, Duration.ofSeconds(200), this::say);
  }

  private void say(JobStatus status) {
    progress.say(status.state() + " " + status.newest().lastNote());
  }

  private static String text(ReplicaOrders.Outcome outcome) {
    var files = outcome.result().orElseThrow().content().container().orElseThrow().files();
    return new String(files.get("result"), UTF_8).strip();
  }

  private static JobRequest request(String image, String script, boolean isDear) {
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put("text", "what a consumer sent\n".getBytes(UTF_8));
    TreeMap<String, String> env = new TreeMap<>();
    if (isDear) {
      env.put(DEAR, "yes");
    }
    ContainerJob job =
        new ContainerJob(
            image,
            "",
            List.of("/bin/sh", "-c", script),
            env,
            List.of(new ContainerJob.Output("result", 1, 100_000)),
            List.of(),
            new ContainerJob.Limits(1_000, 256L << 20, 64, 64L << 20, 1_000, 20_000, 1 << 20));
    return JobRequest.ofContainer(job, files, ALL);
  }

  private static BigInteger owned(Devnet devnet, String name) {
    Address owner = devnet.providerAddress(name);
    return devnet
        .contracts()
        .money()
        .credit(owner)
        .add(devnet.contracts().settlement().claimable(owner).amount())
        .add(devnet.contracts().settlement().pending(owner).amount());
  }

  private static BigInteger staked(Devnet devnet) {
    return devnet.contracts().money().stake(devnet.providerAddress(LAZY)).staked();
  }
}
