package network.assay.oracle.node.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.service.Json;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;

/** The alert rules and the dashboard that ship with the handbook. */
public final class MonitoringFiles {
  private static final Path FOLDER = folder();
  private static final Pattern METRIC = Pattern.compile("assay_oracle_[a-z0-9_]+");

  private MonitoringFiles() {}

  /** The repository's root. */
  public static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(folder.resolve("docs/design/decisions"))) {
      folder = folder.getParent();
    }
    return folder;
  }

  private static Path folder() {
    return root().resolve("docs/monitoring");
  }

  /** Names and expressions of the alert rules. */
  public static Map<String, String> alerts() throws IOException {
    Object read =
        new Yaml(new SafeConstructor(new LoaderOptions()))
            .load(Files.readString(FOLDER.resolve("oracle-alerts.yml")));
    Map<String, String> out = new LinkedHashMap<>();
    for (Object group : (List<?>) ((Map<?, ?>) read).get("groups")) {
      for (Object each : (List<?>) ((Map<?, ?>) group).get("rules")) {
        Map<?, ?> rule = (Map<?, ?>) each;
        assertThat(rule.keySet().toString()).contains("alert", "expr", "labels", "annotations");
        assertThat(out.put((String) rule.get("alert"), (String) rule.get("expr"))).isNull();
      }
    }
    return out;
  }

  /** Expressions of the dashboard's panels. */
  public static List<String> panels() throws IOException {
    JsonNode read =
        Json.mapper().readTree(Files.readString(FOLDER.resolve("oracle-dashboard.json")));
    List<String> out = new ArrayList<>();
    for (JsonNode panel : read.get("panels")) {
      assertThat(panel.get("targets").size()).as(panel.get("title").asString()).isPositive();
      panel.get("targets").forEach(target -> out.add(target.get("expr").asString()));
    }
    return out;
  }

  /** Whether everything that rules and dashboard ask for is in a running node's scrape. */
  public static void check(String scrape) throws IOException {
    Set<String> there = new TreeSet<>();
    scrape
        .lines()
        .filter(line -> !line.startsWith("#"))
        .forEach(line -> there.add(line.replaceFirst("[{ ].*", "")));
    assertThat(scrape).doesNotContain("not described yet");
    List<String> expressions = new ArrayList<>(alerts().values());
    expressions.addAll(panels());
    Set<String> asked = new TreeSet<>();
    for (String expression : expressions) {
      Matcher metric = METRIC.matcher(expression);
      while (metric.find()) {
        asked.add(metric.group());
      }
    }
    assertThat(asked).hasSizeGreaterThan(20);
    assertThat(there).containsAll(asked);
  }

  /** Prometheus' own judge of rules, whose refusal is the failure. */
  public static void promtool(String... args) throws Exception {
    List<String> command = new ArrayList<>(List.of("promtool"));
    command.addAll(List.of(args));
    Process process =
        new ProcessBuilder(command).directory(FOLDER.toFile()).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}
