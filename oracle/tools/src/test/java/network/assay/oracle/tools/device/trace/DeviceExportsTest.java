package network.assay.oracle.tools.device.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exports that were once misread, and other files of the same kinds. */
class DeviceExportsTest {
  private static byte[] shared(String file) throws IOException {
    return Files.readAllBytes(TestInputs.path("device-exports").resolve(file));
  }

  private static CheckReport check(String name, byte[] content, Map<String, String> renames) {
    DeviceClass type = UserFiles.deviceClass(name.replaceFirst("-.*", ""));
    return CheckReport.of(type, TraceReader.read(content, name, type, ZoneOffset.UTC, renames));
  }

  private static CheckReport check(String className, String text) {
    return check(className, text.replace('~', '\n').getBytes(UTF_8), Map.of());
  }

  private static String first(CheckReport report) {
    return report.devices().getFirst().firstReading().values().stream()
        .map(each -> each.value().toPlainString())
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          weather-index-column.csv, 12, 10 70
          weather-two-row-header.txt, 12, 10 70 101100 1
          weather-two-row-refused.txt, 6, 10 70 101100 1
          vehicle-minute-times.csv, 30, 50.000005 8.000002
          vehicle-degrees-minutes.csv, 6, 50.168333 -4.341667 12.5
          gpu-nul-padding.txt, 6, 120.5 60 50
          solar-interval-energy.csv, 8, 2000
          """)
  void aFileIsOneDeviceWithNothingFlagged(String file, int readings, String values)
      throws IOException {
    CheckReport report = check(file, shared(file), Map.of());
    assertThat(report.devices())
        .hasSize(1)
        .allMatch(device -> device.flagged() == 0 && device.quality() > 0);
    assertThat(report.readings()).isEqualTo(readings);
    assertThat(first(report)).isEqualTo(values);
  }

  @Test
  void whatCannotBeKnownIsSaid() throws IOException {
    byte[] noFix = shared("vehicle-no-fix.csv");
    assertThatThrownBy(() -> check("vehicle", noFix, Map.of()))
        .hasMessageContaining("\"Longitude\", \"Latitude\" hold no values");
    assertThat(check("weather", shared("weather-two-row-header.txt"), Map.of()).doubts())
        .anyMatch(doubt -> doubt.contains("Wind Speed") && doubt.contains("no unit"));
    assertThat(
            first(
                check(
                    "solar",
                    shared("solar-interval-energy.csv"),
                    Map.of("Quantity", "energy [kWh]", "IntervalStart", "time"))))
        .isEqualTo("2000");
  }

  @Test
  void energyWithoutIntervalsNamesTheMappingThatMakesItCount() {
    String text =
        "time,energy [kWh]\n2026-05-20 10:00,0.5\n2026-05-20 10:15,0.6\n2026-05-20 10:30,0.4\n";
    assertThat(check("solar", text).doubts())
        .anyMatch(doubt ->
            doubt.contains("power is needed")
                && doubt.contains("--map '2=energy per interval [kWh]'"));
    assertThat(
            first(check("solar", text.getBytes(UTF_8), Map.of("2", "energy per interval [kWh]"))))
        .isEqualTo("2000");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          50°10.1'N|4°20.5'W
          N50 10.1|W004 20.5
          50°10'06"N|-4:20:30
          5010.1N|00420.5W
          50.168333N|4.341667 W
          """)
  void aPositionIsReadInEveryUsualNotation(String latitude, String longitude) {
    String row = "2026-05-20 08:00:0%d;" + latitude + ";" + longitude + ";36.0~";
    assertThat(
            first(
                check(
                    "vehicle", "time;lat;lon;speed [km/h]~" + row.formatted(0) + row.formatted(1))))
        .isEqualTo("50.168333 -4.341667 10");
  }

  @Test
  void nmeaWithoutAHemisphereIsRefusedByName() {
    assertThatThrownBy(() -> check("vehicle", "time,lat,lon~2026-05-20 08:00:00,5010.1,00420.5"))
        .hasMessageContaining("NMEA");
  }

  @Test
  void aColumnOfNumbersNamesDevicesOnlyWithANote() {
    String header = "time,temperature [C],%s~";
    String rows =
        IntStream.range(0, 8)
            .mapToObj(i -> "2026-05-20 08:%d0,1%d,%d~".formatted(i / 2, i, i % 2))
            .collect(Collectors.joining());
    CheckReport two = check("weather", header.formatted("id") + rows);
    assertThat(two.devices()).hasSize(2);
    assertThat(two.notes())
        .anyMatch(note -> note.contains("names of devices") && note.contains("--map '3=ignored'"));
    String uv =
        IntStream.range(0, 8)
            .mapToObj(i -> "2026-05-20 1%d:00,1%d,%d~".formatted(i, i, i % 3))
            .collect(Collectors.joining());
    assertThat(check("weather", header.formatted("Index") + uv).devices()).hasSize(1);
  }

  @Test
  void twoHeadingRowsAreJoinedInADelimitedFileToo() {
    assertThat(
            first(
                check(
                    "weather",
                    ",Temp,Wind,Wind~Time,Out,Speed,Dir~2026-05-20 08:00,10.5,2,90~2026-05-20 08:10,10.6,2,95")))
        .isEqualTo("10.5 2 90");
  }

  @Test
  void aBlockOfNulBytesAfterAPowerCutCostsNoReading() {
    assertThat(
            check(
                    "weather",
                    "time,temperature [C]~2026-05-20 08:00,10~"
                        + "\0".repeat(30)
                        + "2026-05-20 08:10,11")
                .readings())
        .isEqualTo(2);
  }
}
