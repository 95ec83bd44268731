package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.giveCoins;
import static network.assay.testchain.acceptance.Steps.money;
import static network.assay.testchain.acceptance.Steps.quoted;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.bindings.abi.AbiWriter;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Given a provider who sells seconds, when a consumer tops his container up while it runs, then it
 * outlives its first funding, is paid for its seconds, and the rest comes back; and when he stops
 * another one, then what it had done by then is his, and paid.
 */
@Tag("integration")
@Tag("shared")
class MeteredJobTest {
  private static final BigInteger SECOND = BigInteger.valueOf(1_000);
  private static final String NAME = "boxes";

  /** Longer than the first funding. */
  private static final int RUNS_S = 28;

  private static final int FUNDED_S = 25;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @Test
  @Timeout(1_200)
  void aContainerIsPaidByTheSecond(@TempDir Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String image = TestImage.busybox(images.resolve("busybox")).text();
    Path state = folder.resolve("containers");
    ContainerHome home = ContainerHome.open(state, List.of(images), 64L << 20, 256L << 20);
    Optional<String> unfit = Sandboxes.byName("bubblewrap", home).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    ProviderSetup provider =
        ProviderSetup.honest(NAME, "cpu/boxes", BigInteger.valueOf(500_000), 2)
            .withContainers(
                new ProviderSetup.ContainerSetup("bubblewrap", state, images, Optional.of(SECOND)));
    try (SharedNetwork network = SharedNetwork.join(List.of(provider));
        ConsumerClient consumer = network.devnet().consumerClient()) {
      Devnet devnet = network.devnet();
      giveCoins(devnet, devnet.consumer().address());
      until("an offer", 90, () -> quoted(consumer, request(image, "true", FUNDED_S)));
      isToppedUp(devnet, consumer, image);
      isStopped(devnet, consumer, image);
      isStoppedWithoutGas(devnet, consumer, image);
    } catch (AssertionError | Exception e) {
      progress.say("failed: " + e); // what is cleaned up next may fail, too, and hide it
      throw e;
    } finally {
      Sandboxes.removeTraces(home);
    }
  }

  private void isToppedUp(Devnet devnet, ConsumerClient consumer, String image) throws Exception {
    BigInteger before = money(devnet, devnet.consumer().address());
    BigInteger earned = money(devnet, devnet.providerAddress(NAME));
    String script = "sleep " + RUNS_S + "; echo done >/assay/out/result";
    ConsumerClient.Submitted order =
        consumer.submit(consumer.quote(request(image, script, FUNDED_S)));
    long jobId = Long.parseUnsignedLong(order.jobId());
    until("the start", 60, () -> runs(consumer, order));
    long firstEndS = job(devnet, jobId).runUntil();
    assertThat(assay(devnet, "top-up", order.orderHash().hex(), "0.030")).contains("55000");
    until("the top-up", 30, () -> job(devnet, jobId).runUntil() == firstEndS + 30);
    assertThat(new MoneyViews(devnet).jobEscrow(devnet.consumer().address(), jobId))
        .containsExactly("55000");
    // The coordinator follows the chain, and hears of it a moment later.
    until(
        "the top-up in the order's state",
        60,
        () ->
            assay(devnet, "get", order.orderHash().hex())
                .contains("of $0.055 spent, funded until"));

    JobStatus status = consumer.await(order.orderHash().hex(), Duration.ofMinutes(10), this::say);
    assertThat(status.newest().verdict()).isEqualTo("OK");
    BigInteger paid = new BigInteger(status.newest().paid());
    assertThat(paid.mod(SECOND)).isZero();
    assertThat(paid.divide(SECOND).intValueExact()).isBetween(RUNS_S, FUNDED_S + 29);
    assertThat(text(consumer, order)).isEqualTo("done");
    Receipt receipt = consumer.receipt(order.orderHash().hex()).orElseThrow();
    assertThat(CheckedReceipt.accepted(devnet, "metered", receipt)).contains("ACCEPTED");
    if (StoryChain.isAnvil()) {
      isOverturnedOnAFork(devnet, jobId, receipt);
    }
    until(
        "the pay and the rest",
        90,
        () ->
            money(devnet, devnet.providerAddress(NAME)).subtract(earned).equals(paid)
                && money(devnet, devnet.consumer().address())
                    .subtract(before)
                    .equals(BigInteger.valueOf(55_000).subtract(paid)));
  }

  /** A fork lets the story act as the court without changing the network that others share. */
  private static void isOverturnedOnAFork(Devnet devnet, long jobId, Receipt receipt)
      throws IOException {
    Address market = Address.fromHex(receipt.authenticated().deployment().meteredMarket());
    Address settlement = devnet.contracts().deployment().settlement();
    LogFilter verdicts = LogFilter.of(List.of(market)).events(RateMarketAbi.RateVerdict.TYPE);
    long block =
        devnet.rpc().logs().newest(verdicts.about(jobId), 0, _ -> true).getLast().blockNumber();
    Shown verdict = devnet.contracts().reported(jobId).orElseThrow();
    byte[] shown = encoded(verdict);
    try (AnvilProcess fork =
        AnvilProcess.start(
            "--fork-url=" + devnet.chain().rpc(),
            "--fork-block-number=" + block,
            "--no-storage-caching")) {
      fork.ask("anvil_setBlockTimestampInterval", 1);
      long resolveUntil = verdict.outcome().challengeUntil() + 600;
      fork.as(settlement, market, RateMarketAbi.openDispute(shown, resolveUntil).data());
      int failed = VerdictCode.FAILED.code();
      fork.as(
          settlement,
          market,
          RateMarketAbi.resolveDispute(shown, failed, BigInteger.ZERO, false).data());
      CheckedReceipt.overturned(devnet, receipt, fork.url());
    }
  }

