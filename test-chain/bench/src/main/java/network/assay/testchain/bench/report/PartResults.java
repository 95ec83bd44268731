package network.assay.testchain.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the figures and goals of a benchmark's parts. */
public record PartResults(Map<String, Long> figures, List<BenchReport.Goal> goals) {
  public PartResults() {
    this(new LinkedHashMap<>(), new ArrayList<>());
  }

  /** Adds a figure, whose name includes its unit. */
  public void figure(String name, long value) {
    figures.put(name, value);
  }

  public void goal(BenchReport.Goal goal) {
    goals.add(goal);
  }
}
