package network.assay.contracts.protocol.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import network.assay.contracts.protocol.ProtocolException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceClassTest {
  private static String shipped(String name) {
    return new String(DeviceClasses.builtIn(name).orElseThrow().file(), StandardCharsets.UTF_8);
  }

  @Test
  void everyShippedClassFitsSixtyLinesAndTheExamplesAreSelfReported() {
    for (String name : DeviceClasses.NAMES) {
      DeviceClass type = DeviceClasses.builtIn(name).orElseThrow();
      assertThat(type.name()).isEqualTo(name);
      assertThat(shipped(name).lines().count()).isLessThanOrEqualTo(60);
      assertThat(type.selfReported())
          .isEqualTo(DeviceClasses.NAMES.indexOf(name) >= 4 && !name.startsWith("measured-"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "version": 1|"version": 2|version as an integer from 1 to 1
          "version": 1,|"version": 1|valid JSON on line 3
          "periodS": 300|"periodS": 7|periodS as a divisor of 300
          "selfReported"|"selfreported"|got selfreported
          "min": 1,|"min": 3000000,|rules[0].max as a number that is not below min
          "min": 1,|"min": 1.5,|rules[0].min as a number of up to 15 digits with 0 decimals
          "min": 1,|"min": 1e999999999,|rules[0].min as a number with an exponent
          "by": "capacity"|"by": "size"|rules[2].by as one of [capacity, used, served]
          "rule": "counter"|"rule": "count"|rules[3].rule as one of [range
          "name": "served"|"name": "used"|fields[2].name as a name that no other field has
          "perMinute": 72000|"perMinute": -1|not negative
          "unit": "MiB"|"measured": "speed"|fields[2].measured as one of [uptime
          "unit": "MiB"|"measured": "upload"|rules[3].field as one of [capacity, used]
          "selfReported": true|"rewardField": "used"|rewardField as a measured download or upload
          """)
  void refusesAFileAndNamesTheMember(String from, String to, String cause) {
    byte[] file = shipped("storage").replace(from, to).getBytes(StandardCharsets.UTF_8);

    assertThatThrownBy(() -> DeviceClass.parse(file))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void aShortScheduleScalesTheSamplingPeriodDownToOneSecond() {
    Schedule schedule = new Schedule(4, 16);

    assertThat(schedule.periodMs(DeviceClasses.builtIn("weather").orElseThrow())).isEqualTo(12_000);
    assertThat(schedule.periodMs(DeviceClasses.builtIn("gpu").orElseThrow())).isEqualTo(1000);
    assertThat(schedule.hourDeadlineS(10)).isEqualTo(180);
    assertThatThrownBy(() -> new Schedule(7, 16)).hasMessageContaining("whole slots");
  }
}
