package network.assay.oracle.tools.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.score.HourMemory;
import network.assay.contracts.service.stats.HourReport;
import network.assay.contracts.service.stats.HourReports;

/** Recomputes posted reports, and collects where they differ. */
final class ReportAudit {
  private final ReportCalls reports;
  private final HourReports hours;
  private final long nowHour;
  private final List<Finding> findings = new ArrayList<>();
  private long equal;

  ReportAudit(ReportCalls reports, HourReports hours, long nowS) {
    this.reports = reports;
    this.hours = hours;
    this.nowHour = reports.schedule().hourAt(nowS);
  }

  /** Empty if the report's inputs are missing or not valid. */
  Optional<HourReport> recompute(NetworkReport posted) {
    String subject = "hour " + posted.hour();
    try {
      HourReport recomputed = hours.recompute(posted);
      if (recomputed.report().equals(posted)) {
        equal++;
      } else {
        compare(subject, posted, recomputed.report());
      }
      return Optional.of(recomputed);
    } catch (ProtocolException e) {
      // An hour also needs the inputs of the day before it.
      findings.add(Finding.of(e, subject, nowHour - posted.hour() + HourMemory.HOURS));
      return Optional.empty();
    }
  }

  private void compare(String subject, NetworkReport posted, NetworkReport recomputed) {
    int before = findings.size();
    compare(subject, "hour", posted.hour(), recomputed.hour());
    compare(subject, "scoresRoot", posted.scoresRoot(), recomputed.scoresRoot());
    Map<String, Long> postedFeeds = reports.named(posted.feedValues());
    Map<String, Long> ownFeeds = reports.named(recomputed.feedValues());
    var names = new TreeSet<>(postedFeeds.keySet());
    names.addAll(ownFeeds.keySet());
    for (String name : names) {
      compare(
          subject,
          "The feed " + name,
          Objects.toString(postedFeeds.get(name), "no value"),
          Objects.toString(ownFeeds.get(name), "no value"));
    }
    if (findings.size() == before) {
      compare(subject, "The report", posted, recomputed);
    }
  }

  private void compare(String subject, String field, Object posted, Object recomputed) {
    if (!posted.equals(recomputed)) {
      findings.add(Finding.different(subject, field, posted, recomputed));
    }
  }

  long equal() {
    return equal;
  }

  List<Finding> findings() {
    return List.copyOf(findings);
  }
}
