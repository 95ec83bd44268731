package network.assay.testchain.devnet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.score.Deduction;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.stats.PublishedScores;
import network.assay.contracts.service.telemetry.TelemetryClient;

/**
 * The demo's telemetry: an honest weather station and one with forged readings, the oracles' report
 * on chain, a feed value and a claimed reward. It runs beside the jobs and is told after them.
 */
final class TelemetryDemo implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration POLL = Duration.ofSeconds(2);
  private static final String FEED = "weather/temperature";

  private final Devnet devnet;
  private final ReportCalls reports;
  private final WeatherStation honest;
  private final WeatherStation forged;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CompletableFuture<Outcome> outcome;

  private record Hour(PostedReport posted, DeviceScore honest, DeviceScore forged) {}

  private record Outcome(
      Hour hour, BigDecimal feedValue, String honestReward, String forgedReward) {}

  private TelemetryDemo(Devnet devnet) {
    this.devnet = devnet;
    reports = ReportCalls.of(devnet.contracts()).orElseThrow();
    honest =
        new WeatherStation(devnet, "honest", i -> 12 + 5 * Math.sin(i / 46.0) + 0.1 * Math.sin(i));
    forged = new WeatherStation(devnet, "forged", i -> 70 + i % 7);
    outcome = CompletableFuture.supplyAsync(this::run, threads);
  }

  static TelemetryDemo start(Devnet devnet) {
    return new TelemetryDemo(devnet);
  }

  private Outcome run() {
    devnet.fundWallets(List.of(honest.owner(), forged.owner()));
    List<Address> devices = Parallel.all(List.of(honest::register, forged::register));
    threads.execute(honest::send);
    threads.execute(forged::send);
    String owners = honest.owner() + "," + forged.owner();
    var _ = honest.asOwner("rewards", "sponsor", "weather", "10", "--provider", owners);
    Hour hour = await("a report with both stations", () -> latestHour(devices));
    String reward =
        await("a reward", () -> Optional.of(claim(honest)).filter(amount -> !amount.equals("0")));
    return new Outcome(hour, feedValue(hour.posted()), reward, claim(forged));
  }

  /** The newest report, if the honest station was active and both sent readings in its hour. */
  private Optional<Hour> latestHour(List<Address> devices) {
    try (TelemetryClient oracles =
        TelemetryClient.of(
            NetworkDescription.parse(
                Files.readAllBytes(devnet.layout().description()), "the demo"))) {
      Optional<PostedReport> posted = reports.latest();
      return posted
          .flatMap(it -> PublishedScores.fetch(oracles, it.report().scoresRoot()))
          .map(scores -> devices.stream().flatMap(each -> scores.device(each).stream()).toList())
          .filter(both -> both.size() == 2 && both.getFirst().eligible())
          .map(both -> new Hour(posted.orElseThrow(), both.getFirst(), both.getLast()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BigDecimal feedValue(PostedReport posted) {
    long value =
        Objects.requireNonNull(reports.named(posted.report().feedValues()).get(FEED), FEED);
    return reports.feeds().stream()
        .filter(feed -> feed.name().equals(FEED))
        .map(feed -> BigDecimal.valueOf(value, feed.decimals()))
        .findFirst()
        .orElseThrow();
  }

  private static String claim(WeatherStation station) {
    return station.asOwner("rewards", "claim").path("claimed").asString();
  }

  private static <T> T await(String what, Supplier<Optional<T>> poll) {
    for (long end = System.nanoTime() + TIMEOUT.toNanos();
        System.nanoTime() < end;
        Waiting.pause(POLL)) {
      Optional<T> found = poll.get();
      if (found.isPresent()) {
        return found.get();
      }
    }
    throw new DevnetException("Gave up waiting for " + what + ".");
  }

  /** Waits for the reward and tells the story. Returns no rows after a failure. */
  List<DemoReport.DeviceRow> tell(Progress progress, List<String> failures) {
    progress.say(
        "Meanwhile, two sponsored weather stations send signed readings. An hour lasts %d s here."
            .formatted(reports.schedule().hourS()));
    Outcome end;
    try {
      end = outcome.join();
    } catch (CompletionException e) {
      failures.add("telemetry: " + e.getMessage());
      return List.of();
    }
    Hour hour = end.hour();
    progress.say("The oracles agreed on an hour of readings and posted one report on chain.");
    hour.forged().deductions().stream()
        .limit(1)
        .forEach(first -> progress.say("One station forged its readings: " + first.describe()));
    progress.say(
        "Contracts can read the feed %s: %s °C, from the honest station alone."
            .formatted(FEED, end.feedValue()));
    progress.say(
        "The honest station's owner claimed a reward of "
            + DemoReport.dollars(end.honestReward())
            + ".");
    if (hour.forged().eligible() || !end.forgedReward().equals("0")) {
      failures.add("The station with forged readings was counted or rewarded.");
    }
    return List.of(
        row(honest, hour, hour.honest(), end.honestReward()),
        row(forged, hour, hour.forged(), end.forgedReward()));
  }

  private static DemoReport.DeviceRow row(
      WeatherStation station, Hour hour, DeviceScore score, String reward) {
    return new DemoReport.DeviceRow(
        station.name(),
        score.device().hex(),
        hour.posted().hour(),
        score.quality(),
        score.deductions().stream().map(Deduction::describe).toList(),
        reward);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
