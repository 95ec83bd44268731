package network.assay.oracle.tools.device.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.testchain.fixtures.PublicData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CheckCommandTest {

  private static JsonNode check(int exitCode, String... args) {
    StringWriter out = new StringWriter();
    String[] line =
        Stream.concat(Stream.of("device", "check", "--json"), Stream.of(args))
            .toArray(String[]::new);
    assertThat(OracleToolsCommand.execute(new PrintWriter(out), new PrintWriter(out), line))
        .as("%s", out)
        .isEqualTo(exitCode);
    return new JsonMapper().readTree(out.toString());
  }

  @Test
  void scoresATraceWithTheUsersOwnClass(@TempDir Path folder) throws IOException {
    Path type =
        Files.writeString(
            folder.resolve("tank.json"),
            """
            {"version": 1, "name": "tank", "description": "A water tank.", "periodS": 300,
             "stakeDollars": 0, "minimumGrade": "signed",
             "fields": [{"name": "level", "unit": "m", "decimals": 2, "required": true}],
             "rules": [{"rule": "range", "field": "level", "min": 0, "max": 4}]}
            """);
    Path trace =
        Files.writeString(folder.resolve("t.csv"), "time,depth\n1800000000,1\n\n1800000300,4.25\n");

    JsonNode result =
        check(0, "--class", type.toString(), "--map", "depth=level", trace.toString());

    assertThat(result.at("/devices/0/quality").asInt()).isEqualTo(500);
    assertThat(result.at("/devices/0/deductions/0").toString())
        .contains("\"rule\":\"range\",\"field\":\"level\",\"time\":\"2027-01-15T08:05:00Z\"")
        .contains("\"firstLine\":4", "\"value\":4.25,\"limit\":4");
  }

  @Test
  void explainsAnUnknownClassAndAMissingFile() {
    assertThat(check(3, "--class", "wether", "t.csv").get("error").asString()).contains("weather");
    assertThat(check(3, "--class", "gpu", "absent.csv").get("error").asString())
        .contains("no such file");
  }

  @Test
  void findsEveryRepeatedValueOfARealInverterAndNothingElse() throws IOException {
    Path file = PublicData.assume("data/devices").resolve("solar/ac_power_inv_2173_stale_data.csv");
    List<String> lines = Files.readAllLines(file);

    List<Integer> flagged = new ArrayList<>();
    for (JsonNode span :
        check(0, "--class", "solar", file.toString()).at("/devices/0/deductions")) {
      IntStream.rangeClosed(span.get("firstLine").asInt(), span.get("lastLine").asInt())
          .forEach(flagged::add);
    }

    // The labels include each run's first value, which was a real measurement.
    List<Integer> repeated =
        IntStream.rangeClosed(2, lines.size())
            .filter(line ->
                lines.get(line - 1).endsWith("True") && lines.get(line - 2).endsWith("True"))
            .boxed()
            .toList();
    assertThat(flagged).isNotEmpty().isEqualTo(repeated);
  }
}
