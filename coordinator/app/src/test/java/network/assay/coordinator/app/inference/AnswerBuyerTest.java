package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.wire.AnswerVerdict;
import org.junit.jupiter.api.Test;

class AnswerBuyerTest {
  private static Optional<String> fault(String... refusals) {
    return AnswerBuyer.deviceFault(
        Stream.of(refusals)
            .map(reason -> AnswerVerdict.newBuilder().setRefusal(reason).build())
            .toList(),
        1);
  }

  @Test
  void junkProposalsAndOneLyingOracleCauseNoFurtherPurchase() {
    assertThat(fault("TOO_MANY_PROPOSALS", "TOO_MANY_PROPOSALS", "NOT_JUDGED", "WRONG_LOGITS"))
        .isEmpty();
  }

  @Test
  void aFaultThatAnHonestOracleConfirmsDoes() {
    assertThat(fault("WRONG_LOGITS", "", "WRONG_ANSWER", "NOT_JUDGED")).hasValue("WRONG_LOGITS");
  }
}
