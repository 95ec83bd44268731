package network.assay.testchain.bench.telemetry.recompute;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.coordinator.app.CoordinatorConfig;
import network.assay.coordinator.app.CoordinatorNode;
import network.assay.coordinator.app.web.FiguresPages;
import network.assay.coordinator.app.web.PageFormats;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.Waiting;
import tools.jackson.databind.JsonNode;

/**
 * Plays a history on the real contracts, and compares four accounts of it: the script's own books,
 * the chain, {@code assay stats recompute}, and a coordinator that starts with an empty database.
 */
public final class RecomputeBench {
  private static final int UNAVAILABLE = 1;
  private static final int DIFFERENT = 4;

  private final Path folder;
  private final ScriptedChain chain;
  private final ScriptedOracles oracles;
  private final Progress progress;
  private final PartResults results;

  private record Run(int exitCode, JsonNode json) {
    boolean found(int code, String text) {
      return exitCode == code && json.path("findings").toString().contains(text);
    }
  }

  private RecomputeBench(
      Path folder,
      ScriptedChain chain,
      ScriptedOracles oracles,
      Progress progress,
      PartResults results) {
    this.folder = folder;
    this.chain = chain;
    this.oracles = oracles;
    this.progress = progress;
    this.results = results;
  }

  public static void measure(
      int jobs, long seed, Path folder, Progress progress, PartResults results) throws IOException {
    try (ScriptedChain chain = new ScriptedChain(folder);
        ScriptedOracles oracles = new ScriptedOracles(chain)) {
      Files.write(folder.resolve("deployment.json"), chain.contracts().deployment().toJson());
      new RecomputeBench(folder, chain, oracles, progress, results).run(jobs, seed);
    }
  }

  private void run(int jobs, long seed) throws IOException {
    progress.say("Selling " + jobs + " jobs, and reporting " + History.HOURS + " hours.");
    History history = new History(chain, oracles, seed);
    history.sell(jobs);
    results.goal(Goal.atLeast("distributors that paid a claim", history.reward(), 2, "claims"));
    progress.say("Recomputing, and comparing with a new coordinator.");
    try (CoordinatorNode coordinator = CoordinatorNode.start(coordinatorConfig())) {
      compare(history, URI.create("http://127.0.0.1:" + coordinator.httpPort()));
    }
    results.goal(Goal.atLeast("planted faults that were found", plantFaults(history), 3, "faults"));
  }

  /** A false feed value, then its manifest withheld, then a false reward root. */
  private long plantFaults(History history) {
    NetworkReport forged = history.forge();
    boolean feed = recompute().found(DIFFERENT, "The feed gpu-hours-sold");
    oracles.withhold(forged.manifestHash());
    boolean input = recompute().found(UNAVAILABLE, forged.manifestHash().hex());
    history.forgeRoot();
    boolean root = recompute().found(DIFFERENT, "The root");
    return Stream.of(feed, input, root).filter(found -> found).count();
  }

  private void compare(History history, URI coordinator) {
    Waiting.until(
        "the coordinator to read the history", Duration.ofMinutes(5), () -> hasRead(coordinator));
    long startNanos = System.nanoTime();
    Run run = recompute("--compare", coordinator.toString());
    results.figure("recomputeMs", (System.nanoTime() - startNanos) / 1_000_000);
    JsonNode json = run.json();
    List<String> differences = new ArrayList<>();
    json.path("findings").forEach(finding -> differences.add(finding.toString()));
    history
        .expected()
        .forEach((pointer, value) -> {
          if (!json.at(pointer).asString("").equals(value.toString())) {
            differences.add(pointer + " is " + json.at(pointer) + " instead of " + value + ".");
          }
        });
    if (run.exitCode() == 0) {
      differences.addAll(missingFromPages(coordinator, json, history.fleet()));
    } else {
      differences.add("Exit code " + run.exitCode() + ". " + json.path("error").asString(""));
    }
    differences.forEach(progress::say);
    record(json, differences.size());
  }

