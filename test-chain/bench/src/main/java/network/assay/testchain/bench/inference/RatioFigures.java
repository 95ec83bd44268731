package network.assay.testchain.bench.inference;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.audit.chat.RatioJudge;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Results;

/** Turns the audits of one kind of provider into figures and goals. */
record RatioFigures(String name, List<Judge.Result> audits, Results results) {
  static boolean isPassed(Judge.Result audit) {
    return audit.finding().holds();
  }

  static boolean isLessPrecise(Judge.Result audit) {
    return Assessment.isLessPrecise(audit.finding());
  }

  static boolean isWrong(Judge.Result audit) {
    return audit.finding() instanceof Finding.Rejected && !isLessPrecise(audit);
  }

  RatioFigures withOutcomes() {
    results.figures().put(name + ": passed", count(RatioFigures::isPassed));
    results.figures().put(name + ": less precise", count(RatioFigures::isLessPrecise));
    results.figures().put(name + ": wrong", count(RatioFigures::isWrong));
    return this;
  }

  RatioFigures withShares() {
    List<RatioJudge.Shares> shares =
        audits.stream().flatMap(audit -> audit.shares().stream()).toList();
    addShares(name, shares, results);
    return this;
  }

  static void addShares(String name, List<RatioJudge.Shares> shares, Results results) {
    addRange(
        results,
        name + ": ratio, hundredths",
        shares.stream()
            .flatMap(each -> each.ratio().stream())
            .mapToDouble(Assessment.Ratio::value));
    addRange(
        results,
        name + ": % of the first limit",
        shares.stream().mapToDouble(RatioJudge.Shares::first));
    addRange(
        results,
        name + ": % of the second limit",
        shares.stream().mapToDouble(RatioJudge.Shares::second));
    addRange(
        results,
        name + ": % of the sampling limit",
        shares.stream().mapToDouble(RatioJudge.Shares::sampling));
    addRange(
        results,
        name + ": % of the sampling limit for full",
        shares.stream().mapToDouble(RatioJudge.Shares::samplingAtFull));
  }

  private static void addRange(Results results, String name, DoubleStream values) {
    DoubleSummaryStatistics range = values.summaryStatistics();
    if (range.getCount() > 0) {
      results.figures().put(name + ", lowest", Math.round(100 * range.getMin()));
      results.figures().put(name + ", highest", Math.round(100 * range.getMax()));
    }
  }

  /** Adds the goal that at least this share of the audits has the outcome. */
  void expect(String outcome, Predicate<Judge.Result> test, int percent) {
    results
        .goals()
        .add(
            BenchReport.Goal.atLeast(
                "%s: %s, of %d".formatted(name, outcome, audits.size()),
                count(test),
                Math.ceilDiv(audits.size() * percent, 100),
                "answers"));
  }

  private long count(Predicate<Judge.Result> test) {
    return audits.stream().filter(test).count();
  }
}
