package network.assay.coordinator.app.web;

import network.assay.coordinator.app.figures.Figures;
import network.assay.coordinator.app.figures.NodeLine;
import network.assay.coordinator.app.figures.Sums;

/** A row of the list of devices. A template takes too long to format hundreds of them itself. */
public record DeviceRow(
    String device,
    String brief,
    String hardware,
    String standing,
    String jobs,
    String success,
    String utilisation,
    String timeSold,
    String paid,
    String activeHours,
    String quality) {
  private static final String NONE = "–";

  static DeviceRow of(NodeLine node, long throughS) {
    Sums jobs = node.sums();
    Figures.Time time = node.time();
    boolean hasSold = jobs.jobs() + node.inference().windows() > 0;
    return new DeviceRow(
        node.device().toString(),
        PageFormats.brief(node.device()),
        FiguresPages.model(node),
        FiguresPages.standing(node, throughS),
        jobs.jobs() == 0 ? "no settled job yet" : Long.toString(jobs.jobs()),
        PageFormats.share(jobs.paidJobs(), jobs.accepted()),
        time.seenS() == 0 ? "unknown" : PageFormats.share(time.soldS(), time.seenS()),
        hasSold ? PageFormats.time(jobs.soldS() + node.inference().busyS()) : NONE,
        hasSold ? PageFormats.money(jobs.paid().add(node.inference().paid())) : NONE,
        node.telemetry().map(totals -> Long.toString(totals.activeHours())).orElse(NONE),
        node.telemetry().map(totals -> PageFormats.share(totals.quality(), 1_000)).orElse(NONE));
  }
}
