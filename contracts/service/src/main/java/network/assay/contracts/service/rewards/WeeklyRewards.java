package network.assay.contracts.service.rewards;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.PostedReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.contracts.protocol.rewards.Earnings;
import network.assay.contracts.protocol.rewards.RewardLedger;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.rewards.WeekQuality;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.service.stats.FinalFee;
import network.assay.contracts.service.stats.JobLedger;

/** The one computation of reward roots: oracles sign its result, and audits repeat it. */
public final class WeeklyRewards {
  /** How long oracles keep the scores. */
  private static final long RETENTION_S = 35 * 86_400;

  /** Oracles report no hour that is older than a day. */
  private static final int REPORT_DELAY_HOURS = 26;

  private static final int CACHED_WEEKS = 8;

  private final ReportCalls reports;
  private final RewardCalls rewards;
  private final JobLedger jobs;
  private final Function<Bytes32, HourScores> scores;
  private final long weekS;
  private final Supplier<Optional<PostedReport>> latestReport;
  private final LruCache<Long, WeekQuality> qualities = new LruCache<>(CACHED_WEEKS);

  /** A root to sign, and the ledger to publish with it. */
  public record Draft(RewardRoot root, RewardLedger ledger) {}

  private record Seller(Address provider, Address device) {}

  /**
   * @param contracts of a deployment with NetworkReports
   * @param scores gives the scores under a report's root, or throws if they are not available
   */
  public WeeklyRewards(
      AssayContracts contracts, JobLedger jobs, Function<Bytes32, HourScores> scores) {
    this.reports = ReportCalls.of(contracts).orElseThrow();
    this.rewards = RewardCalls.of(contracts).orElseThrow();
    this.jobs = jobs;
    this.scores = scores;
    this.weekS = rewards.weekS();
    this.latestReport = reports.watchLatest();
  }

  public RewardCalls calls() {
    return rewards;
  }

  /** The last week to which no report can be added. Empty before the network's first report. */
  public Optional<Long> lastClosedWeek(long nowS) {
    Schedule schedule = reports.schedule();
    long abandoned = schedule.hourAt(nowS) - REPORT_DELAY_HOURS;
    return latestReport
        .get()
        .map(latest -> schedule.hourEndS(Math.max(latest.hour(), abandoned)) / weekS - 1);
  }

  /**
   * The root that covers a closed week. Empty if it would change nothing.
   *
   * @param previousWeek the week of the distributor's latest root that was not vetoed
   */
  public Optional<Draft> draft(Distributor distributor, long previousWeek, long week) {
    RewardLedger previous = ledger(distributor, previousWeek);
    Earnings earnings = earnings(distributor, previous, previousWeek, week);
    if (!earnings.hasUnfunded()) {
      return Optional.empty();
    }
    long epoch = Math.min(week, distributor.lastEpoch() + Distributor.EPOCHS_MAX);
    RewardLedger next = settle(distributor, previous, earnings, epoch, week);
    // A distributor that lags behind needs roots to reach the fees of later epochs.
    boolean needed = !next.accounts().equals(previous.accounts()) || epoch < week;
    return needed
        ? Optional.of(
            new Draft(RewardRoot.of(distributor.address(), week, previousWeek, next), next))
        : Optional.empty();
  }

  /** The root that should have been published in place of this one. */
  public RewardRoot recompute(Distributor distributor, RewardRoot published) {
    long week = published.week();
    RewardLedger previous = ledger(distributor, published.previousWeek());
    Earnings earnings = earnings(distributor, previous, published.previousWeek(), week);
    // The chain does not show at which epoch the distributor stood before its first root.
    long epoch =
        published.previousWeek() == 0
            ? Math.min(week, rewards.ledger(published).epoch())
            : Math.min(week, previous.epoch() + Distributor.EPOCHS_MAX);
    RewardLedger ledger = settle(distributor, previous, earnings, epoch, week);
    return RewardRoot.of(distributor.address(), week, published.previousWeek(), ledger);
  }

  private RewardLedger ledger(Distributor distributor, long week) {
    return distributor
        .published(week)
        .map(published -> rewards.ledger(published.root()))
        .orElse(RewardLedger.EMPTY);
  }

  /** Funds count as of the week's end, so that a later payment cannot split the committee. */
  private RewardLedger settle(
      Distributor distributor, RewardLedger previous, Earnings earnings, long epoch, long week) {
    long firstEpoch = Math.max(previous.epoch(), epoch - Distributor.EPOCHS_MAX) + 1;
    BigInteger routed = previous.routed().add(distributor.fees(firstEpoch, epoch));
    long lastBlock = jobs.lastBlockBefore((week + 1) * weekS);
    return earnings.settle(epoch, routed, distributor.fundedAt(lastBlock, jobs.archive().reader()));
  }

  /** A root is signed during the week after its last, and covers no week whose scores are gone. */
  private Earnings earnings(
      Distributor distributor, RewardLedger previous, long previousWeek, long week) {
    long weeksMax = Math.clamp(RETENTION_S / weekS - 1, 1, Distributor.EPOCHS_MAX);
    long first = Math.max(previousWeek, week - weeksMax) + 1;
    Earnings earnings = new Earnings(previous, distributor.emissionBps());
    switch (distributor.source()) {
      case FEES -> addFees(earnings, first, week);
      case SPONSORS -> addSponsored(earnings, first, week);
    }
    return earnings;
  }

  private void addFees(Earnings earnings, long firstWeek, long lastWeek) {
    Map<Long, List<FinalFee>> byWeek =
        LongStream.rangeClosed(firstWeek, lastWeek)
            .boxed()
            .flatMap(week -> jobs.finalFees(week * weekS, (week + 1) * weekS).stream())
            .collect(Collectors.groupingBy(fee -> fee.finalS() / weekS));
    byWeek.forEach((week, fees) -> {
      Map<Seller, BigInteger> sums = new HashMap<>();
      fees.forEach(
          fee -> sums.merge(new Seller(fee.provider(), fee.device()), fee.fee(), BigInteger::add));
      WeekQuality quality = quality(week);
      sums.forEach(
          (seller, sum) -> earnings.addFees(seller.provider(), seller.device(), sum, quality));
    });
  }

  private void addSponsored(Earnings earnings, long firstWeek, long lastWeek) {
    List<Sponsorship> sponsorships = rewards.sponsorships();
    for (long week = firstWeek; week <= lastWeek; week++) {
      for (Sponsorship sponsorship : sponsorships) {
        if (earnings.isOpen(sponsorship, week)) {
          earnings.addSponsored(sponsorship, week, quality(week));
        }
      }
    }
  }

  private WeekQuality quality(long week) {
    return qualities.get(week, () -> readQuality(week));
  }

  /** An hour belongs to the week in which it begins. */
  private WeekQuality readQuality(long week) {
    long hourS = reports.schedule().hourS();
    List<PostedReport> hours =
        reports.reports(Math.ceilDiv(week * weekS, hourS), Math.ceilDiv((week + 1) * weekS, hourS));
    WeekQuality quality = new WeekQuality(hours.size());
    for (PostedReport hour : hours) {
      Bytes32 root = hour.report().scoresRoot();
      if (!root.isZero()) {
        quality.add(scores.apply(root));
      }
    }
    return quality;
  }
}
