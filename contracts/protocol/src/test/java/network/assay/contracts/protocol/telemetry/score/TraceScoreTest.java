package network.assay.contracts.protocol.telemetry.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule on a short series, one reading a minute. A row is "a" or "a/b". */
class TraceScoreTest {
  private static TraceScore score(String rule, String rows) {
    String file =
        """
        {"version": 1, "name": "test", "description": "Two fields.", "periodS": 60,
         "stakeDollars": 0, "minimumGrade": "signed",
         "fields": [{"name": "a", "decimals": 3}, {"name": "b", "decimals": 3}], "rules": [%s]}
        """
            .formatted(rule.replace('\'', '"'));
    DeviceClass type = DeviceClass.parse(file.getBytes(StandardCharsets.UTF_8));
    Series.Builder series = Series.builder(type);
    long timeMs = 0;
    for (String row : rows.split(" ", -1)) {
      String[] values = row.split("/", -1);
      for (int field = 0; field < values.length; field++) {
        series.put(timeMs, type.fields().get(field).name(), new BigDecimal(values[field]));
      }
      timeMs += 60_000;
    }
    return Objects.requireNonNull(TraceScore.of(type, Map.of("one", series.build())).get("one"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'range','min':0,'max':5|0 5 5.001 -1 1e30|2, 3, 4
          'range','min':0,'max':5,'when':{'field':'b','above':0}|9/1 9/0 9|0
          'range','min':0,'max':5,'unless':{'field':'b','above':0}|9/1 9/0 9|1, 2
          'step','max':2,'perMinute':1|0 3 6.001 7|2
          'step','max':2|0 9 0 9 9 8 0 1|1, 3, 4, 5
          'step','max':5,'timesPeak':1|4 8 16 2 15 50 14|5
          'counter','perMinute':10|100 110 121 125 3 9|2
          'counter','perMinute':10|100 110 60 70|2
          'linear','by':'b','factor':1.5,'offset':1|4/2 4.001/2 99|1
          'flat','readings':3|1 1 2 2 2 3|3, 4
          'flat','readings':2,'seconds':180|1 1 1 2 2 2 2|4, 5, 6
          'flat','readings':2,'timesUsual':3|1 2 3 4 5 5 5|5, 6
          'flat','readings':2,'timesUsual':3|1 1 2 2 3 3 4 4 5 5 5|``
          'flat','readings':3,'catchUp':true|1 2 3 4 4 4 4 8 9 10 10 10 11|4, 5, 6
          'flat','readings':3,'belowPeak':true|1 9 9 9 5 5 5|5, 6
          'flat','readings':3,'coarseAt':1|1 2 2 2 3|``
          'flat','readings':3,'coarseAt':1|1.1 2 2 2 3|2, 3
          'copy','distinct':4|1 7 3 9 0 1 7 3 9 5|5, 6, 7, 8
          'copy','distinct':4|1 2 1 2 1 2 1 2 1 2 1 2|``
          'copy','distinct':4|1 7 3 9 0 1 7 7 3 9|``
          """)
  void flagsExactlyTheseRows(String rule, String rows, String flagged) {
    assertThat(score("{'field':'a','rule':" + rule + "}", rows).flagged())
        .hasToString("{" + flagged + "}");
  }

  @ParameterizedTest
  @CsvSource({"0/0 1/0, 111195", "60/10 60/11, 55597", "0/179.5 0/-179.5, 111195"})
  void measuresDistancesWithinOnePerCent(String rows, int metres) {
    String rule = "{'rule':'speed','latitude':'a','longitude':'b','metres':10,'metresPerSecond':1}";
    Deduction deduction = score(rule, rows).deductions().getFirst();

    assertThat(deduction.value().intValue()).isBetween(metres * 99 / 100, metres * 101 / 100);
    assertThat(deduction.limit()).isEqualTo(BigDecimal.valueOf(70));
  }

  @Test
  void aGoodReadingAfterAFaultIsNotAJump() {
    String rules =
        "{'rule':'step','field':'a','max':1,'perMinute':1},{'rule':'flat','field':'a','readings':4},"
            + "{'rule':'range','field':'a','min':0,'max':50}";
    TraceScore score = score(rules, "1 99 2 2 2 2 7 8");

    assertThat(score.deductions()).extracting(Deduction::rule).containsExactly("range", "flat");
    assertThat(score.quality()).isEqualTo(500);
  }
}
