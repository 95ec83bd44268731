package network.assay.agent.app.inference;

import static network.assay.agent.app.inference.Provider.until;
import static org.assertj.core.api.Assertions.assertThat;

import network.assay.contracts.protocol.inference.InferenceSession;
import org.junit.jupiter.api.Test;

class LatePayTest extends ProviderTestBase {
  private InferenceSession sell() {
    InferenceSession session = provider.open(1_000);
    assertThat(provider.ask(session, "hi").response().amount()).isEqualTo(20);
    return session;
  }

  @Test
  void overduePayDegradesHealthUntilItArrives() {
    market.cleared = false;
    provider.start();
    sell();
    provider.commitWindow();

    market.skip(2 * FakeMarket.PARAMS.holdS() + FakeMarket.PARAMS.voteS() + 2);
    provider.awaitProblem("The oracles have not cleared it");

    market.cleared = true;
    until("the pay", () -> provider.service().status().windows() == 0);
    until("health", () -> provider.service().health().isUp());
  }

  @Test
  void aFormerCommitteeThatCertifiesNothingDoesNotPauseSales() {
    provider.start();
    sell();
    provider.oracles.forEach(oracle -> oracle.behaviour = FakeOracle.Behaviour.NOT_READY);
    market.skip(Provider.WINDOW_S);
    provider.awaitOffers(0);

    market.epoch = 2;
    market.skip(11);

    provider.awaitOffers(1);
  }
}
