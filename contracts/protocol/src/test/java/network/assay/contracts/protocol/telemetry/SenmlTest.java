package network.assay.contracts.protocol.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.ProtocolException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SenmlTest {
  private static final DeviceClass WEATHER = DeviceClasses.builtIn("weather").orElseThrow();
  private static final DeviceClass GPU = DeviceClasses.builtIn("gpu").orElseThrow();
  private static final long SLOT = 6_000_000;
  private static final long START_MS = 1_800_000_000_000L;

  private static SortedMap<String, Series> parse(String json, DeviceClass type) {
    byte[] payload = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    return Senml.parse(payload, type, Schedule.DEFAULT, SLOT);
  }

  @Test
  void resolvesBaseFieldsAndIgnoresUndeclaredNames() {
    String pack =
        "[{'n':'temperature','v':1.0005,'bn':'urn:dev:ow:10e2073a:','bt':1.8e9,'bv':20,'u':'Cel'},"
            + "{'n':'battery','v':3,'u':'V'},{'n':'note','vs':'x','other':[1]},"
            + "{'n':'temperature','t':299.9999,'v':-1.5}]";
    Series series = Objects.requireNonNull(parse(pack, WEATHER).get(""));

    assertThat(series.timesMs()).containsExactly(START_MS, START_MS + 299_999);
    assertThat(series.value(0, 0)).isEqualTo(21_000);
    assertThat(series.value(0, 1)).isEqualTo(18_500);
    assertThat(series.has(1, 0)).isFalse();
  }

  @Test
  void readsWhatItWroteForEachCard() {
    Series card =
        Series.builder(GPU)
            .put(START_MS + 10_500, "DCGM_FI_DEV_POWER_USAGE", new BigDecimal("56.381"))
            .put(START_MS, "DCGM_FI_DEV_POWER_USAGE", new BigDecimal("400"))
            .put(START_MS, "DCGM_FI_DEV_XID_ERRORS", BigDecimal.ZERO)
            .build();
    byte[] payload = Senml.write(GPU, Map.of("gpu0", card, "gpu1", card));

    SortedMap<String, Series> parts = Senml.parse(payload, GPU, Schedule.DEFAULT, SLOT);

    assertThat(parts).containsOnlyKeys("gpu0", "gpu1");
    assertThat(Objects.requireNonNull(parts.get("gpu1")).value(0, 1)).isEqualTo(56_381);
    assertThat(Senml.write(GPU, parts)).isEqualTo(payload);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {}|a JSON array
          []|a value for one of [temperature
          [1]|only objects
          [{'n':'temperature','v':1,'t':1.8e9}] []|nothing after
          [{'n':'temperature','v':1|valid JSON
          [{'n':'temperature','v':1}]|a Unix time in the slot
          [{'n':'temperature','v':1,'t':1800000300}]|a Unix time in the slot
          [{'n':'temperature','v':'1','t':1.8e9}]|v as a number
          [{'n':'temperature','vb':3,'t':1.8e9}]|valid JSON
          [{'n':'temperature','v':1,'t':1e999999999}]|exponent
          [{'n':'temperature','v':1e99999999999,'t':1.8e9}]|MALFORMED_READINGS
          [{'n':'temperature','v':1,'t':1.8e9,'u':'K'}]|temperature in Cel
          [{'bn':'temperature','v':1,'bt':1.8e9},{'v':2}]|for each time (record 2)
          [{'x_':1}]|mandatory extension
          [{'bver':11}]|version 10
          [{'x':[[[[[[1]]]]]]}]|valid JSON
          """)
  void refusesAPackWithItsCause(String pack, String cause) {
    assertThatThrownBy(() -> parse(pack, WEATHER))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void boundsBytesReadingsAndParts() {
    StringJoiner readings = new StringJoiner(",", "[{'bn':'temperature','bt':1.8e9},", "]");
    IntStream.rangeClosed(0, 600).forEach(i -> readings.add("{'v':1,'t':" + i + "e-1}"));
    StringJoiner parts = new StringJoiner(",", "[{'bt':1.8e9},", "]");
    IntStream.range(0, 17).forEach(i -> parts.add("{'v':1,'n':'" + i + "/DCGM_FI_DEV_GPU_TEMP'}"));

    assertThatThrownBy(() -> parse(readings.toString(), WEATHER)).hasMessageContaining("600");
    assertThatThrownBy(() -> parse(parts.toString(), GPU)).hasMessageContaining("16 parts");
    assertThatThrownBy(() -> parse(" ".repeat(65_537), GPU)).hasMessageContaining("TOO_LONG");
  }
}
