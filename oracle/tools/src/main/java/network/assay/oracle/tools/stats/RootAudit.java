package network.assay.oracle.tools.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.rewards.WeeklyRewards;

/** Recomputes the reward roots that were not vetoed. Each builds on the published one before it. */
record RootAudit(WeeklyRewards weekly, Schedule schedule, long nowS) {
  /** No root needs the scores of more weeks than this. */
  private static final int WEEKS_MAX = 4;

  /** One entry for each root whose week ended in the period: empty if it is equal. */
  List<Optional<Finding>> check(Period period) {
    long weekS = weekly.calls().weekS();
    List<Optional<Finding>> results = new ArrayList<>();
    for (Distributor distributor : weekly.calls().distributors()) {
      long week = distributor.weeks().standing();
      while (week != 0 && (week + 1) * weekS > period.fromS()) {
        RewardRoot published = distributor.published(week).orElseThrow().root();
        if ((week + 1) * weekS <= period.toS()) {
          results.add(check(distributor, published));
        }
        week = published.previousWeek();
      }
    }
    return results;
  }

  private Optional<Finding> check(Distributor distributor, RewardRoot published) {
    String source = distributor.source().name().toLowerCase(Locale.ROOT);
    String subject = "rewards from " + source + ", week " + published.week();
    try {
      return Optional.of(weekly.recompute(distributor, published))
          .filter(own -> !own.equals(published))
          .map(own -> Finding.different(subject, "The root", text(published), text(own)));
    } catch (ProtocolException e) {
      long firstWeek = Math.max(published.previousWeek(), published.week() - WEEKS_MAX) + 1;
      long ageS = nowS - firstWeek * weekly.calls().weekS();
      return Optional.of(Finding.of(e, subject, ageS / schedule.hourS()));
    }
  }

  private static String text(RewardRoot root) {
    return "%s (total %s, pages %s)".formatted(root.root(), root.total(), root.pages());
  }
}
