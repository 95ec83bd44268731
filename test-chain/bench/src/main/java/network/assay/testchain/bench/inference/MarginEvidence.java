package network.assay.testchain.bench.inference;

import java.util.List;
import java.util.stream.DoubleStream;
import network.assay.oracle.audit.chat.Judge;
import network.assay.testchain.bench.report.Results;

/**
 * Derives after how many audited tokens the mean sampling margin tells a forger from an honest
 * provider. Answers count as independent, and their mean as normally distributed.
 */
record MarginEvidence(List<Judge.Result> honest, List<Judge.Result> forged) {
  /** One false alarm in a million. */
  private static final double Z_FALSE_ALARM = 4.753;

  /** Catches 95 % of the forgers. */
  private static final double Z_DETECTION = 1.645;

  void report(String name, double answerTokens, Results results) {
    double gap = mean(forged) - mean(honest);
    double spread = Z_FALSE_ALARM * deviation(honest) + Z_DETECTION * deviation(forged);
    double answers = gap > 0 ? Math.ceil(Math.pow(spread / gap, 2)) : 0;
    results.figures().put(name + ": honest, millionths of a logit", Math.round(1e6 * mean(honest)));
    results.figures().put(name + ": forged, millionths of a logit", Math.round(1e6 * mean(forged)));
    results
        .figures()
        .put(name + ": audited tokens needed, or 0 for never", Math.round(answers * answerTokens));
  }

  private static DoubleStream margins(List<Judge.Result> audits) {
    return audits.stream().mapToDouble(audit -> audit.shares().orElseThrow().meanMargin());
  }

  private static double mean(List<Judge.Result> audits) {
    return margins(audits).average().orElseThrow();
  }

  private static double deviation(List<Judge.Result> audits) {
    double mean = mean(audits);
    return Math.sqrt(
        margins(audits).map(each -> Math.pow(each - mean, 2)).sum() / (audits.size() - 1));
  }
}
