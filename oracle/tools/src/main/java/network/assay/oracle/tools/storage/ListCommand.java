package network.assay.oracle.tools.storage;

import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.stats.PublishedScores;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.WalletOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay storage ls}. */
@Command(
    name = "ls",
    description =
        "List a sponsor's files, and the devices that passed their tests in the reports of the last 24 hours.")
final class ListCommand implements Runnable {
  private static final int HOURS = 24;

  @Parameters(
      paramLabel = "SPONSOR",
      arity = "0..1",
      description = "An address. Default: your wallet's.")
  private @Nullable String sponsor;

  @Mixin private WalletOptions wallet = new WalletOptions();

  record Listing(int reports, List<Entry> files) {}

  record Entry(
      long id,
      Bytes32 root,
      long bytes,
      BigInteger budget,
      long untilS,
      boolean running,
      List<Holder> holders) {}

  /**
   * @param hoursReported since the first one in which it passed, because it lacked the file before
   * @param passes whether it passed in the newest report
   */
  record Holder(Address device, int hoursPassed, int hoursReported, boolean passes) {}

  @Override
  public void run() {
    Address account = wallet.account(sponsor);
    try (TelemetryClient oracles = TelemetryClient.of(wallet.requireDescription())) {
      Listing listing = wallet.read(chain -> list(chain, oracles, account));
      wallet.print(
          new WalletOptions.Result(
              listing, listing.files().isEmpty() ? account + " sponsors no file." : text(listing)));
    }
  }

  private static Listing list(Chain chain, TelemetryClient oracles, Address account) {
    List<SponsoredFile> files = StorageCommand.filesOf(chain, account);
    ReportCalls reports = ReportCalls.of(chain.contracts()).orElseThrow();
    long nowS = chain.nowS();
    long hour = reports.schedule().hourAt(nowS);
    List<List<Measurement>> hours =
        reports.reports(hour - HOURS, hour).stream()
            .map(posted -> holdersIn(posted, oracles))
            .toList();
    return new Listing(hours.size(), files.stream().map(file -> entry(file, nowS, hours)).toList());
  }

  private static List<Measurement> holdersIn(PostedReport posted, TelemetryClient oracles) {
    HourScores scores =
        PublishedScores.fetch(oracles, posted.report().scoresRoot())
            .orElseThrow(() ->
                new ProtocolException(
                    "INPUT_UNAVAILABLE",
                    "the scores of hour " + posted.hour(),
                    "them from no oracle"));
    return scores.measured().stream()
        .map(MeasuredScore::median)
        .filter(median -> !median.files().isEmpty())
        .filter(median -> scores.device(median.device()).filter(DeviceScore::eligible).isPresent())
        .toList();
  }

  private static Entry entry(SponsoredFile file, long nowS, List<List<Measurement>> hours) {
    List<Holder> holders = holders(hours.stream().map(hour -> passing(file, hour)).toList());
    return new Entry(
        file.id(),
        file.content().root(),
        file.content().bytes(),
        file.sponsorship().budget(),
        file.untilS(),
        file.isKeptAt(nowS),
        holders);
  }

  /** From the devices that passed in each reported hour, oldest first. */
  static List<Holder> holders(List<Set<Address>> hours) {
    return hours.stream()
        .flatMap(Set::stream)
        .distinct()
        .sorted()
        .map(device -> holder(device, hours))
        .toList();
  }

  private static Holder holder(Address device, List<Set<Address>> hours) {
    List<Boolean> results =
        hours.stream().map(hour -> hour.contains(device)).dropWhile(passed -> !passed).toList();
    return new Holder(
        device, Collections.frequency(results, true), results.size(), results.getLast());
  }

  private static Set<Address> passing(SponsoredFile file, List<Measurement> hour) {
    return hour.stream()
        .filter(median -> median.files().contains(file.id()))
        .map(Measurement::device)
        .collect(Collectors.toSet());
  }

  private static String text(Listing listing) {
    List<String> lines = new ArrayList<>();
    for (Entry file : listing.files()) {
      lines.add(
          "File %d: %,d bytes, %s, %s %s"
              .formatted(
                  file.id(),
                  file.bytes(),
                  Amounts.dollars(file.budget()),
                  file.running() ? "kept until" : "ended at",
                  Instant.ofEpochSecond(file.untilS())));
      for (Holder holder : file.holders()) {
        lines.add(
            "  %s  passed %d of %d reported hours since its first pass in the last day, %s"
                .formatted(
                    holder.device(),
                    holder.hoursPassed(),
                    holder.hoursReported(),
                    holder.passes() ? "including the newest" : "but FAILED the newest"));
      }
      if (file.running() && file.holders().isEmpty()) {
        lines.add("  No device passed. A new holder appears after its first whole hour.");
      }
    }
    return String.join(System.lineSeparator(), lines);
  }
}
