package network.assay.agent.app.inference;

import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sales with the settings that {@code init} writes, while one of four oracles is down. */
class OracleOutageTest extends ProviderTestBase {
  private static final String NO_SPARE = "inference.spareOracles requires 4";

  enum Outage {
    REFUSES,
    HANGS,
    STARTS,
    ENGINE_FAILS
  }

  @BeforeEach
  void configure() {
    provider.spareOracles = 1;
    provider.sellDuringOutages = true;
    provider.trialBeforeFull = true;
    provider.trials.passes = true;
    provider.modelName = "test/echo";
    provider.catalog = List.of(Provider.checkpoint(true));
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.VLLM_GPU, InferenceTier.FULL, 1, 20));
    provider.oracles.forEach(oracle -> oracle.modelRules = List.of(InferenceRules.RATIOS));
  }

  private FakeOracle spare() {
    return provider.oracles.getLast();
  }

  private void begin(Outage outage) {
    switch (outage) {
      case REFUSES -> spare().listingStatus = Status.UNAVAILABLE;
      case HANGS -> spare().behaviour = FakeOracle.Behaviour.SILENT;
      case STARTS -> spare().downModels = List.of(Bytes32.ZERO);
      case ENGINE_FAILS -> spare().downModels = List.of(Provider.MODEL);
    }
    spare().models = List.of();
  }

  /** Lets every earlier answer of the spare expire. */
  private void outlastListings() {
    for (int i = 0; i < 4; i++) {
      int before = spare().listings.get();
      market.skip(31);
      Provider.until(
          "the next call",
          () -> {
            market.skip(1);
            return spare().listings.get() > before;
          });
    }
  }

  private void awaitFullOffer(int contextTokens) {
    Provider.until(
        "the offer",
        () ->
            provider.service().health().isUp()
                && coordinator.offers.stream()
                    .anyMatch(offer ->
                        offer.getTier().equals("full")
                            && offer.getRules() == InferenceRules.RATIOS
                            && offer.getContextTokens() == contextTokens));
  }

  @ParameterizedTest
  @EnumSource
  void anAgentThatStartsMeanwhilePassesItsTrialAndSells(Outage outage) {
    begin(outage);
    provider.launch();
    awaitFullOffer(20);
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSES", "ENGINE_FAILS"})
  void theOfferKeepsItsTerms(Outage outage) {
    spare().contextTokens = 16;
    provider.launch();
    awaitFullOffer(16);

    begin(outage);
    outlastListings();

    awaitFullOffer(16);
  }

  @Test
  void anOracleWithoutTheModelIsNoSpareEvenAfterItStops() {
    spare().models = List.of();
    provider.launch();
    provider.awaitProblem(NO_SPARE);

    begin(Outage.REFUSES);
    outlastListings();

    provider.awaitProblem(NO_SPARE);
  }

  @Test
  void anOracleThatAuditsNothingIsNoSpare() {
    spare().listingStatus = Status.UNIMPLEMENTED;
    provider.launch();
    Provider.until("a second call", () -> spare().listings.get() > 1);
    provider.awaitProblem(NO_SPARE);
  }

  @Test
  void withoutTheSettingAnOutageStopsSales() {
    provider.sellDuringOutages = false;
    begin(Outage.REFUSES);
    provider.launch();
    Provider.until("a second call", () -> spare().listings.get() > 1);
    provider.awaitProblem("set inference.sellDuringOutages");
  }

  @Test
  void twoOutagesStopSales() {
    begin(Outage.REFUSES);
    provider.oracles.getFirst().listingStatus = Status.UNAVAILABLE;
    provider.launch();
    Provider.until("a second call", () -> spare().listings.get() > 1);
    provider.awaitProblem(
        "Only 2 of the 4 required oracles have loaded the model. Ask the operators");
  }
}
