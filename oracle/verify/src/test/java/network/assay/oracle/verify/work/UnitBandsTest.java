package network.assay.oracle.verify.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class UnitBandsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"distances":{"a":0.3}}       | {}                              | Accepted
          {"distances":{"a":0.4}}       | {"distances":{"a":0.1}}         | Rejected
          {"distances":{"a":0.4}}       | {"distances":{"a":0.2}}         | Accepted
          {"distances":{"a":1e999}}     | {"distances":{"a":0}}           | Rejected
          {"distances":{"a":9,"b":0}}   | {"distances":{"a":0,"b":0.4}}   | Inconclusive
          {"distances":{"a":9}}         | {"error":"out of memory"}       | Inconclusive
          {"distances":{"other":0}}     | {}                              | Inconclusive
          {"distances":{"a":"0"}}       | {}                              | Inconclusive
          {"distances":{}}              | {}                              | Inconclusive
          {"invalid":"not a PNG file"}  | {}                              | Rejected
          """)
  void onlyWorkThatRepeatsCanBeFraud(String compare, String noise, String finding) {
    assertThat(
            UnitBands.judge(
                    Map.of("a", 0.3, "b", 0.3),
                    action ->
                        JsonMapper.shared().readTree(action.equals("noise") ? noise : compare))
                .getClass()
                .getSimpleName())
        .isEqualTo(finding);
  }
}
