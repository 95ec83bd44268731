package network.assay.testchain.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the parts of the benchmark add to its report. */
public record Results(
    Map<String, Long> figures, Map<String, String> peers, List<BenchReport.Goal> goals) {
  public static Results empty() {
    return new Results(new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
  }

  /** Reports a figure with its noise. */
  public void figure(String name, Estimate found) {
    figures.put(name, Math.round(found.value()));
    figures.put(name + ", noise", Math.round(found.noise()));
  }

  public void add(Results part) {
    figures.putAll(part.figures);
    peers.putAll(part.peers);
    goals.addAll(part.goals);
  }
}
