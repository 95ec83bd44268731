package network.assay.oracle.tools.storage;

import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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
   * @param passes whether it passed in the newest report
   */
  record Holder(Address device, int hoursPassed, boolean passes) {}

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
    SortedMap<Address, Integer> passed = new TreeMap<>();
    hours.forEach(
        hour -> passing(file, hour).forEach(device -> passed.merge(device, 1, Integer::sum)));
    Set<Address> newest = hours.isEmpty() ? Set.of() : passing(file, hours.getLast());
    List<Holder> holders =
        passed.entrySet().stream()
            .map(each -> new Holder(each.getKey(), each.getValue(), newest.contains(each.getKey())))
            .toList();
    return new Entry(
        file.id(),
        file.content().root(),
        file.content().bytes(),
        file.sponsorship().budget(),
        file.untilS(),
        file.isKeptAt(nowS),
        holders);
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
            "  %s  passed %d of %d reported hours, %s"
                .formatted(
                    holder.device(),
                    holder.hoursPassed(),
                    listing.reports(),
                    holder.passes() ? "including the newest" : "but FAILED the newest"));
      }
      if (file.running() && file.holders().isEmpty()) {
        lines.add("  No device passed. A new holder appears after its first whole hour.");
      }
    }
    return String.join(System.lineSeparator(), lines);
  }
}
