package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.credit;
import static network.assay.testchain.acceptance.Steps.money;
import static network.assay.testchain.acceptance.Steps.quoted;
import static network.assay.testchain.acceptance.Steps.state;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.VerificationPolicy;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Given a provider who runs containers of strangers, when a consumer orders one, then it computes,
 * its sealed result is accepted by the consumer's client, and the provider is paid; one that fails
 * is refunded, and so is one whose consumer says nothing.
 */
@Tag("integration")
@Tag("shared")
class ContainerJobTest {
  private static final BigInteger PRICE = BigInteger.valueOf(500_000);
  private static final BigInteger PER_SECOND = BigInteger.valueOf(100);
  private static final List<String> ENGINES = List.of("podman", "bubblewrap");
  private static final Progress PROGRESS = new Progress(new PrintWriter(System.out, true, UTF_8));
  private static final Map<String, ContainerHome> homes = new HashMap<>();
  private static final Map<String, String> unavailable = new HashMap<>();

  @TempDir private static Path shared;
  private static String image;
  private static SharedNetwork network;
  private static Devnet devnet;
  private static ConsumerClient consumer;

  /** The engine under test, which is also the name of its provider. */
  private String provider;

  /** Starts a provider for each engine that works on this machine. */
  @BeforeAll
  static void start() throws Exception {
    Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = shared.resolve("images");
    image = TestImage.busybox(images.resolve("busybox")).text();
    List<ProviderSetup> providers = new ArrayList<>();
    for (String engine : ENGINES) {
      Path state = shared.resolve(engine);
      ContainerHome home = ContainerHome.open(state, List.of(images), 64L << 20, 256L << 20);
      Sandboxes.byName(engine, home).unfit().ifPresent(why -> unavailable.put(engine, why));
      if (!unavailable.containsKey(engine)) {
        homes.put(engine, home);
        providers.add(
            ProviderSetup.honest(engine, "cpu/" + engine, PRICE, 2)
                .withContainers(
                    new ProviderSetup.ContainerSetup(
                        engine, state, images, Optional.of(PER_SECOND))));
      }
    }
    Assumptions.assumeFalse(providers.isEmpty(), () -> "SKIPPED: " + unavailable);
    network = SharedNetwork.join(providers);
    devnet = network.devnet();
    consumer = devnet.consumerClient();
  }

  @AfterAll
  static void stop() throws Exception {
    if (devnet != null) {
      consumer.close();
      network.close();
    }
    if (homes.containsKey("podman")) {
      Sandboxes.dropImages(homes.get("podman"));
    }
    for (ContainerHome home : homes.values()) {
      Sandboxes.removeTraces(home);
    }
  }

  @ParameterizedTest
  @FieldSource("ENGINES")
  @Timeout(1_200)
  void aContainerIsPaidOnItsConsumersWord(String engine) throws Exception {
    use(engine);
    isPaid(counting());
  }

  @Test
  @Timeout(1_200)
  void largeFilesArePaidAndFailuresAreRefunded(@TempDir Path folder) throws Exception {
    largeFilesAndFailures(homes.containsKey("bubblewrap") ? "bubblewrap" : "podman", folder);
  }

  @Test
  @Tag("deep")
  @Timeout(1_200)
  void largeFilesArePaidAndFailuresAreRefundedOnPodman(@TempDir Path folder) throws Exception {
    largeFilesAndFailures("podman", folder);
  }

  @Test
  @Timeout(1_200)
  void runShowsTheOutputAndCarriesFoldersBothWays(@TempDir Path folder) throws Exception {
    use(homes.containsKey("bubblewrap") ? "bubblewrap" : "podman");
    Path notes = Files.createDirectories(folder.resolve("my notes"));
    Files.writeString(notes.resolve("résumé.txt"), "words");
    for (int i = 0; i < 80; i++) { // more than 64 of them travel beside the order
      Files.write(notes.resolve("part " + i), new byte[20_000]);
    }
    String script = "cp -r /assay/in/* /assay/out; echo hello";
    Ran ran =
        run(
            folder,
            "--image=" + image,
            "--max-price=1",
            "--input=" + notes,
            "--",
            "/bin/sh",
            "-c",
            script);
    assertThat(ran.notes().lines()).containsOnlyOnce("hello").contains("Total paid: $0.50");
    assertThat(ran.result().resolve("my notes/résumé.txt")).hasContent("words");
    assertThat(ran.result().resolve("my notes/part 79")).hasSize(20_000);
    Steps.polling("the job in the consumer's usage")
        .untilAsserted(() ->
            assertThat(usage(folder))
                .containsPattern("container sha256:\\w+ +\\d+ +0 +0 +\\$(?!0\\.00)\\d+\\.[05]0 "));
  }

