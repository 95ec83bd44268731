package network.assay.oracle.tools.device.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.testchain.fixtures.PublicData;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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

  private static JsonNode checkAtItsPosition(Path folder, int hoursLate) throws IOException {
    Path real = PublicData.assume("data/devices").resolve("solar/serf_east_15min_ac_power.csv");
    List<String> lines = new ArrayList<>(List.of("time,power,latitude,longitude"));
    Files.readAllLines(real).stream()
        .skip(1)
        .map(line -> line.split(",", -1))
        .filter(cells -> cells.length > 1 && !cells[1].isEmpty())
        .map(cells ->
            OffsetDateTime.parse(cells[0].replace(' ', 'T')).plusHours(hoursLate)
                + ","
                + cells[1]
                + ",39.742,-105.173")
        .forEach(lines::add);
    return check(0, "--class", "solar", Files.write(folder.resolve("roof.csv"), lines).toString());
  }

  private static int flaggedInTheDark(JsonNode result) {
    return result
        .at("/devices/0/deductions")
        .valueStream()
        .filter(span -> span.get("rule").asString().equals("sun"))
        .mapToInt(span -> span.get("readings").asInt())
        .sum();
  }

  @Test
  void solarPowerInTheDarkIsFlagged(@TempDir Path folder) throws IOException {
    assertThat(flaggedInTheDark(checkAtItsPosition(folder, 0))).isZero();
    JsonNode moved = checkAtItsPosition(folder, 12);
    assertThat(moved.get("notes").toString()).contains("--zone");
    assertThat(flaggedInTheDark(moved)).isEqualTo(3_975);
  }

  @Test
  void aMissingPositionIsNoted(@TempDir Path folder) throws IOException {
    Path trace =
        Files.writeString(folder.resolve("t.csv"), "time,power\n1800000000,900\n1800000900,950\n");

    assertThat(check(0, "--class", "solar", trace.toString()).get("notes").toString())
        .contains("Without a latitude");
  }

  @Test
  void aSingleColumnKeepsTheUnitOfItsHeading(@TempDir Path folder) throws IOException {
    JsonNode result =
        checkGpus(0, Files.writeString(folder.resolve("t.csv"), "power [kW]\n0.31\n0.35\n0.42\n"));

    assertThat(result.at("/devices/0/firstReading/DCGM_FI_DEV_POWER_USAGE/value").asInt())
        .isEqualTo(310);
  }

  private static JsonNode checkGpus(int exitCode, Path trace) {
    return check(exitCode, "--class", "gpu", trace.toString());
  }

  @Test
  void aLostCardIsNamedAndLosesQuality() {
    JsonNode result = checkGpus(0, TestInputs.path("gpu-faults/gpu-lost.csv"));
    assertThat(result.get("notes").toString())
        .contains("1 reports [GPU is lost] in 6 rows, first on line 15");
    assertThat(result.at("/devices/1/quality").asInt())
        .isLessThan(result.at("/devices/0/quality").asInt());
  }

  @Test
  void faultFieldsAreNoted() {
    assertThat(checkGpus(0, TestInputs.path("gpu-faults/gpu-ecc.csv")).get("notes").toString())
        .contains(
            "1 reports uncorrectable memory errors in 6 rows", "1 reports a failed row remapping")
        .doesNotContain("0 reports");
  }

  @Test
  void noLineVanishesWithoutANote(@TempDir Path folder) throws IOException {
    String trace =
        """
        timestamp, uuid, power.draw [W], DCGM_FI_DEV_XID_ERRORS
        2026/11/03 10:29:00.000, GPU-aa, 301 W, 0
        2026/11/03 10:29:10.000, GPU-aa, 302 W, 120
        2026/11/03 10:29:20.000, GPU-aa, [GPU requires reset], [GPU requires reset]
        Unable to determine the device handle: Unknown Error
        """;
    assertThat(checkGpus(0, Files.writeString(folder.resolve("t"), trace)).get("notes").toString())
        .contains(
            "Xid 120 in 1 row,",
            "[GPU requires reset] in 1 row,",
            "lines without a number: 1, first on line 5",
            "nvidia-smi reports a lost GPU");
  }

  @Test
  void aCardThatWarnsAndThenVanishesIsNamed(@TempDir Path folder) throws IOException {
    StringBuilder trace =
        new StringBuilder(
            "timestamp, index, power.draw [W], remapped_rows.pending, gpu_recovery_action\n");
    for (int minute = 10; minute < 20; minute++) {
      trace.append("2026/11/03 10:%1$d:00.000, 0, 3%1$d W, No, None\n".formatted(minute));
      if (minute < 14) {
        trace.append("2026/11/03 10:%1$d:00.000, 1, 2%1$d W, Yes, Reset\n".formatted(minute));
      }
    }
    assertThat(checkGpus(0, Files.writeString(folder.resolve("t"), trace)).get("notes").toString())
        .contains(
            "1 may be lost", "1 reports remapped_rows.pending", "1 reports gpu_recovery_action")
        .doesNotContain("0 may be lost", "0 reports");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "==============NVSMI LOG==============\nAttached GPUs : 1\nGPU 00000000:01:00.0\n    Power Draw : N/A\n",
        "| NVIDIA-SMI 570.86  Driver Version: 570.86 |\n| Fan  Temp  Perf  Pwr:Usage/Cap |\n| ERR!  ERR! ERR!  ERR! / 700W |\n"
      })
  void aSnapshotOfNvidiaSmiGetsTheCommandThatWorks(String text, @TempDir Path folder)
      throws IOException {
    assertThat(checkGpus(3, Files.writeString(folder.resolve("t"), text)).get("error").asString())
        .contains("nvidia-smi --query-gpu=");
  }
}
