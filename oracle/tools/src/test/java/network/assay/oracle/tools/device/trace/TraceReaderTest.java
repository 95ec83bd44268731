package network.assay.oracle.tools.device.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.StringJoiner;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TraceReaderTest {
  private static final DeviceClass GPU = UserFiles.deviceClass("gpu");
  private static final DeviceClass WEATHER = UserFiles.deviceClass("weather");

  private static Trace read(DeviceClass type, String text) {
    byte[] bytes = text.replace("~", "\n").getBytes(StandardCharsets.UTF_8);
    return TraceReader.read(bytes, "trace.csv", type, ZoneOffset.UTC);
  }

  private static Series only(Trace trace) {
    assertThat(trace.devices()).hasSize(1);
    return trace.devices().values().iterator().next();
  }

  private static String value(DeviceClass type, Series series, String field, int row) {
    int index = type.indexOf(field);
    return type.fields().get(index).decimal(series.value(index, row)).toPlainString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "time,temperature~2026-01-31T13:05:00Z,21.5",
        "time,temperature~2026-01-31 14:05:00+01:00,21.5",
        "time,temp_f~1769864700,70.7",
        "ts,Air Temperature [K]~1769864700000,294.65",
        "Datum;Zeit;Temperatur (°C)~31.01.2026;13:05;21,5",
        "Date\tTime\tOutdoor Temp~1/31/26\t1:05 PM\t21.5 °C",
        "MESS_DATUM;Lufttemperatur~202601311305;  21.5",
        ",temperature_2m~\"Jan 31, 2026 1:05:00 pm\",\"21,5\"",
        "Year,DOY,HHMM,temp~2026,31,1305,21.5",
        "Date,Time,temp~1/31/26,1:05 p,21.5",
        "UNIXTime,Data,temp~1769864700,1/31/2026 12:00:00 AM,21.5",
        "year,month,day,hour,minute,temp_air~2026,1,31,13,5,2.15E1",
        "Station export~Latitude,51.0~~time,dew point,temp~,°C,°F~31-Jan-2026 13:05,3,70.7~,,",
        "sep=;~\ufefftime;temp~2026/01/31 13:05:00.000;294.65"
      })
  void readsOneReadingHoweverItIsWritten(String text) {
    Series series = only(read(WEATHER, text));

    assertThat(Instant.ofEpochMilli(series.timeMs(0))).hasToString("2026-01-31T13:05:00Z");
    assertThat(value(WEATHER, series, "temperature", 0)).isEqualTo("21.5");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "timestamp, power.limit [W], temperature.memory, temperature.gpu, utilization.gpu [%],"
            + " power.draw [W]~2026/01/31 13:05:00.123, 700.00 W, N/A, 61, [N/A], 1056.38 W",
        "2026/01/31 13:05:00.123, NVIDIA H200, [N/A], 61, 1056.38 W",
        "#Date  Time  gpu  pwr gtemp~#YYYYMMDD HH:MM:SS Idx W C~ 20260131  13:05:00  0 1056.38 61",
        "time,gpuTemp,power_mW~0.5,61,1056380",
        "time;temperature_C;power_W~13:05:00;61,0;1.056,38"
      })
  void readsGpuLogs(String text) {
    Series series = only(read(GPU, text));

    assertThat(value(GPU, series, "DCGM_FI_DEV_POWER_USAGE", 0)).isEqualTo("1056.38");
    assertThat(value(GPU, series, "DCGM_FI_DEV_GPU_TEMP", 0)).isEqualTo("61");
    assertThat(series.has(GPU.indexOf("DCGM_FI_DEV_GPU_UTIL"), 0)).isFalse();
  }

  @Test
  void readsWhatPowerShellRedirects() {
    byte[] bytes = "\ufefftime,power\r\n1769864700,5\r\n".getBytes(StandardCharsets.UTF_16LE);

    assertThat(only(TraceReader.read(bytes, "log", GPU, ZoneOffset.UTC)).value(0, 0))
        .isEqualTo(5000);
  }

  @ParameterizedTest
  @CsvSource({"index, 'a,b'", "Vlinder, 'a,b'"})
  void separatesDevicesByANamedColumnOrByRepeatedTimes(String heading, String names) {
    StringJoiner text = new StringJoiner("~").add("id,time,temp," + heading);
    for (int row = 0; row < 20; row++) {
      text.add(row + "," + (1_769_864_700 + row % 10) + ",20," + (row < 10 ? "a" : "b"));
    }

    assertThat(String.join(",", read(WEATHER, text.toString()).devices().keySet()))
        .isEqualTo(names);
  }

  @Test
  void separatesCardsThatNoColumnNames() {
    StringJoiner text = new StringJoiner("~").add("timestamp, power.draw [W]");
    for (int row = 0; row < 12; row++) {
      text.add("2026/01/31 13:05:0" + row / 3 + ".00" + row % 3 + ", " + (100 + row % 3));
    }
    Trace trace = read(GPU, text.toString());

    assertThat(trace.devices()).containsOnlyKeys("0", "1", "2");
    assertThat(Objects.requireNonNull(trace.devices().get("2")).value(0, 3)).isEqualTo(102_000);
  }

  @Test
  void saysWhatItAssumedAndSkipped() {
    Trace trace =
        read(
            WEATHER,
            "time,temp,pressure,uv~01/02/2026 23:55,1,1013,0~02/02/2026 00:00,warm,1013,0"
                + "~time,temp,pressure,uv~soon,3,1013,0~02/02/2026 00:10,4");

    assertThat(only(trace).timeMs(1) - only(trace).timeMs(0)).isEqualTo(300_000);
    assertThat(trace.notes())
        .containsExactly(
            "The dates are ambiguous and were read day first.",
            "\"pressure\" states no unit and was read as hPa.",
            "Not used: \"uv\".",
            "Skipped incomplete last row: 1, first on line 6.",
            "Skipped unreadable values of \"temp\": 1, first on line 3: \"warm\".",
            "Skipped rows without a readable time: 1, first on line 5: \"soon\".");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ~|the file is empty
          time,temp|no row holds a number
          time,colour~1769864700,3|no column holds a field of class weather
          time,temp~yesterday,3|"yesterday", which is not a time
          time,temp~1769864700,3,5|Quote decimal commas
          time,temp~1769864700,"3|line 2
          """)
  void refusesAFileAndSaysWhy(String text, String cause) {
    assertThatThrownBy(() -> read(WEATHER, text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("trace.csv", cause);
  }
}