  @Test
  @Tag("deep")
  @Timeout(1_200)
  void aLargeTextIsSplitAndPaidOnce(@TempDir Path folder) throws Exception {
    List<String> lines = IntStream.range(0, 1_400).mapToObj(i -> "item " + i).toList();
    String[] words = {
      "--text=" + Files.write(folder.resolve("many.txt"), lines),
      "--split=lines",
      "--format=jsonl",
      "--max-price=1"
    };
    Ran first = run(folder, words);
    assertThat(first.notes()).contains("Part 2 of 2: order", "Total paid: $1.00");
    List<String> vectors = Files.readAllLines(first.result());
    assertThat(vectors).hasSize(1_400);
    assertThat(vectors.getLast()).startsWith("{\"index\":1399,\"text\":\"item 1399\"");

    Files.delete(first.result());
    Ran again = run(folder, words);
    assertThat(again.notes()).contains("Part 2 of 2 was paid earlier").doesNotContain("order 0x");
    assertThat(Files.readAllLines(again.result())).isEqualTo(vectors);
  }

  @Test
  @Tag("deep")
  @Timeout(1_200)
  void aJobPaidByTheSecondTakesSecretsAndNeedsNoOutput(@TempDir Path folder) throws Exception {
    use(homes.containsKey("bubblewrap") ? "bubblewrap" : "podman");
    Ran ran =
        run(
            folder,
            "--image=" + image,
            "--max=0.50/h",
            "--secret=PATH",
            "--",
            "/bin/sh",
            "-c",
            "echo \"$PATH\"");
    assertThat(ran.notes().lines()).contains(System.getenv("PATH"));
    assertThat(ran.result()).isEmptyDirectory();
  }

  @Test
  @Tag("deep")
  @Timeout(1_200)
  void anAiAgentBuysAJobThroughMcpWithinItsBudgetAndItsFolder(@TempDir Path folder)
      throws Exception {
    use(homes.containsKey("bubblewrap") ? "bubblewrap" : "podman");
    BigInteger before = devnet.contracts().money().tokenBalance(devnet.consumer().address());
    try (McpStory story = new McpStory(devnet, image, folder)) {
      story.run();
    }
    assertThat(devnet.contracts().money().tokenBalance(devnet.consumer().address()))
        .isEqualTo(before.subtract(PRICE));
  }

  private static String usage(Path folder) {
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    var _ =
        ConsumerCommand.execute(
            to,
            to,
            "usage",
            "--data=" + folder,
            "--coordinator=" + devnet.coordinatorUrl(),
            "--key=" + devnet.layout().keyFile("consumer"));
    return out.toString();
  }

  private record Ran(Path result, String notes) {}

