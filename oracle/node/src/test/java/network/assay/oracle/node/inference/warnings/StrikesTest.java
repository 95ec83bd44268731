package network.assay.oracle.node.inference.warnings;

import static network.assay.oracle.node.inference.warnings.Strikes.Consequence.PENALTY;
import static network.assay.oracle.node.inference.warnings.Strikes.Consequence.REFUND;
import static network.assay.oracle.node.inference.warnings.Strikes.Consequence.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.oracle.node.store.WarningStore;
import org.junit.jupiter.api.Test;

/** With this bond, the threshold is 500 and the allowance 2,000. */
class StrikesTest {
  private static final long VOTE_S = 1_000;
  private static final long PERIOD_S = 100_000;
  private static final InferenceParams PARAMS =
      new InferenceParams(BigInteger.valueOf(100_000), 1, 1, VOTE_S, 1, 1, PERIOD_S, 100, 2);

  private final List<WarningStore.Strike> stored = new ArrayList<>();
  private Strikes strikes = new Strikes(PARAMS, stored);
  private long requests;
  private long nowS;

  private Strikes.Failed answer(long prompt, long price, boolean sampled) {
    return new Strikes.Failed(
        Keccak.hashUtf8("request " + requests++), prompt, BigInteger.valueOf(price), nowS, sampled);
  }

  private Strikes.Consequence judge(Strikes.Failed answer) {
    return strikes.judge(answer, nowS, stored::add);
  }

  /** Judges so many answers to new prompts. */
  private List<Strikes.Consequence> sample(int count, long price) {
    return Stream.generate(() -> judge(answer(requests, price, true))).limit(count).toList();
  }

  @Test
  void replaysAndUnsampledAnswersNeverWarnAndUseNoAllowance() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(judge(answer(i % 2, 1_000_000, true))).isEqualTo(REFUND);
      assertThat(judge(answer(i, 1_000_000, false))).isEqualTo(REFUND);
    }
    assertThat(strikes.isWarningDue()).isFalse();
    assertThat(stored).hasSize(2);
    strikes.warn(nowS);
    assertThat(sample(5, 500)).containsExactly(REFUND, REFUND, REFUND, REFUND, PENALTY);
  }

  @Test
  void manyPromptsWarnOnlyOnceTheirPriceReachesTheThreshold() {
    assertThat(sample(49, 10)).containsOnly(REFUND);
    assertThat(strikes.isWarningDue()).isFalse();
    assertThat(sample(1, 10)).containsOnly(REFUND);
    assertThat(strikes.isWarningDue()).isTrue();
  }

  @Test
  void tinyAnswersWeighOnlyTheirPrice() {
    BigInteger price = BigInteger.valueOf(30);
    assertThat(new WarningRules(BigInteger.valueOf(100_000_000)).weight(price)).isEqualTo(price);
  }

  @Test
  void beyondTheAllowanceAVoteWaitsForTheWarningAndWithoutOneRefunds() {
    assertThat(sample(7, 500)).containsOnly(REFUND);
    assertThat(sample(1, 500)).containsOnly(WAIT);
    nowS += VOTE_S + 1;
    assertThat(sample(1, 500)).containsOnly(REFUND);
  }

  @Test
  void anExcusedAnswerStaysExcusedAndARestartRenewsNothing() {
    assertThat(sample(6, 500)).containsOnly(REFUND);
    Strikes.Failed last = answer(99, 500, true);
    assertThat(judge(last)).isEqualTo(REFUND);
    strikes = new Strikes(PARAMS, stored);
    strikes.warn(nowS);
    assertThat(judge(last)).isEqualTo(REFUND);
    assertThat(sample(1, 1)).containsOnly(PENALTY);
  }

  @Test
  void aSaleAfterTheWarningCostsThePenaltyAlthoughAllowanceIsLeft() {
    strikes.warn(nowS);
    nowS = WarningRules.GRACE_S;
    Strikes.Failed before = answer(1, 10, true);
    nowS++;
    assertThat(judge(answer(2, 10, true))).isEqualTo(PENALTY);
    assertThat(judge(answer(3, 10, false))).isEqualTo(PENALTY);
    assertThat(judge(before)).isEqualTo(REFUND);
  }

  @Test
  void strikesExpireOnlyWithoutAWarning() {
    assertThat(sample(3, 500)).containsOnly(REFUND);
    assertThat(strikes.expire(PERIOD_S - 1)).isEmpty();
    Strikes warned = new Strikes(PARAMS, stored);
    warned.warn(0);
    assertThat(warned.expire(PERIOD_S)).isEmpty();
    assertThat(strikes.expire(PERIOD_S)).hasSize(3);
    assertThat(strikes.isWarningDue()).isFalse();
  }

  @Test
  void requestedAuditsCostThePenaltyOnlyOnceTheAllowanceIsExceeded() {
    strikes.warn(nowS);
    assertThat(sample(4, 500)).containsOnly(REFUND);
    assertThat(judge(answer(1, 500, false))).isEqualTo(REFUND);

    assertThat(sample(1, 500)).containsOnly(PENALTY);
    assertThat(judge(answer(2, 500, false))).isEqualTo(PENALTY);
  }
}
