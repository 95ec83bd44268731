package network.assay.testchain.devnet;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.replay.ModelRegistry;

/**
 * An end-to-end demo of a whole network. A consumer chats with a real model ({@link ChatDemo}) and
 * buys three embedding jobs. One provider is honest, one never responds, and one runs less precise
 * models than it declares and tries to avoid the penalty when it is sampled. Two weather stations
 * send readings ({@link TelemetryDemo}).
 */
public final class Demo {
  private static final String PLAIN = "cpu-x86-64";
  private static final String PREMIUM = "cpu-x86-64-premium";
  private static final BigInteger HONEST_PRICE = BigInteger.valueOf(800_000);
  private static final BigInteger SILENT_PRICE = BigInteger.valueOf(900_000);
  private static final BigInteger CHEAT_PRICE = BigInteger.valueOf(1_000_000);
  private static final BigInteger PRICE_MAX = BigInteger.valueOf(1_500_000);
  private static final Duration JOB_LIMIT = Duration.ofMinutes(10);

  private final Devnet devnet;
  private final Progress progress;
  private final List<String> failures = new ArrayList<>();
  private final Map<Bytes32, String> stories = new LinkedHashMap<>();

  private Demo(Devnet devnet, Progress progress) {
    this.devnet = devnet;
    this.progress = progress;
  }

  /** Runs the demo in this process, and stores receipts, results and the log in the folder. */
  public static DemoReport run(TestChain.Kind kind, Path folder, Progress progress) {
    return run(kind, folder, progress, (_, _) -> {});
  }

  /** Runs the demo, and passes the network and the report to a callback before stopping. */
  public static DemoReport run(
      TestChain.Kind kind,
      Path folder,
      Progress progress,
      BiConsumer<Devnet, DemoReport> afterwards) {
    List<ProviderSetup> providers =
        List.of(
            ProviderSetup.honest("honest", PLAIN, HONEST_PRICE, 1).selling(TokenSales.honest()),
            new ProviderSetup("silent", PLAIN, SILENT_PRICE, 1, Dishonesty.neverAnswers()),
            new ProviderSetup(
                    "cheat",
                    PREMIUM,
                    CHEAT_PRICE,
                    1,
                    EscapingCheat.of(new DevnetLayout(folder).agentConfig("cheat")))
                .selling(TokenSales.dearer(InferenceCheats::fourBitWeights)));
    CompletableFuture<Optional<LocalModel>> model = HubModels.ifAvailable(HubModels.CHAT, progress);
    try (Devnet devnet =
        Devnet.start(
            kind, folder, providers, progress, ShortCalendar.SECONDS, OptionalLong.of(15))) {
      DemoReport report = new Demo(devnet, progress).run(model);
      afterwards.accept(devnet, report);
      return report;
    }
  }

  private DemoReport run(CompletableFuture<Optional<LocalModel>> model) {
    try (ConsumerClient consumer = devnet.consumerClient();
        TelemetryDemo stations = TelemetryDemo.start(devnet)) {
      // Order with these same quotes, because an unused quote reserves a provider for a minute.
      ConsumerClient.Quote premium = awaitQuote(consumer, PREMIUM);
      ConsumerClient.Quote plain = awaitQuote(consumer, PLAIN);
      progress.detail("The providers' offers are listed.");
      Map<String, BigInteger> before = Wealth.ofAll(devnet);
      // The cheapest provider is still busy with the first job, so the second job goes to the
      // provider that never responds.
      Bytes32 first = submit(consumer, plain, "the honest provider");
      Bytes32 second =
          submit(
              consumer,
              consumer.quote(request(PLAIN)),
              "the silent provider (moved to a free one)");
      Bytes32 third = submit(consumer, premium, "the cheat");
      List<Bytes32> orders = List.of(first, second, third);
      progress.say("The consumer ordered three embedding jobs, each with one wallet signature.");
      List<DemoReport.ChatRow> chats =
          model
              .join()
              .map(chat -> new ChatDemo(devnet, chat.manifest(), progress, failures).run())
              .orElse(List.of());
      follow(consumer, first);
      follow(consumer, second);
      checkResult(consumer, first);
      followEscape(JobIds.of(third, 1));
      until(
          "the cheat's receipt",
          300,
          () -> consumer.receipt(JobIds.text(JobIds.of(third, 1))).isPresent());
      awaitMoney();
      return report(consumer, before, orders, chats, stations.tell(progress, failures));
    }
  }

