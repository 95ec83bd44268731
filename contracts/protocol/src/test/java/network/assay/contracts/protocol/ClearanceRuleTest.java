package network.assay.contracts.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.AuditReport;
import network.assay.contracts.protocol.inference.ClearanceRule;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.WindowUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClearanceRuleTest {
  private static final WindowUsage USAGE = new WindowUsage(Bytes32.ZERO, 10, 20, 1);
  private static final WindowUsage INFLATED = new WindowUsage(Bytes32.ZERO, 10, 2_000, 1);

  /**
   * The first f certifiers lie: they report every sample, long ago. The last one is not finished.
   */
  private static Map<Integer, AuditReport> reports(int f, WindowUsage claimed) {
    Map<Integer, AuditReport> reports = new HashMap<>();
    for (int i = 0; i < 2 * f; i++) {
      reports.put(
          i,
          i < f
              ? new AuditReport(claimed, 0xffffffffL, 0)
              : new AuditReport(USAGE, 1L << i, 5_000));
    }
    return reports;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 10})
  void aDemandedSampleBlocksUntilAnHonestCertifierHasFinishedIt(int f) {
    var rule = new ClearanceRule(f, reports(f, USAGE));
    assertThat(rule.decide(100, 600, Long.MAX_VALUE, _ -> false)).isEmpty();
    rule.reports().put(f, new AuditReport(USAGE, (1L << f) | (1L << (2 * f)), 5_000));
    rule.reports().merge(f, new AuditReport(USAGE, 1L << f, 5_000), AuditReport::merge);
    assertThat(rule.decide(100, 600, 5_000, _ -> false)).contains(USAGE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 10})
  void liarsCannotShortenTheWaitForASilentCertifier(int f) {
    var rule = new ClearanceRule(f, reports(f, USAGE));
    assertThat(rule.decide(100, 600, 5_600, _ -> true)).isEmpty();
    assertThat(rule.decide(5_001, 600, 5_601, _ -> true)).isEmpty();
    assertThat(rule.decide(100, 600, 5_601, _ -> true)).contains(USAGE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 10})
  void liarsNeitherInflateTheUsageNorBlockTheClearance(int f) {
    var rule = new ClearanceRule(f, reports(f, INFLATED));
    assertThat(rule.decide(100, 600, Long.MAX_VALUE, _ -> true)).isEmpty();
    rule.reports().put(2 * f, new AuditReport(USAGE, 1L << (2 * f), 5_000));
    assertThat(rule.decide(100, 600, 0, _ -> false)).contains(USAGE);
  }

  @Test
  void concurrentResponsesAreBusyOnce() {
    var tenSeconds =
        new InferenceResponse(
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            4_000,
            400,
            BigInteger.ONE,
            BigInteger.ZERO);
    var served =
        Stream.of(200, 105, 100).map(atS -> new WindowUsage.Served(atS, tenSeconds)).toList();
    assertThat(WindowUsage.of(Bytes32.ZERO, served))
        .isEqualTo(new WindowUsage(Bytes32.ZERO, 12_000, 1_200, 25));
  }
}
