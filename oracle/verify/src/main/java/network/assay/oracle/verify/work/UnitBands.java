package network.assay.oracle.verify.work;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import network.assay.oracle.verify.Finding;
import tools.jackson.databind.JsonNode;

/** Judges the distances that a program reports for one unit. */
public final class UnitBands {
  public static final String COMPARE = "compare";
  public static final String NOISE = "noise";

  /** A distance proves nothing unless it is this many times that between two honest runs. */
  private static final int NOISE_FACTOR = 3;

  private UnitBands() {}

  /**
   * Compares the unit with a re-run. Before it rejects, it measures how far two re-runs are apart,
   * so that unstable work cannot frame a provider.
   *
   * @param program runs an action, and returns its report
   */
  public static Finding judge(Map<String, Double> bands, Function<String, JsonNode> program) {
    JsonNode report = program.apply(COMPARE);
    if (report.has("invalid")) {
      return Finding.rejected(
          "INVALID_UNIT", report.path("invalid"), "a unit that the program could have written");
    }
    Map<String, Double> distances = distances(report, bands);
    if (distances.isEmpty()) {
      return missing(report);
    }
    List<String> beyond = beyond(distances, bands, 1);
    if (beyond.isEmpty()) {
      return Finding.accepted("within the bands: " + distances);
    }
    report = program.apply(NOISE);
    Map<String, Double> noise = distances(report, bands);
    if (!noise.keySet().equals(distances.keySet())) {
      return missing(report);
    }
    List<String> unstable = beyond(noise, bands, 1);
    if (!unstable.isEmpty()) {
      return Finding.inconclusive("a unit that repeats, but two re-runs differ by " + noise);
    }
    return beyond(distances, noise, NOISE_FACTOR).stream().anyMatch(beyond::contains)
        ? Finding.rejected("WRONG_UNIT", distances, "at most " + bands)
        : Finding.accepted("within the noise: " + distances);
  }

  private static List<String> beyond(
      Map<String, Double> values, Map<String, Double> limits, int factor) {
    return values.entrySet().stream()
        .filter(each -> each.getValue() > factor * limits.getOrDefault(each.getKey(), 0.0))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Empty unless each is a number with a band. */
  private static Map<String, Double> distances(JsonNode report, Map<String, Double> bands) {
    Map<String, Double> distances = new TreeMap<>();
    for (var each : report.path("distances").properties()) {
      if (!each.getValue().isNumber() || !bands.containsKey(each.getKey())) {
        return Map.of();
      }
      distances.put(each.getKey(), each.getValue().asDouble(Double.MAX_VALUE));
    }
    return distances;
  }

  private static Finding missing(JsonNode report) {
    return Finding.inconclusive("a distance for the program's bands, but it reports " + report);
  }
}
