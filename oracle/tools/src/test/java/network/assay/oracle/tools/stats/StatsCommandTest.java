package network.assay.oracle.tools.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.oracle.tools.attest.AttestPinCommand;
import network.assay.oracle.tools.attest.PolicyOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class StatsCommandTest {
  private static final BigInteger PAID = BigInteger.valueOf(2_500_000);
  private static final JobFigures JOBS =
      new JobFigures(
          3,
          60,
          PAID,
          BigInteger.ONE,
          BigInteger.ZERO,
          new WorkCounts(0, 1, 1, 0),
          InferenceSales.NONE,
          BigInteger.ZERO,
          Map.of("0xd", new JobFigures.Node(60, PAID)));

  private final StringWriter output = new StringWriter();

  private int run(String... args) {
    PrintWriter both = new PrintWriter(output, true);
    return OracleToolsCommand.execute(both, both, args);
  }

  private static Statistics with(Finding... findings) {
    return new Statistics(
        new Period(0, 60, 7), JOBS, TelemetryFigures.NONE, null, List.of(findings));
  }

  @Test
  void aMisspelledActionIsNotTakenForPlainStats() {
    assertThat(run("stats", "recompte")).isEqualTo(2);
    assertThat(output.toString()).contains("Unknown action 'recompte'");
  }

  @Test
  void aMissingAddressBookIsNamed() {
    assertThat(run("stats", "--json", "--deployment", "no-such-book.json")).isEqualTo(3);
    assertThat(Json.mapper().readTree(output.toString()).path("error").asString())
        .contains("no-such-book.json");
  }

  @Test
  void thePolicyOptionTakesAPolicyAndRefusesAnythingElse(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("policy.json");
    PolicyOptions options =
        CommandLine.populateCommand(new PolicyOptions(), "--attestation-policy", file.toString());
    try (InputStream shipped = AttestPinCommand.class.getResourceAsStream("default-policy.json")) {
      Files.copy(Objects.requireNonNull(shipped), file);
    }
    assertThat(options.rules(1)).isPresent();
    Files.writeString(file, "not a policy");
    assertThatThrownBy(() -> options.rules(1)).isInstanceOf(ConfigProblem.class);
  }

  @Test
  void aMissingInputFailsOnlyWhileOraclesMustKeepIt() {
    var missing = new ProtocolException("INPUT_UNAVAILABLE", "a batch", "none");
    var invalid = new ProtocolException("INVALID_HOUR_MANIFEST", "three lists", 2);
    assertThat(with(Finding.of(missing, "hour 1", 35 * 24)).exitCode()).isZero();
    assertThat(with(Finding.of(missing, "hour 1", 35 * 24 - 1)).exitCode()).isEqualTo(1);
    assertThat(with(Finding.of(invalid, "hour 1", 35 * 24)).exitCode()).isEqualTo(4);
  }

  @Test
  void aReportThatTheCoordinatorCopiesLaterIsNoDifference() throws IOException {
    var oneReport =
        new TelemetryFigures(TelemetryTotals.ofFeeds(Map.of()), 0, null, null, Map.of());
    var shown = new CoordinatorFigures(Json.mapper().valueToTree(with()), nodes(""));
    assertThat(shown.isBehind(oneReport)).isTrue();

    // A job has also ended in the meantime, which the comparison must not see.
    byte[] later = Json.mapper().writeValueAsBytes(Map.of("jobs", 4, "telemetry", oneReport));
    HttpServer coordinator =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    coordinator.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, later.length);
            exchange.getResponseBody().write(later);
          }
        });
    coordinator.start();
    try {
      URI url = URI.create("http://127.0.0.1:" + coordinator.getAddress().getPort());
      CoordinatorFigures current = shown.withNewTelemetry(url, new Period(0, 60, 7));
      assertThat(current.isBehind(oneReport)).isFalse();
      assertThat(current.compare(JOBS, oneReport)).isEmpty();
    } finally {
      coordinator.stop(0);
    }
  }

  @Test
  void everyFigureThatACoordinatorGetsWrongIsNamed() {
    ObjectNode shown = Json.mapper().valueToTree(with());
    JsonNode honest = nodes("{'device':'0xd','soldS':60,'paid':'2500000'}");
    assertThat(new CoordinatorFigures(shown, honest).compare(JOBS, TelemetryFigures.NONE))
        .isEmpty();
    shown.put("paid", "2500001").putObject("soldS");
    shown.withObject("/work").put("rerun", 2);
    shown.withObject("/telemetry").remove("gpuHours");
    JsonNode invented = nodes("{'device':'0xe','soldS':0,'paid':'5'}");
    assertThat(new CoordinatorFigures(shown, invented).compare(JOBS, TelemetryFigures.NONE))
        .extracting(finding -> finding.detail().replaceFirst(" .*", ""))
        .containsExactly("soldS", "paid", "work.rerun", "telemetry.gpuHours", "nodes.0xe.paid");
  }

  private static JsonNode nodes(String node) {
    return Json.mapper().readTree(("{'nodes':[" + node + "]}").replace('\'', '"'));
  }

  @Test
  void theTextKeepsRerunAndAcceptedWorkApart() {
    assertThat(with().text()).contains("0 attested, 1 re-run, 1 accepted only", "2.50");
  }
}
