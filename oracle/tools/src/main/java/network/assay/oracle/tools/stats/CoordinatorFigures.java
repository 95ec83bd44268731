package network.assay.oracle.tools.stats;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.NetworkDescription;
import tools.jackson.databind.JsonNode;

/** The figures that a coordinator shows on its pages. */
record CoordinatorFigures(JsonNode figures, JsonNode nodes) {
  private static final String SUBJECT = "coordinator";

  /** These have no counterpart in {@code /v1/network/figures}. */
  private static final Set<String> NOT_IN_FIGURES = Set.of("nodes", "feeds");

  static CoordinatorFigures fetch(URI coordinator, Period period) throws IOException {
    try (BoundedHttp http = new BoundedHttp(Duration.ofSeconds(30), 4 << 20)) {
      return new CoordinatorFigures(
          get(http, coordinator, "figures", period), get(http, coordinator, "nodes", period));
    }
  }

  private static JsonNode get(BoundedHttp http, URI coordinator, String route, Period period)
      throws IOException {
    String base = coordinator.toString().replaceFirst("/+$", "");
    URI url =
        URI.create(
            "%s/v1/network/%s?fromS=%d&toS=%d"
                .formatted(base, route, period.fromS(), period.toS()));
    BoundedHttp.Answer answer = http.get(url);
    if (!answer.isOk()) {
      throw new IOException(
          "%s responded with status %d. Check that it is a coordinator, that it has read the chain, and that the period is at most 366 days."
              .formatted(url, answer.status()));
    }
    return Json.read(answer.body().toArray(), JsonNode.class, "the coordinator's " + route);
  }

  /** The coordinator may be a few blocks behind, so the comparison is made at its block. */
  Period asKnown(Period period) {
    long block = Math.clamp(figures.path("throughBlock").asLong(0), 0, period.throughBlock());
    return new Period(period.fromS(), period.toS(), block);
  }

  /** Whether the coordinator has yet to copy a report, or its scores. */
  boolean isBehind(TelemetryFigures telemetry) {
    JsonNode shown = figures.path("telemetry");
    return shown.path("reports").asLong(Long.MAX_VALUE) < telemetry.totals().reports()
        || shown.path("unscored").asLong(0) > telemetry.unscored();
  }

  /** Reads only the telemetry again, because the job figures must stay those of one block. */
  CoordinatorFigures withNewTelemetry(URI coordinator, Period period) throws IOException {
    JsonNode telemetry = fetch(coordinator, period).figures().path("telemetry");
    return new CoordinatorFigures(figures.deepCopy().asObject().set("telemetry", telemetry), nodes);
  }

  List<Finding> compare(JobFigures jobs, TelemetryFigures telemetry) {
    List<Finding> findings = new ArrayList<>();
    compare("", figures, jobs, findings);
    compare("telemetry.", figures.path("telemetry"), telemetry, findings);
    JobFigures.Node idle = new JobFigures.Node(0, BigInteger.ZERO);
    for (JsonNode node : nodes.path("nodes")) {
      String device = node.path("device").asString("");
      String name = "nodes." + NetworkDescription.printable(device) + ".";
      compare(name, node, jobs.nodes().getOrDefault(device, idle), findings);
    }
    return findings;
  }

  private static void compare(String path, JsonNode shown, Object own, List<Finding> findings) {
    for (Map.Entry<String, JsonNode> field : Json.mapper().valueToTree(own).properties()) {
      String name = field.getKey();
      JsonNode value = field.getValue();
      // A coordinator of release 0.2.0 shows no inference, and one of 0.3.0 no refunds for it.
      if (NOT_IN_FIGURES.contains(name) || (name.startsWith("inference") && !shown.has(name))) {
        continue;
      }
      if (value.isObject()) {
        compare(path + name + ".", shown.path(name), value, findings);
        continue;
      }
      String text = shown.hasNonNull(name) ? shown.get(name).asString("no number") : "no value";
      if (!text.equals(value.asString())) {
        findings.add(
            Finding.different(
                SUBJECT, path + name, NetworkDescription.printable(text), value.asString()));
      }
    }
  }
}