  private void record(JsonNode json, int differences) {
    results.figure("recomputedJobs", json.path("jobs").asLong(0));
    long reports = json.at("/recomputed/reportsEqual").asLong(0);
    long roots = json.at("/recomputed/rewardRootsEqual").asLong(0);
    results.goal(Goal.atLeast("reports equal when recomputed", reports, History.HOURS, "reports"));
    results.goal(Goal.atLeast("reward roots equal when recomputed", roots, 2, "roots"));
    results.goal(
        Goal.atMost(
            "differences between chain, recomputation and pages", differences, 0, "figures"));
  }

  private static List<String> missingFromPages(URI coordinator, JsonNode json, Fleet fleet) {
    JsonNode telemetry = json.path("telemetry");
    String device = fleet.gpus().getFirst().address().hex();
    Stream<String> network =
        missing(
            get(coordinator, "/network"),
            PageFormats.money(new BigInteger(json.path("paid").asString())),
            PageFormats.time(json.path("soldS").asLong()),
            json.at("/work/rerun").asString(),
            FiguresPages.hours(telemetry.path("gpuHoursSoldMicros").asLong()),
            BigDecimal.valueOf(telemetry.path("utilisationPpm").asLong() / 1_000, 1) + " %",
            telemetry.path("whPerGpuHour").asLong() + " Wh",
            telemetry.path("feeds").path("median-price").asString("a median price"),
            telemetry.path("feeds").path("weather/temperature").asString("a temperature"));
    String paid = json.path("nodes").path(device).path("paid").asString();
    Stream<String> one =
        missing(
            get(coordinator, "/nodes/" + device),
            PageFormats.money(new BigInteger(paid)),
            "confirmed");
    return Stream.concat(network, one).toList();
  }

  private static Stream<String> missing(String page, String... figures) {
    return Stream.of(figures)
        .filter(figure -> !page.contains(">" + figure + "<"))
        .map(figure -> "A page does not show " + figure + ".");
  }

  private boolean hasRead(URI coordinator) {
    JsonNode figures = Json.mapper().readTree(get(coordinator, "/v1/network/figures"));
    return figures.path("throughS").asLong(0) == chain.nowS()
        && figures.at("/work/unknown").asLong(1) == 0
        && figures.at("/telemetry/reports").asLong(0) == History.HOURS
        && figures.at("/telemetry/unscored").asLong(1) == 0;
  }

  private static String get(URI server, String path) {
    try (BoundedHttp http = new BoundedHttp(Duration.ofSeconds(60), 4 << 20)) {
      return new String(http.get(server.resolve(path)).body().toArray(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Run recompute(String... more) {
    List<String> args = new ArrayList<>(List.of("stats", "recompute", "--json"));
    args.addAll(List.of("--deployment", folder.resolve("deployment.json").toString()));
    args.addAll(List.of("--rpc", chain.url().toString(), "--oracle", oracles.url().toString()));
    args.addAll(List.of(more));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        OracleToolsCommand.execute(
            new PrintWriter(out, true), new PrintWriter(err, true), args.toArray(String[]::new));
    err.toString().lines().forEach(progress::say);
    return new Run(code, Json.mapper().readTree(out.toString()));
  }

  private CoordinatorConfig coordinatorConfig() throws IOException {
    var oracle = Map.of("target", "127.0.0.1:" + oracles.ingressPort(), "pin", Bytes32.ZERO);
    Map<String, Object> config =
        Map.of(
            "rpcUrls", List.of(chain.url().toString()),
            "deploymentFile", folder.resolve("deployment.json").toString(),
            "dataFolder", folder.resolve("coordinator").toString(),
            "httpPort", 0,
            "grpcPort", 0,
            "oracles", List.of(oracle));
    Path file = Files.writeString(folder.resolve("coordinator.json"), Json.write(config));
    return CoordinatorConfig.read(file, Map.of());
  }
}
