package network.assay.oracle.tools.device.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VendorFilesTest {
  private static final Path INPUTS = TestInputs.path("devices");

  private static CheckReport check(String className, String text, Map<String, String> renames) {
    DeviceClass type = UserFiles.deviceClass(className);
    return CheckReport.of(
        type,
        TraceReader.read(
            text.replace('~', '\n').getBytes(UTF_8), "trace", type, ZoneOffset.UTC, renames));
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
          gpu-amd-smi-metric.csv, 2, 8, 610 94 61
          gpu-amd-smi-monitor.txt, 2, 8, 210 91 58 2100
          gpu-dcgm-exporter.prom, 2, 2, 231.5 96 55
          gpu-dcgmi-dmon.txt, 2, 8, 231.512 95 55
          gpu-nvidia-smi.xml, 1, 1, 212.4 93 61
          gpu-rocm-smi.csv, 2, 8, 240 90 51 9216
          solar-three-phase.csv, 1, 4, 6000 21000000
          vehicle-two-brackets.csv, 1, 3, 48 11 30 0
          weather-day-of-year.csv, 1, 4, 12.1 70
          weather-ecowitt.csv, 1, 4, 12.1 70 99010 1 200 410.5
          weather-logger-suffixes.csv, 1, 3, 17.21 64.2 100410 2.1
          weather-missing-marker.csv, 1, 6, 12.1 70
          weather-weewx-us.csv, 1, 4, 5.111 70 99898.5 4.02 200 0
          weather-whole-fahrenheit.csv, 1, 22, 7.778 84 101600
          """)
  void readsAFileWithoutDoubt(String file, int devices, int readings, String values)
      throws IOException {
    CheckReport report =
        check(file.replaceFirst("-.*", ""), Files.readString(INPUTS.resolve(file)), Map.of());
    assertThat(report.devices()).hasSize(devices).allMatch(device -> device.quality() == 1000);
    assertThat(report.readings()).isEqualTo(readings);
    assertThat(report.doubts()).isEmpty();
    assertThat(first(report)).isEqualTo(values);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gpu|2|36 53|WARNING: x~{"card0":{"Average Graphics Package Power (W)":"36.0","0":"a","Temperature (Sensor edge) (C)":"53"},"card1":{"Average Graphics Package Power (W)":"7"}}
          gpu|2|34 9|[{"gpu":0,"power":{"socket_power":{"value":34,"unit":"W"}},"vram_used":{"value":9,"unit":"MB"}}]~[{"gpu":0,"power":{"socket_power":35}}]~[{"gp
          gpu|1|6 7 43|=====~=====~Device  IDs  Temp  Power  GPU%~=====~0  0x1,   5  43.0°C  6.0W  7%~=====
          gpu|1|199|GPU  POWER  PCIE_BW~  0  199 W  N/A Mb/s~~PROCESS INFO:~GPU PID~  0  77
          gpu|1|8|<!DOCTYPE a [<!ENTITY e "9">]><nvidia_smi_log><gpu><power_readings><power_draw>8 W</power_draw></power_readings><temperature><gpu_temp>&e;</gpu_temp></temperature></gpu></nvidia_smi_log>
          gpu|2|5|DCGM_FI_DEV_POWER_USAGE{gpu="0"} 5~DCGM_FI_DEV_POWER_USAGE{gpu="0"} 6
          solar|2|1000|Date/Time,Energy Produced (Wh)~2026-05-01 10:00,250~2026-05-01 10:15,260
          solar|1|9999|time,power (W)~1778580000,9999~1778580900,-9999.0
          weather|1|11 70|,,In,Hi,Temp,In,Out~Date,Time,Temp,Temp,Out,Hum,Hum~05/19/26,7:00 p,21,12,11,40,70
          weather|1|11|time,Temperature (Indoor) (°C),Temperature (Roof) (°C)~1778580000,21,11
          """)
  void readsOtherLayouts(String className, int readings, String values, String text) {
    CheckReport report = check(className, text, Map.of());
    assertThat(report.readings()).isEqualTo(readings);
    assertThat(first(report)).isEqualTo(values);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          weather|time,temp~1778580000,41
          weather|time,temp~1778580000,71
          solar|time,Pac1 (W),Pac2 (W)~1778580000,5,6
          solar|time,power 1,power 2~1778580000,5,6
          vehicle|time,lat,lon,speed (furlongs)~1778580000,48,11,50
          gpu|2026/01/31 13:05:00, 61, 56.38 W
          """)
  void thePrintedOptionsSettleEveryDoubt(String className, String text) {
    CheckReport guess = check(className, text, Map.of());
    Map<String, String> renames = new HashMap<>();
    assertThat(guess.doubts()).isNotEmpty();
    guess
        .doubts()
        .forEach(doubt ->
            Pattern.compile("--map '(\\d+)=([^']+)'")
                .matcher(doubt)
                .results()
                .limit(1)
                .forEach(option -> renames.put(option.group(1), option.group(2))));
    CheckReport settled = check(className, text, renames);
    assertThat(settled.doubts()).isEmpty();
    assertThat(first(settled)).isEqualTo(first(guess));
  }

  @Test
  void theFirstLineSaysIfNothingCounts() {
    assertThat(check("weather", "time,humidity~1778580000,50", Map.of()).text().getFirst())
        .startsWith("No reading counts");
  }

  @Test
  void aFrozenCoarseSensorIsStillCaught() {
    String rows =
        IntStream.range(0, 60)
            .mapToObj(row ->
                "~%d,%d,%d"
                    .formatted(1_778_580_000 + 900 * row, 40 + Math.min(row, 5), 60 + row % 7))
            .collect(Collectors.joining());
    assertThat(check("weather", "time,temp_f,humidity" + rows, Map.of()).flagged()).isEqualTo(54);
  }
}