  private ConsumerClient.Quote awaitQuote(ConsumerClient consumer, String deviceClass) {
    List<ConsumerClient.Quote> got = new ArrayList<>();
    until(
        "an offer of " + deviceClass,
        300,
        () -> {
          try {
            return got.add(consumer.quote(request(deviceClass)));
          } catch (network.assay.coordinator.client.ConsumerException notYet) {
            return false;
          }
        });
    return got.getFirst();
  }

  private static JobRequest request(String deviceClass) {
    return JobRequest.embeddings(text(), ModelRegistry.MINI_LM_FP32.modelHash(), PRICE_MAX)
        .onClass(Keccak.hashUtf8(deviceClass));
  }

  /**
   * Returns the demo's input: the US Declaration of Independence, which is in the public domain.
   */
  static byte[] text() {
    try (InputStream in =
        Objects.requireNonNull(Demo.class.getResourceAsStream("declaration.txt"))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new DevnetException("the demo's text cannot be read", e);
    }
  }

  private Bytes32 submit(ConsumerClient consumer, ConsumerClient.Quote quote, String who) {
    ConsumerClient.Submitted submitted = consumer.submit(quote);
    stories.put(submitted.orderHash(), who);
    progress.detail(
        "order "
            + shortened(submitted.orderHash())
            + ": paid with one signature; meant for "
            + who);
    until(
        "the order on chain",
        300,
        () ->
            devnet.contracts().market().job(JobIds.of(submitted.orderHash(), 1)).state()
                != JobState.NONE);
    return submitted.orderHash();
  }

  private static String shortened(Bytes32 hash) {
    return hash.hex().substring(0, 10);
  }

  private void follow(ConsumerClient consumer, Bytes32 order) {
    try {
      JobStatus end =
          consumer.await(order.hex(), JOB_LIMIT, status -> progress.detail(line(order, status)));
      progress.say(
          "The job for "
              + stories.get(order)
              + " ended with the verdict "
              + end.newest().verdict()
              + ".");
    } catch (network.assay.coordinator.client.ConsumerException e) {
      failures.add("order " + shortened(order) + ": " + e.getMessage());
    }
  }

  /** Prints each step of the cheating provider's job once the chain shows it. */
  private void followEscape(long jobId) {
    progress.say("For the third job, the cheat ran a cheaper model and committed to its result.");
    narrate(
        "the cheat's call of fail",
        jobId,
        job -> job.failed,
        "Oracles asked to see a sample. The cheat withheld it and reported a hardware failure.",
        "That refunds the consumer at once, but the cheat's stake stays locked.");
    narrate(
        "the verdict on the cheat",
        jobId,
        job -> job.verdict == VerdictCode.FRAUD.code(),
        "The cheat never showed the sample, so the oracles ruled FRAUD on the refunded job.");
    narrate(
        "the slash",
        jobId,
        job -> job.slashed,
        "The escape failed: the cheat's stake was slashed by three times the price.");
  }

  private void narrate(
      String what, long jobId, Predicate<ChainStory.JobLine> happened, String... lines) {
    if (until(
        what,
        300,
        () -> story().jobs().stream().anyMatch(job -> job.jobId == jobId && happened.test(job)))) {
      List.of(lines).forEach(progress::say);
    }
  }

  private ChainStory story() {
    return ChainStory.read(devnet.rpc(), devnet.contracts());
  }

  private static String line(Bytes32 order, JobStatus status) {
    JobStatus.Attempt newest = status.newest();
    return "order %s, attempt %d: %s %s  %s"
        .formatted(
            shortened(order), newest.attempt(), status.state(), newest.verdict(), newest.lastNote())
        .stripTrailing();
  }

  private void checkResult(ConsumerClient consumer, Bytes32 order) {
    Optional<DecryptedResult> result = consumer.result(order.hex());
    if (result.isEmpty()) {
      failures.add("the honest job has no result");
    } else {
      progress.say(
          "The consumer decrypted "
              + result.get().embeddings().size()
              + " embeddings, which match the receipt.");
    }
  }

