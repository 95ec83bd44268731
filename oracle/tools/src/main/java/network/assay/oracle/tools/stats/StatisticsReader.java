package network.assay.oracle.tools.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.agreement.InputSource;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;
import network.assay.contracts.service.rewards.WeeklyRewards;
import network.assay.contracts.service.stats.HourReport;
import network.assay.contracts.service.stats.HourReports;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.contracts.service.stats.PublishedScores;
import network.assay.contracts.service.telemetry.ChainChallengeFacts;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.telemetry.TelemetryProofJudge;

/** Builds the statistics of one period from the chain and the oracles. */
final class StatisticsReader {
  private final AssayContracts contracts;
  private final InputSource oracles;
  private final Period period;
  private final Progress progress;
  private final JobLedger ledger;

  StatisticsReader(
      AssayContracts contracts, InputSource oracles, Period period, Progress progress) {
    this.contracts = contracts;
    this.oracles = oracles;
    this.period = period;
    this.progress = progress;
    this.ledger = new JobLedger(contracts);
  }

  /** Takes the reports as posted, with the scores that match their roots. */
  Statistics read() {
    TelemetryFigures telemetry =
        ReportCalls.of(contracts)
            .map(reports -> TelemetryFigures.read(reports, period, this::published, progress))
            .orElse(TelemetryFigures.NONE);
    return new Statistics(period, jobs(), telemetry, null, List.of());
  }

  private Optional<HourReport> published(NetworkReport report) {
    return PublishedScores.fetch(oracles, report.scoresRoot())
        .map(scores -> new HourReport(report, scores));
  }

  private JobFigures jobs() {
    return JobFigures.read(contracts, ledger, period, progress);
  }

  /** Rebuilds every report from its signed readings, and every reward root. */
  Statistics recompute(Optional<HardwareRules> hardware) {
    ReportCalls reports = ReportCalls.of(contracts).orElse(null);
    if (reports == null) {
      var nothing = new Statistics.Recomputed(0, 0, 0, 0);
      return new Statistics(period, jobs(), TelemetryFigures.NONE, nothing, List.of());
    }
    var hours = new HourReports(contracts, ledger, oracles, judge(reports, hardware));
    long nowS = contracts.rpc().heads().poll().timestampS();
    var audit = new ReportAudit(reports, hours, nowS);
    TelemetryFigures telemetry =
        TelemetryFigures.read(
            reports,
            period,
            posted -> audit.recompute(posted).or(() -> published(posted)),
            progress);
    List<Finding> findings = new ArrayList<>(audit.findings());
    var weekly = new WeeklyRewards(contracts, ledger, this::scores);
    List<Optional<Finding>> roots = new RootAudit(weekly, reports.schedule(), nowS).check(period);
    roots.forEach(root -> root.ifPresent(findings::add));
    long rootsEqual = roots.stream().filter(Optional::isEmpty).count();
    var recomputed =
        new Statistics.Recomputed(
            telemetry.totals().reports(), audit.equal(), roots.size(), rootsEqual);
    return new Statistics(period, jobs(), telemetry, recomputed, findings);
  }

  /** Rewards use the scores under the posted roots, which the reports' own check covers. */
  private HourScores scores(Bytes32 root) {
    return PublishedScores.fetch(oracles, root)
        .orElseThrow(() ->
            new ProtocolException(
                "INPUT_UNAVAILABLE", "the scores " + root, "them from no oracle"));
  }

  private ProofJudge judge(ReportCalls reports, Optional<HardwareRules> hardware) {
    return new TelemetryProofJudge(
        reports.schedule(),
        contracts.deployment().committeeDomain(),
        new ChainChallengeFacts(contracts),
        hardware);
  }
}
