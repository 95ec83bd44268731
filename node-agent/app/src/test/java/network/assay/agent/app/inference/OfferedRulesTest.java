package network.assay.agent.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import org.junit.jupiter.api.Test;

class OfferedRulesTest extends ProviderTestBase {
  private static final int REDUCED =
      new InferenceRules(InferenceRules.VERSION, InferenceTier.REDUCED).flags();

  @Test
  void aReducedEngineServesOnlyRequestsThatSignItsTier() {
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.VLLM_GPU, InferenceTier.REDUCED, 1, 16));
    provider.start();
    InferenceSession session = provider.open(1_000);

    var offer = coordinator.offers.getFirst();
    assertThat(
            offer.getTier()
                + " "
                + offer.getSampler()
                + " "
                + offer.getContextTokens()
                + " "
                + offer.getRules())
        .isEqualTo("reduced vllm-gpu 16 2");
    assertThat(provider.ask(session, "hi").error()).isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", InferenceRules.FULL.flags())).error())
        .isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED + 16)).error())
        .isEqualTo("400 INVALID_REQUEST");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED)).response().amount())
        .isEqualTo(20);
  }

  @Test
  void aPromptBeyondTheDevicesContextIsRefusedBeforeItRuns() {
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.LLAMA, InferenceTier.FULL, 1, 10));
    provider.start();
    assertThat(provider.ask(provider.open(1_000), "hi").error())
        .isEqualTo("400 CONTEXT_LENGTH_EXCEEDED");
    assertThat(provider.engine.runs).hasValue(0);
  }

  @Test
  void releasedOraclesGetOnlyWhatTheyCanAudit() {
    provider.oracles.subList(0, 2).forEach(oracle -> oracle.rules = 0);
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.LLAMA, InferenceTier.NONE, 1, 20));
    provider.launch();
    provider.awaitProblem("only llama.cpp build 9222");

    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.LLAMA_9222, InferenceTier.NONE, 1, 20));
    provider.awaitOffers(1);
    assertThat(coordinator.offers.getFirst().getRules()).isZero();
  }
}