  /** The encoding of a metered job's last verdict that RateDisputes documents. */
  private static byte[] encoded(Shown verdict) {
    JobOutcome outcome = verdict.outcome();
    AbiWriter out = new AbiWriter().uint(64, verdict.jobId());
    Structs.write(out, verdict.card());
    return out.uint(8, outcome.code())
        .uint(96, outcome.paid())
        .uint(96, verdict.price())
        .bytes32(outcome.resultHash())
        .uint(40, outcome.challengeUntil())
        .bool(true)
        .toArray();
  }

  private void isStopped(Devnet devnet, ConsumerClient consumer, String image) throws Exception {
    BigInteger before = money(devnet, devnet.consumer().address());
    String script = "echo half >/assay/out/result; echo begun; sleep 600";
    ConsumerClient.Submitted order = consumer.submit(consumer.quote(request(image, script, 200)));
    long jobId = Long.parseUnsignedLong(order.jobId());
    until("its first word", 90, () -> lines(consumer, order).contains("begun"));
    assertThat(
            assay(
                devnet, "stop", order.orderHash().hex(), "--rpc", devnet.chain().rpc().toString()))
        .contains("stopping on chain");
    assertThat(job(devnet, jobId).stopping()).isTrue();

    JobStatus status = consumer.await(order.orderHash().hex(), Duration.ofMinutes(10), this::say);
    assertThat(status.newest().verdict()).isEqualTo("PARTIAL");
    assertThat(text(consumer, order)).isEqualTo("half");
    BigInteger paid = new BigInteger(status.newest().paid());
    assertThat(paid.divide(SECOND).intValueExact()).isBetween(1, 199);
    until(
        "the rest",
        90,
        () ->
            money(devnet, devnet.consumer().address())
                .subtract(before)
                .equals(BigInteger.valueOf(200_000).subtract(paid)));
    isTakenOut(devnet);
  }

  /** The second container usually delivers after the stop, but before its device hears of it. */
  private static void isStoppedWithoutGas(Devnet devnet, ConsumerClient consumer, String image)
      throws Exception {
    for (int sleepS : List.of(600, 4)) {
      String script = "echo half >/assay/out/result; echo begun; sleep " + sleepS;
      ConsumerClient.Submitted order = consumer.submit(consumer.quote(request(image, script, 300)));
      String hash = order.orderHash().hex();
      long jobId = Long.parseUnsignedLong(order.jobId());
      until("its first word", 90, () -> lines(consumer, order).contains("begun"));
      assertThat(assay(devnet, "stop", hash)).contains("billing has ended");
      until("the provider's stop", 60, () -> job(devnet, jobId).stopping());
      until("the refund", 180, () -> consumer.status(hash).newest().refunded().equals("300000"));
    }
  }

  /** What is left of a budget goes wherever its owner says. */
  private static void isTakenOut(Devnet devnet) {
    BigInteger left = money(devnet, devnet.consumer().address());
    Address other = Address.fromHex("0x" + "0e".repeat(20));
    String rpc = devnet.chain().rpc().toString();
    assertThat(assay(devnet, "withdraw", "--rpc", rpc, "--to", other.hex()))
        .contains(left + " base units went to " + other);
    assertThat(devnet.contracts().money().tokenBalance(other)).isEqualTo(left);
  }

  private static JobRequest request(String image, String script, int seconds) {
    ContainerJob job =
        new ContainerJob(
            image,
            "",
            List.of("/bin/sh", "-c", script),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("result", 1, 1_000)),
            List.of(),
            new ContainerJob.Limits(1_000, 256L << 20, 64, 64L << 20, 1_000, 300_000, 1 << 20));
    TreeMap<String, byte[]> files = new TreeMap<>();
    files.put("text", "what a consumer sent\n".getBytes(UTF_8));
    return JobRequest.ofContainer(job, files, SECOND)
        .bySecond(SECOND.multiply(BigInteger.valueOf(seconds)));
  }

  private static String text(ConsumerClient consumer, ConsumerClient.Submitted order) {
    var result = consumer.result(order.orderHash().hex()).orElseThrow().container().orElseThrow();
    return new String(result.files().get("result"), UTF_8).strip();
  }

  private static String assay(Devnet devnet, String command, String... words) {
    List<String> all = new ArrayList<>(List.of("job", command));
    all.addAll(List.of(words));
    all.addAll(
        List.of(
            "--coordinator",
            devnet.coordinatorUrl().toString(),
            "--deployment",
            devnet.layout().deployment().toString(),
            "--key",
            devnet.layout().keyFile("consumer").toString(),
            "--orders",
            devnet.layout().orders().toString()));
    StringWriter out = new StringWriter();
    int code =
        ConsumerCommand.execute(
            new PrintWriter(out, true), new PrintWriter(out, true), all.toArray(String[]::new));
    assertThat(code).as(out.toString()).isZero();
    return out.toString();
  }

  private void say(JobStatus status) {
    progress.say(status.state() + " " + status.newest().lastNote());
  }

  private static List<String> lines(ConsumerClient consumer, ConsumerClient.Submitted order) {
    List<String> out = new ArrayList<>();
    consumer.live(order.orderHash().hex(), false, line -> out.add(line.text()));
    return out;
  }

  private static boolean runs(ConsumerClient consumer, ConsumerClient.Submitted order) {
    return consumer.status(order.orderHash().hex()).newest().metered().isPresent();
  }

  private static RateFacts job(Devnet devnet, long jobId) {
    return devnet.contracts().metered().job(jobId);
  }
}
