package network.assay.testchain.bench.month;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import network.assay.testchain.devnet.AssayHome;
import tools.jackson.databind.json.JsonMapper;

/** Records the nodes' metrics, and has promtool evaluate the shipped rules on them. */
final class Alerts {
  /** Every move of the clocks is a multiple of this. */
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  private final List<String> ruleFiles = new ArrayList<>();
  private final Set<String> wordsOfRules = new HashSet<>();
  private final List<Scrape> scrapes = new ArrayList<>();
  private final List<Map<String, Object>> expectations = new ArrayList<>();

  private record Scrape(Map<String, Double> series, long intervals) {}

  Alerts() throws IOException {
    for (Role role : Role.values()) {
      Path file = AssayHome.find().resolve("docs/monitoring/" + role.label() + "-alerts.yml");
      ruleFiles.add(file.toAbsolutePath().toString());
      wordsOfRules.addAll(List.of(Files.readString(file).split("\\W+", -1)));
    }
  }

  /** The current values stand for all the time by which the clocks are about to move. */
  void record(List<Node> nodes, Duration time) {
    Map<String, Double> all = new HashMap<>();
    for (Node node : nodes) {
      String target =
          "{job=\"%s\",instance=\"%s\"".formatted(node.role.label(), node.process.name());
      node.scrape()
          .forEach((series, value) -> {
            String[] parts = series.split("\\{", 2);
            if (wordsOfRules.contains(parts[0])) {
              all.put(parts[0] + target + (parts.length == 1 ? "}" : "," + parts[1]), value);
            }
          });
    }
    scrapes.add(new Scrape(all, time.dividedBy(INTERVAL)));
  }

  /** An alert of a role with replicas may name no instance. */
  void expect(String names, Node node, Duration from, Duration until) {
    String labels = ",alertname=~\"%s\",instance=~\"%s|\"".formatted(names, node.process.name());
    add("group", labels, from, until, List.of(Map.of("labels", "{}", "value", 1)));
  }

  void expectNone(Duration from, Duration until) {
    add("group by (alertname, instance, component) ", "", from, until, List.of());
  }

  private void add(String group, String labels, Duration from, Duration until, List<?> samples) {
    Duration last = until.minus(INTERVAL);
    String query =
        "%s(max_over_time(ALERTS{alertstate=\"firing\"%s}[%dm]))"
            .formatted(group, labels, last.minus(from).toMinutes());
    expectations.add(
        Map.of("expr", query, "eval_time", last.toMinutes() + "m", "exp_samples", samples));
  }

  Tools.Result evaluate(Path folder) throws IOException {
    String interval = INTERVAL.toMinutes() + "m";
    List<Map<String, String>> input =
        scrapes.stream()
            .flatMap(scrape -> scrape.series.keySet().stream())
            .distinct()
            .map(series -> Map.of("series", series, "values", values(series)))
            .toList();
    Map<String, Object> test =
        Map.of("interval", interval, "input_series", input, "promql_expr_test", expectations);
    // JSON is valid YAML.
    JsonMapper.shared()
        .writerWithDefaultPrettyPrinter()
        .writeValue(
            folder.resolve("alerts.test.yml"),
            Map.of(
                "rule_files", ruleFiles, "evaluation_interval", interval, "tests", List.of(test)));
    return Tools.run(folder, "promtool", "test", "rules", "alerts.test.yml");
  }

  /** In promtool's notation, {@code 7+0x2} is three samples, and {@code _x2} two missing ones. */
  private String values(String series) {
    StringJoiner values = new StringJoiner(" ");
    for (Scrape scrape : scrapes) {
      Double value = scrape.series.get(series);
      String first = value == null ? "stale _" : value.toString().replace("Infinity", "Inf") + "+0";
      values.add(first + "x" + (scrape.intervals - 1));
    }
    return values.toString();
  }
}
