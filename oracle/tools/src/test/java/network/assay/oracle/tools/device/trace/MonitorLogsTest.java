package network.assay.oracle.tools.device.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logs of PC monitors and weather portals, and other files with the same faults. */
class MonitorLogsTest {
  private static byte[] shared(String file) throws IOException {
    return Files.readAllBytes(TestInputs.path("more-files").resolve(file));
  }

  private static Trace read(String className, byte[] content) {
    return TraceReader.read(content, "log", UserFiles.deviceClass(className), ZoneOffset.UTC);
  }

  private static Trace read(String className, String text) {
    return read(className, text.replace('~', '\n').getBytes(UTF_8));
  }

  private static Series only(Trace trace) {
    assertThat(trace.devices()).hasSize(1);
    return trace.devices().values().iterator().next();
  }

  private static String firstValues(String className, Trace trace) {
    return CheckReport.of(UserFiles.deviceClass(className), trace)
        .devices()
        .getFirst()
        .firstReading()
        .values()
        .stream()
        .map(each -> each.value().toPlainString())
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          hwinfo.csv, gpu, 24, 2026-03-17T09:00:08.250Z, 5, 90 70 50
          afterburner.hml, gpu, 12, 2026-03-17T09:00:00Z, 5, 120 70 50 1700
          weathercloud.csv, weather, 12, 2026-07-14T09:00:00Z, 600, 20 66 101400 2 300 0 500
          nul-for-line-end.txt, gpu, 12, 2026-05-02T08:15:10Z, 1, 110.5 60 55 1400
          """)
  void aLogIsOneDeviceWithItsOwnTimes(
      String file, String className, int readings, Instant start, long stepS, String values)
      throws IOException {
    Trace trace = read(className, shared(file));

    assertThat(only(trace).size()).isEqualTo(readings);
    assertThat(only(trace).timeMs(0)).isEqualTo(start.toEpochMilli());
    assertThat(only(trace).timeMs(1)).isEqualTo(start.plusSeconds(stepS).toEpochMilli());
    assertThat(firstValues(className, trace)).isEqualTo(values);
    assertThat(trace.allDoubts()).isEmpty();
  }

  @Test
  void powerInPercentIsRefused() throws IOException {
    byte[] log =
        new String(shared("afterburner.hml"), ISO_8859_1)
            .replace(",W  ", ",%  ")
            .getBytes(ISO_8859_1);

    assertThatThrownBy(() -> read("gpu", log)).hasMessageContaining("\"Power [%]\" is in %, but");
  }

  @Test
  void eachRecordingOfAfterburnerHasItsOwnColumns() {
    String start = "00, 03-02-2026 09:00:00, Hardware monitoring log v1.6~";
    Trace trace =
        read(
            "gpu",
            start
                + "02, x, Power, GPU usage~03, x, Power, W~03, x, GPU usage, %~80, 03-02-2026 09:00:00, 120.0, 7.0~"
                + start
                + "02, x, GPU usage, Power~03, x, GPU usage, %~03, x, Power, W~80, 04-02-2026 09:00:00, 8.0, 130.0~");

    assertThat(only(trace).value(0, 1)).isEqualTo(130_000);
    assertThat(Instant.ofEpochMilli(only(trace).timeMs(1))).hasToString("2026-02-04T09:00:00Z");
  }

  /** Each row is a second and the value of the column in question. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          System [°C], 0:31 0:32 1:31 1:32, 1, false
          GPU [RPM], 0:900 1:950 2:900 3:950, 1, false
          System, 0:31 1:31 2:32 3:32 4:33 5:33, 1, true
          Sensor, 0:4 1:4 2:5 3:4 4:4 5:5, 1, true
          index, 0:0 0:1 1:0 1:1, 2, false
          index, 0:0 1:1 2:0 3:1 4:0 5:1, 2, false
          Sensor, 0:7 2:7 4:7 1:8 3:8 5:8, 2, false
          Index, 5:0 4:0 3:1 2:1 1:0 0:0, 1, true
          Inverter [#], 0:1 0:2 1:1 1:2, 2, false
          Station ID, 0:7 1:7 2:7 3:8 4:8 5:8, 2, false
          Slot, 0:7 0:8 1:7 1:8 2:7 2:8, 2, true
          """)
  void oneRuleFindsDevicesInEveryClass(
      String heading, String rows, int devices, boolean isDoubtful) {
    String body =
        Stream.of(rows.split(" ", -1))
            .map(row -> "2026-03-17 09:00:0" + row.replace(":", ",") + ",20")
            .collect(Collectors.joining("~"));
    Map.of("gpu", "power [W]", "weather", "temperature [C]", "solar", "power [W]")
        .forEach((className, field) -> {
          Trace trace = read(className, "time," + heading + "," + field + "~" + body);

          assertThat(trace.devices()).as(className).hasSize(devices);
          assertThat(trace.allDoubts().stream().anyMatch(doubt -> doubt.contains(heading)))
              .isEqualTo(isDoubtful);
          assertThat(trace.doubts()).as("what stops a device").isEmpty();
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Date (America/Argentina/Buenos_Aires) | 2026-7-4 9:5 | 2026-07-04T12:05:00Z | America/Argentina
          "Date Time, GMT-05:00" | 2026-07-04 09:05 | 2026-07-04T14:05:00Z | -05:00
          time (UTC+5:30) | 2026-07-04 9:5:7 | 2026-07-04T03:35:07Z | +05:30
          Date/Time (CEST) | 2026-07-04 09:05 | 2026-07-04T09:05:00Z | says CEST
          """)
  void aZoneInAHeadingIsUsedOrNamed(String heading, String cell, Instant time, String note) {
    Trace trace = read("weather", heading + ",temperature [C]~" + cell + ",20");

    assertThat(only(trace).timeMs(0)).isEqualTo(time.toEpochMilli());
    assertThat(trace.notes()).anyMatch(each -> each.contains(note));
  }

  @Test
  void aNumberThatACrashCutShortIsNoReading() {
    Trace trace =
        read(
            "gpu",
            "time,power [W]~2026-05-02 08:00:00,110.5~2026-05-02 08:00:01,11\0\0\0"
                + "2026-05-02 08:09:00,112.5~");

    assertThat(only(trace).size()).isEqualTo(2);
    assertThat(only(trace).value(0, 1)).isEqualTo(112_500);
  }

  @Test
  void aLogOfAWholePcGivesOnlyTheSensorsOfOneGpu() {
    Trace trace =
        read(
            "gpu",
            "Time,Core 0 Power [W],Core Usage (avg) [%],GPU Clock [MHz],Temp3 [C],Fan [RPM],"
                + "GPU Core Power [W],GPU Chip Power [W],GPU Clock [MHz]~9:0:8,5.5,17,300,108,900,70.5,90.5,1160");

    assertThat(firstValues("gpu", trace)).isEqualTo("90.5 1160");
    assertThat(trace.allDoubts()).anyMatch(doubt -> doubt.contains("has 2 GPUs"));
    assertThat(firstValues("gpu", read("gpu", "time,power [W],core 0 temp~9:0:8,90.5,40")))
        .isEqualTo("90.5");
  }

  @Test
  void aSecondRecordingMayHaveItsColumnsInAnotherOrder() {
    Trace trace =
        read(
            "gpu",
            "Date,power [W],temp [C]~2026-05-02 08:00:00,110.5,60~Date,temp [C],fan,power [W]~2026-05-02 09:00:00,70,3,227.2~");

    assertThat(only(trace).value(0, 1)).isEqualTo(227_200);
    assertThat(trace.notes()).anyMatch(note -> note.contains("matched by name"));
  }

  @Test
  void aDateThatFitsBothOrdersIsInDoubt() {
    assertThat(read("weather", "Date,temperature [C]~04/07/2026 10:00,20").allDoubts())
        .anyMatch(doubt -> doubt.contains("which number is the day"));
  }
}
