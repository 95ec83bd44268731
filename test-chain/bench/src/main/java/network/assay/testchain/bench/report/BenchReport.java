package network.assay.testchain.bench.report;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The report that every benchmark prints.
 *
 * @param figures the measurements, by names that include their unit
 * @param peers other projects' figures, either published (with a source) or measured in this run
 */
public record BenchReport(
    String name,
    Map<String, String> machine,
    Map<String, String> versions,
    Map<String, Long> figures,
    Map<String, String> peers,
    List<Goal> goals) {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  /** A goal and its measured value. To meet the goal, a value must beat it by its uncertainty. */
  public record Goal(String name, long value, long goal, String unit, boolean met) {
    public static Goal atLeast(String name, long value, long goal, String unit) {
      return new Goal(name, value, goal, unit, value >= goal);
    }

    public static Goal atMost(String name, long value, long goal, String unit) {
      return new Goal(name, value, goal, unit, value <= goal);
    }

    public static Goal atLeast(String name, Estimate found, long goal, String unit) {
      return new Goal(
          name, Math.round(found.value()), goal, unit, found.value() - found.noise() >= goal);
    }

    /**
     * Checks that the cost plus its noise is at most the goal. A negative sum indicates a faulty
     * measurement, and misses the goal.
     */
    public static Goal atMost(String name, Estimate cost, long goal, String unit) {
      double most = cost.value() + cost.noise();
      return new Goal(name, Math.round(cost.value()), goal, unit, most >= 0 && most <= goal);
    }
  }

  /**
   * Describes this machine for a report.
   *
   * @param more further entries about the machine or the method of measurement
   */
  public static Map<String, String> machine(Map<String, String> more) {
    Map<String, String> machine = new TreeMap<>(more);
    machine.put(
        "os", System.getProperty("os.name", "?") + " " + System.getProperty("os.arch", "?"));
    machine.put("processors", Integer.toString(Runtime.getRuntime().availableProcessors()));
    return machine;
  }

  public boolean meetsEveryGoal() {
    return goals.stream().allMatch(Goal::met);
  }

  public String toJson() {
    return JSON.writeValueAsString(this);
  }

  public String toText() {
    StringBuilder text = new StringBuilder();
    figures.forEach((name, value) -> text.append("%-48s %,14d%n".formatted(name, value)));
    peers.forEach((name, what) -> text.append("%-48s %s%n".formatted(name, what)));
    for (Goal g : goals) {
      text.append(
          "%-64s %,9d  goal %,7d %s  %s%n"
              .formatted(g.name(), g.value(), g.goal(), g.unit(), g.met() ? "met" : "missed"));
    }
    return text.toString();
  }
}
