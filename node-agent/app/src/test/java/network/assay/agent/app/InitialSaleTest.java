package network.assay.agent.app;

import static java.math.BigInteger.ONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class InitialSaleTest {
  /** An absent key means none, so only what init writes protects a new provider. */
  @Test
  void aNewAgentWaitsForOneSpareOracle() {
    assertThat(InitialSale.section(List.of("model"), ONE, ONE, ONE))
        .containsEntry("spareOracles", 1)
        .containsEntry("sellDuringOutages", true)
        .containsEntry("trialBeforeFull", true);
  }
}