  /** Runs {@code assay run} to its end. */
  private static Ran run(Path folder, String... words) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "run",
                "--json",
                "--coordinator=" + devnet.coordinatorUrl(),
                "--deployment=" + devnet.layout().deployment(),
                "--key=" + devnet.layout().keyFile("consumer"),
                "--orders=" + folder.resolve("orders"),
                "--out=" + folder.resolve("out")));
    all.addAll(List.of(words));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        ConsumerCommand.execute(
            new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
    assertThat(code).as("%s%s", out, err).isZero();
    String result = JsonMapper.shared().readTree(out.toString()).path("result").asString();
    return new Ran(Path.of(result), err.toString());
  }

  private void largeFilesAndFailures(String engine, Path folder) throws Exception {
    use(engine);
    isPaidForLargeFiles(folder);
    isRefunded(request("echo went wrong; exit 1"));
    isRefunded(request("echo nothing was left"));
  }

  /** Waits for a whole run window. */
  @Test
  @Tag("deep")
  @Timeout(1_200)
  void aConsumerWhoSaysNothingIsRefundedAndNobodyIsSlashed() throws Exception {
    use("bubblewrap");
    isInconclusive(counting());
  }

  private void use(String engine) throws Exception {
    Assumptions.assumeTrue(homes.containsKey(engine), () -> "SKIPPED: " + unavailable.get(engine));
    provider = engine;
    until("an offer", 90, () -> quoted(consumer, counting()));
  }

  private JobRequest onProvider(JobRequest request) {
    return request.onClass(Keccak.hashUtf8("cpu/" + provider));
  }

  private JobRequest counting() {
    return request("wc -w </assay/in/text >/assay/out/result; echo counted; echo aside >&2");
  }

  private void isPaid(JobRequest request) throws Exception {
    BigInteger earned = credit(devnet, devnet.providerAddress(provider));
    ConsumerClient.Submitted order = consumer.submit(consumer.quote(request));
    String id = order.orderHash().hex();
    JobStatus status = consumer.await(id, Duration.ofMinutes(10), this::say);
    assertThat(status.newest().verdict()).isEqualTo("OK");

    DecryptedResult result = consumer.result(id).orElseThrow();
    var container = result.container().orElseThrow();
    assertThat(new String(container.files().get("result"), UTF_8).strip()).isEqualTo("4");
    assertThat(container.evidence().exitCode()).isZero();
    assertThat(container.evidence().counters().memoryPeakBytes()).isPresent();
    assertThat(container.evidence().logBytes()).isEqualTo("counted\naside\n".length());

    Receipt receipt = consumer.receipt(id).orElseThrow();
    EvidenceLeaf leaf =
        EvidenceLeaf.parse(Hex.decode(receipt.authenticated().leaf().data(), EvidenceLeaf.SIZE));
    assertThat(leaf.grade()).isEqualTo(Grade.ACCEPTED);
    assertThat(leaf.policy()).isEqualTo(VerificationPolicy.ACCEPTED_V1);
    assertThat(leaf.drawn()).isFalse();
    assertThat(CheckedReceipt.accepted(devnet, "container", receipt)).contains("ACCEPTED");
    assertThat(lines(id)).contains("counted", "aside");

    long jobId = JobIds.of(order.orderHash(), 1);
    until("FINAL", 60, () -> state(devnet, jobId) == JobState.FINAL);
    until(
        "the pay",
        60,
        () ->
            credit(devnet, devnet.providerAddress(provider)).subtract(earned).compareTo(PRICE)
                >= 0);
  }

  /** Neither order nor evidence could hold them; and they go when the specification says so. */
  private void isPaidForLargeFiles(Path folder) throws Exception {
    byte[] content = new byte[6 << 20];
    new Random(9).nextBytes(content);
    TreeMap<String, Path> files = new TreeMap<>();
    files.put("large", Files.write(folder.resolve("large"), content));
    files.put("text", Files.writeString(folder.resolve("text"), "small"));
    ContainerJob job =
        job("cat /assay/in/large /assay/in/text /assay/in/large >/assay/out/result", 16 << 20);
    ConsumerClient.Submitted order =
        consumer.order(
            onProvider(JobRequest.ofContainer(job, InputFiles.of(files), PRICE)).deletedAfter(1));
    String id = order.orderHash().hex();
    assertThat(consumer.await(id, Duration.ofMinutes(10), this::say).newest().verdict())
        .isEqualTo("OK");
    Path written = consumer.result(id).orElseThrow().write(folder, "result").resolve("result");
    byte[] result = Files.readAllBytes(written);
    assertThat(result).hasSize(2 * content.length + 5).startsWith(content).endsWith(content);
    until(
        "the deletion",
        90,
        () ->
            consumer
                .receipt(id)
                .orElseThrow()
                .unauthenticated()
                .containsKey(Receipt.DELETION_SIGNATURE));
    assertThat(CheckedReceipt.accepted(devnet, "deleted", consumer.receipt(id).orElseThrow()))
        .contains("ok   deletion");
  }

  private void isRefunded(JobRequest request) throws Exception {
    BigInteger before = credit(devnet, devnet.consumer().address());
    ConsumerClient.Submitted order = consumer.submit(consumer.quote(request));
    long jobId = JobIds.of(order.orderHash(), 1);
    JobStatus status = consumer.await(order.orderHash().hex(), Duration.ofMinutes(10), this::say);
    assertThat(status.state()).isEqualTo("REFUNDED");
    assertThat(state(devnet, jobId)).isEqualTo(JobState.REFUNDED);
    assertThat(consumer.result(order.orderHash().hex())).isEmpty();
    assertThat(credit(devnet, devnet.consumer().address()).subtract(before)).isEqualTo(PRICE);
  }

  /** Nobody's fault: the oracles report in time that no acceptance came. */
  private void isInconclusive(JobRequest request) throws Exception {
    BigInteger before = money(devnet, devnet.consumer().address());
    BigInteger staked = staked();
    ConsumerClient.Submitted order = consumer.submit(consumer.quote(request));
    long jobId = JobIds.of(order.orderHash(), 1);
    until("the start", 60, () -> state(devnet, jobId) == JobState.RUNNING);
    assertThat(new MoneyViews(devnet).jobEscrow(devnet.consumer().address(), jobId))
        .containsExactly(PRICE.toString());
    PROGRESS.say("the consumer says nothing");
    until("the verdict's end", 240, () -> state(devnet, jobId) == JobState.FINAL);
    JobStatus status = consumer.status(order.orderHash().hex());
    assertThat(status.newest().verdict()).isEqualTo("INCONCLUSIVE");
    until(
        "the refund",
        60,
        () -> money(devnet, devnet.consumer().address()).subtract(before).equals(PRICE));
    assertThat(staked()).isEqualTo(staked);
    assertThat(devnet.contracts().settlement().claimable(devnet.providerAddress(provider)).amount())
        .isZero();
  }

  private BigInteger staked() {
    return devnet.contracts().money().stake(devnet.providerAddress(provider)).staked();
  }

  private void say(JobStatus status) {
    PROGRESS.say(status.state() + " " + status.newest().lastNote());
  }

  private static List<String> lines(String id) {
    List<String> out = new ArrayList<>();
    consumer.live(id, false, line -> out.add(line.text()));
    return out;
  }

  private JobRequest request(String script) {
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put("text", "what a consumer sent\n".getBytes(UTF_8));
    return onProvider(JobRequest.ofContainer(job(script, 1_000), files, PRICE));
  }

  private static ContainerJob job(String script, long bytesMax) {
    return new ContainerJob(
        image,
        "",
        List.of("/bin/sh", "-c", script),
        new TreeMap<>(),
        List.of(new ContainerJob.Output("result", 1, bytesMax)),
        List.of(),
        new ContainerJob.Limits(1_000, 256L << 20, 64, 64L << 20, 1_000, 20_000, 1 << 20));
  }
}
