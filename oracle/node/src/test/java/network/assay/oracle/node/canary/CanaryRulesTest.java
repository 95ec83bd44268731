package network.assay.oracle.node.canary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.canary.Canary.Member;
import network.assay.oracle.node.canary.Canary.Standing;
import network.assay.oracle.node.cli.CanaryCommand;
import network.assay.oracle.node.error.OracleProblem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a run ends, and what it may cost. */
class CanaryRulesTest {
  private static Canary canary(VerdictCode right, VerdictCode decided, Standing... standings) {
    List<Member> members =
        IntStream.range(0, standings.length)
            .mapToObj(i ->
                new Member(
                    Address.of(Keccak.hashUtf8("oracle " + i).toArray(), 12),
                    standings[i],
                    Optional.empty()))
            .toList();
    return new Canary(
        "1", right, Optional.of(decided), members, new Canary.Evidence("0x", "0x", "0x"));
  }

  /** Standings of one member, in the right and in the wrong job, beside one who is right. */
  @ParameterizedTest
  @CsvSource({
    "RIGHT, RIGHT, 0",
    "SILENT, RIGHT, 0",
    "RIGHT, LATE, 0",
    "SILENT, SILENT, 5",
    "LATE, SILENT, 5",
    "RIGHT, WRONG, 4",
    "RIGHT, UNVERIFIED, 4",
    "WRONG, RIGHT, 4"
  })
  void theExitCodeSaysWhatIsWorst(Standing ofRight, Standing ofWrong, int code) {
    assertThat(
            CanaryCommand.code(
                List.of(
                    canary(VerdictCode.OK, VerdictCode.OK, Standing.RIGHT, ofRight),
                    canary(VerdictCode.FRAUD, VerdictCode.FRAUD, Standing.RIGHT, ofWrong))))
        .isEqualTo(code);
  }

  @Test
  void aCommitteeThatDecidesWronglyIsNamedThoughNobodyIsHeard() {
    assertThat(
            CanaryCommand.code(
                List.of(canary(VerdictCode.FRAUD, VerdictCode.OK, Standing.RIGHT, Standing.RIGHT))))
        .isEqualTo(CanaryCommand.SOMEBODY_WRONG);
  }

  @ParameterizedTest
  @ValueSource(longs = {20, 99_999, 100_000, 5_000_000})
  void whatARunCanTakeStaysWithinItsBudget(long budget) {
    for (MarketParams params : List.of(MarketParams.development(), MarketParams.testnet())) {
      long price = CanaryWallet.price(BigInteger.valueOf(budget), params).longValueExact();
      long lock = Math.ceilDiv(price * params.lockBps(), 10_000);
      long slash = price * params.slashBps() / 10_000;
      assertThat(2 * price + lock + Math.max(lock, slash)).isPositive().isLessThanOrEqualTo(budget);
    }
  }

  @Test
  void aBudgetThatBuysNoJobIsRefused() {
    assertThatThrownBy(() -> CanaryWallet.price(BigInteger.ONE, MarketParams.testnet()))
        .isInstanceOf(OracleProblem.class)
        .hasMessageContaining("too small");
  }
}