  /** Waits until the coordinator and the agents have claimed the refunds and the pay. */
  private void awaitMoney() {
    Address consumer = devnet.consumer().address();
    until(
        "the claims",
        300,
        () ->
            devnet.contracts().settlement().pending(consumer).isZero()
                && devnet.contracts().settlement().claimable(consumer).isZero()
                && devnet
                    .contracts()
                    .settlement()
                    .claimable(devnet.providerAddress("honest"))
                    .isZero());
  }

  private boolean until(String what, int limitS, BooleanSupplier condition) {
    boolean came = Waiting.within(Duration.ofSeconds(limitS), condition);
    if (!came) {
      failures.add(what + " did not come within " + limitS + " s");
    }
    return came;
  }

  private DemoReport report(
      ConsumerClient consumer,
      Map<String, BigInteger> before,
      List<Bytes32> orders,
      List<DemoReport.ChatRow> chats,
      List<DemoReport.DeviceRow> devices) {
    ChainStory story = story();
    List<String> receipts = receipts(consumer, story);
    new DemoChecks(devnet, story, failures).check(orders, HONEST_PRICE, CHEAT_PRICE);
    return new DemoReport(
        devnet.chain().version(),
        Math.round(progress.seconds() * 10) / 10.0,
        rows(story),
        story.slashes().stream().map(this::slash).toList(),
        payments(before),
        devnet.oracleCount(),
        story.gas(),
        receipts,
        devnet.layout().deployment().toString(),
        List.copyOf(failures),
        chats,
        devices);
  }

  private List<DemoReport.JobRow> rows(ChainStory story) {
    List<DemoReport.JobRow> rows = new ArrayList<>();
    for (ChainStory.JobLine job : story.jobs()) {
      rows.add(
          new DemoReport.JobRow(
              JobIds.text(job.jobId),
              job.attempt,
              devnet.contracts().market().job(job.jobId).state().name(),
              job.verdict == 0 ? "NONE" : VerdictCode.of(job.verdict).name(),
              job.paid.toString(),
              job.refunded.toString(),
              job.provider.hex(),
              name(job.provider),
              "meant for "
                  + stories.getOrDefault(job.orderHash, "?")
                  + (job.failed ? ", who called fail to escape" : "")));
    }
    return rows;
  }

  private String name(Address provider) {
    return devnet.providers().stream()
        .map(ProviderSetup::name)
        .filter(n -> devnet.providerAddress(n).equals(provider))
        .findFirst()
        .orElse("nobody");
  }

  private DemoReport.SlashRow slash(AssayEvent.JobSlashed e) {
    return new DemoReport.SlashRow(
        JobIds.text(e.jobId()),
        e.provider().hex(),
        e.taken().toString(),
        e.compensation().toString(),
        e.burned().toString(),
        e.insurance().toString());
  }

  private List<DemoReport.PaymentRow> payments(Map<String, BigInteger> before) {
    Map<String, BigInteger> after = Wealth.ofAll(devnet);
    List<DemoReport.PaymentRow> rows = new ArrayList<>();
    after.forEach((who, now) -> {
      BigInteger amount = before.getOrDefault(who, BigInteger.ZERO);
      rows.add(
          new DemoReport.PaymentRow(
              who, amount.toString(), now.toString(), now.subtract(amount).toString()));
    });
    return rows;
  }

  private List<String> receipts(ConsumerClient consumer, ChainStory story) {
    List<String> paths = new ArrayList<>();
    Path folder = DevnetFiles.made(devnet.layout().receipts());
    for (ChainStory.JobLine job : story.jobs()) {
      if (job.verdict == 0) {
        continue;
      }
      Optional<Receipt> receipt = consumer.receipt(JobIds.text(job.jobId));
      Path file = folder.resolve("receipt-" + JobIds.text(job.jobId) + ".json");
      try {
        if (receipt.isPresent()) {
          Files.write(file, receipt.get().toJson());
          paths.add(file.toString());
        } else {
          failures.add("job " + JobIds.text(job.jobId) + " was reported and has no receipt");
        }
      } catch (IOException e) {
        failures.add("the receipt " + file + " cannot be written: " + e.getMessage());
      }
    }
    return paths;
  }
}
