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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Dishonesty;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What users of other networks complain about, as it goes here: a story each, on one network.
 * docs/ARCHITECTURE.md lists them, with those that are told elsewhere.
 */
@Timeout(1_200)
@Tag("integration")
class ComplaintsTest {
  private static final BigInteger PRICE = BigInteger.valueOf(50_000);
  private static final String BOXES = "cpu/boxes";
  private static final String FAILING = "cpu/failing";
  private static final String PICKY = "cpu/picky";
  private static final String SINGLE = "cpu/single";

  private static final Progress PROGRESS = new Progress(new PrintWriter(System.out, true, UTF_8));

  @TempDir private static Path folder;
  private static ImageDigest image;
  private static ContainerHome home;
  private static Devnet devnet;
  private static RestartedChain chain;
  private static SeparateRoles roles;
  private static ConsumerClient consumer;

  @BeforeAll
  static void start() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    image = TestImage.busybox(folder.resolve("images/busybox"));
    home = home("containers");
    Optional<String> unfit = Sandboxes.byName("bubblewrap", home).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    List<ProviderSetup> providers =
        List.of(
            ProviderSetup.honest("boxes", BOXES, PRICE, 4)
                .withContainers(
                    new ProviderSetup.ContainerSetup(
                        "bubblewrap", home.state(), folder.resolve("images"))),
            new ProviderSetup("mute", FAILING, PRICE, 2, Dishonesty.neverAnswers()),
            ProviderSetup.honest("helper", FAILING, PRICE, 2),
            new ProviderSetup(
                "picky",
                PICKY,
                PRICE,
                2,
                ports -> ports.withAcceptance(_ -> Optional.of("not today"))),
            ProviderSetup.honest("single", SINGLE, PRICE, 1));
    devnet = Devnet.prepare(StoryChain.kind(), folder.resolve("net"), providers, PROGRESS);
    chain = new RestartedChain(devnet);
    roles = new SeparateRoles(devnet);
    devnet.startAgent("boxes");
    consumer = devnet.consumerClient();
    awaitOffer(BOXES);
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable part : new AutoCloseable[] {consumer, roles, chain, devnet}) {
      if (part != null) {
        part.close();
      }
    }
    Sandboxes.removeTraces(home);
  }

  private static ContainerHome home(String name) throws IOException {
    return ContainerHome.open(
        folder.resolve(name), List.of(folder.resolve("images")), 64L << 20, 256L << 20);
  }

  /** "No bids", and nobody says why. */
  @Test
  void aRefusalSaysWhatLeftNobodyAndWhatWouldMatch() {
    assertThatThrownBy(() -> consumer.quote(passage(BOXES, PRICE.subtract(BigInteger.ONE))))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("NO_OFFER"))
        .hasMessageContaining("PRICE")
        .hasMessageContaining(PRICE.toString());
    assertThat(consumer.quote(passage(BOXES, PRICE)).price()).isEqualTo(PRICE);
  }

  /** An order that no device takes is paid for, and the money is held for minutes. */
  @Test
  void anOrderThatEveryDeviceDeclinesCostsNothingAndSaysWhy() throws Exception {
    devnet.startAgent("picky");
    awaitOffer(PICKY);
    BigInteger before = tokens();
    JobStatus status = end(consumer.submit(consumer.quote(passage(PICKY, PRICE))));
    assertThat(status.state()).isEqualTo("UNPLACED");
    assertThat(status.newest().lastNote()).contains("not today", "nothing was paid");
    assertThat(tokens()).isEqualTo(before);
    assertThatThrownBy(() -> consumer.quote(counting(2L << 30)))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("NO_OFFER"))
        .hasMessageContaining("the most memory on offer is 1 GiB");
  }

  /** The payment is taken, its settlement times out, and nothing is served. */
  @Test
  @NeedsAnvil("It restarts the chain from Anvil's saved state.")
  void aPaymentThatTheChainDoesNotAnswerIsMadeOnceAndServed() throws Exception {
    BigInteger before = tokens();
    ConsumerClient.Submitted order = consumer.submit(consumer.quote(passage(BOXES, PRICE)));
    chain.restart(4_000);
    assertThat(end(order).newest().verdict()).isEqualTo("OK");
    assertThat(consumer.result(order.orderHash().hex())).isPresent();
    assertThat(tokens()).isEqualTo(before.subtract(PRICE));
  }

  /**
   * A blip of the control plane closes leases; their logs are lost with them; and whoever cleans up
   * after it stops other people's containers.
   */
  @Test
  @Tag("deep") // RestartedRolesTest and KilledAgentTest are the short versions.
  void aContainerOutlivesCoordinatorAndAgentAndItsLogTheMachine() throws Exception {
    devnet.stopAgent("boxes");
    Role boxes = roles.agent("boxes");
    until("the agent's process", () -> boxes.said(Pattern.compile("(is up)")).isPresent());
    awaitOffer(BOXES);
    Sandbox others = Sandboxes.byName("bubblewrap", home("others"));
    RunId theirs = new RunId("theirs");
    ContainerLimits limits = ContainerLimits.small().withTimeMs(300_000);
    ContainerSpec sleeping = ContainerSpec.of(theirs, image, limits, "/bin/sleep", "290");
    try (ExecutorService aside = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<ContainerOutcome> other =
          aside.submit(() -> others.run(sleeping, Sandbox.InputSource.none()));
      ConsumerClient.Submitted order = consumer.submit(consumer.quote(counting(64L << 20)));
      until("its first word", 60, () -> lines(order).contains("began"));
      PROGRESS.say("the container runs; coordinator and agent are killed");
      roles.coordinator().kill();
      boxes.kill();
      roles.coordinator().restart();
      boxes.restart();
      assertThat(end(order).newest().verdict()).isEqualTo("OK");
      until("its last word", 60, () -> lines(order).contains("ended"));
      boxes.kill();
      try {
        assertThat(lines(order)).as("it ran once").containsExactly("began", "ended");
        assertThat(consumer.result(order.orderHash().hex())).isPresent();
      } finally {
        devnet.startAgent("boxes");
        awaitOffer(BOXES);
      }
      assertThat(other).as("somebody else's container").isNotDone();
      others.stop(theirs);
      assertThat(other.get(30, TimeUnit.SECONDS).reason()).isEqualTo(EndReason.KILLED);
    }
    others.forget(theirs);
    Sandboxes.removeTraces(home("others"));
  }

  /** The node that failed is picked again. */
  @Test
  @Tag("deep")
  void anOrderWaitsRatherThanGoToTheNodeThatFailedIt() throws Exception {
    devnet.startAgent("mute");
    awaitOffer(FAILING);
    ConsumerClient.Submitted order = consumer.submit(consumer.quote(passage(FAILING, PRICE)));
    String id = order.orderHash().hex();
    until("a second attempt", 60, () -> consumer.status(id).attempts().size() == 2);
    Steps.polling("the order to stay unassigned while only the mute provider is there")
        .during(Duration.ofSeconds(3))
        .until(() -> consumer.status(id).state(), "FUNDED"::equals);
    devnet.startAgent("helper");
    List<JobStatus.Attempt> attempts = end(order).attempts();
    assertThat(attempts.getLast().verdict()).isEqualTo("OK");
    assertThat(attempts.getLast().device()).isNotEqualTo(attempts.getFirst().device());
  }

  /** Unpaid quotes must not lock all capacity. HeldQuotesTest checks the exact time of expiry. */
  @Test
  @Tag("deep")
  void anUnpaidQuoteReleasesItsCapacity() throws Exception {
    devnet.startAgent("single");
    until(
        "a place for the ghost",
        60,
        () -> Ghost.asks(devnet.coordinatorUrl(), SINGLE, PRICE) == 200);
    assertThatThrownBy(() -> consumer.quote(passage(SINGLE, PRICE)))
        .hasMessageContaining("CAPACITY")
        .hasMessageContaining("held by quotes");
    awaitOffer(SINGLE);
    assertThat(end(consumer.submit(consumer.quote(passage(SINGLE, PRICE)))).newest().verdict())
        .isEqualTo("OK");
  }

  private static JobRequest passage(String deviceClass, BigInteger priceMax) {
    return JobRequest.embeddings(
            "A passage.".getBytes(UTF_8), ModelRegistry.MINI_LM_FP32.modelHash(), priceMax)
        .onClass(Keccak.hashUtf8(deviceClass));
  }

  /** Its time limit sets the job's deadline, which must outlast the restart of two services. */
  private static JobRequest counting(long memoryBytes) {
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put("text", "some words".getBytes(UTF_8));
    String script = "echo began; sleep 12; wc -w </assay/in/text >/assay/out/result; echo ended";
    ContainerJob job =
        new ContainerJob(
            image.text(),
            "",
            List.of("/bin/sh", "-c", script),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("result", 1, 1_000)),
            List.of(),
            new ContainerJob.Limits(1_000, memoryBytes, 32, 16L << 20, 100, 300_000, 1 << 16));
    return JobRequest.ofContainer(job, files, PRICE);
  }

  private static BigInteger tokens() {
    return devnet.contracts().money().tokenBalance(devnet.consumer().address());
  }

  private static List<String> lines(ConsumerClient.Submitted order) {
    List<String> out = new ArrayList<>();
    consumer.live(
        order.orderHash().hex(),
        false,
        line -> {
          if (line.kind().equals("stdout")) {
            out.add(line.text());
          }
        });
    return out;
  }

  private static void awaitOffer(String deviceClass) throws Exception {
    until(
        "an offer of " + deviceClass,
        120,
        () -> consumer.quote(passage(deviceClass, PRICE)).price().equals(PRICE));
  }

  private static JobStatus end(ConsumerClient.Submitted order) throws Exception {
    JobStatus[] end = new JobStatus[1];
    until(
        "an end",
        180,
        () -> {
          end[0] = consumer.await(order.orderHash().hex(), Duration.ofSeconds(10), s -> {});
          return true;
        });
    return end[0];
  }
}
