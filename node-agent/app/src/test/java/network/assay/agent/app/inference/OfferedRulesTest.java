package network.assay.agent.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.service.AssayVersion;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        .isEqualTo("reduced vllm-gpu 16 3");
    assertThat(offer.getVersion()).isEqualTo(AssayVersion.NUMBER);
    assertThat(provider.ask(session, "hi").error()).isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", InferenceRules.FULL.flags())).error())
        .isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED + 16)).error())
        .isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED + 32)).error())
        .isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED + 48)).error())
        .isEqualTo("400 INVALID_REQUEST");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED)).response().amount())
        .isEqualTo(20);
  }

  @Test
  void aModelWithASurchargeChargesItAndRefusesOlderRules() {
    Manifest manifest = Provider.LISTING.manifest().withSurcharge(new Surcharge(40));
    provider.catalog = List.of(new ListedModel(Provider.MODEL, Address.ZERO, manifest));
    provider.start();
    InferenceSession session = provider.open(1_000);
    int newest = new InferenceRules(InferenceRules.NEWEST, InferenceTier.NONE).flags();

    assertThat(coordinator.offers.getFirst().getRules()).isEqualTo(InferenceRules.NEWEST);
    for (int older = 0; older < InferenceRules.NEWEST; older++) {
      assertThat(coordinator.send(provider.call(session, "hi", older << 4)).error())
          .isEqualTo("409 SESSION_ENDED");
    }
    Payload payload = provider.payload("hi");
    InferenceRequest withoutSurcharge = provider.request(session, payload, 41, newest);
    assertThat(
            coordinator.send(Provider.call(session, withoutSurcharge, payload.toBytes())).error())
        .isEqualTo("400 AMOUNT_TOO_LOW");
    assertThat(coordinator.send(provider.call(session, "hi", newest)).response())
        .returns(BigInteger.valueOf(20), InferenceResponse::amount)
        .returns(BigInteger.valueOf(8), InferenceResponse::auditFee);
    assertThat(provider.commitWindow().window().auditFees()).isEqualTo(8);
  }

  @ParameterizedTest
  @CsvSource({"3, 409 SESSION_ENDED", "4, served"})
  void aSurchargedCheckpointServesTheReducedTierOnlyIfTheOraclesHaveRatios(
      int modelRules, String outcome) {
    Manifest manifest = Provider.checkpoint(true).manifest().withSurcharge(new Surcharge(40));
    provider.modelName = "test/echo";
    provider.catalog = List.of(new ListedModel(Provider.MODEL, Address.ZERO, manifest));
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.VLLM_GPU, InferenceTier.FULL, 1, 20));
    provider.oracles.forEach(oracle -> oracle.modelRules = List.of(modelRules));
    provider.start();
    int reduced = new InferenceRules(InferenceRules.NEWEST, InferenceTier.REDUCED).flags();

    var exchange = coordinator.send(provider.call(provider.open(1_000), "hi", reduced));

    assertThat(exchange.last().hasResult() ? "served" : exchange.error()).isEqualTo(outcome);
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

  @Test
  void aSpareOracleMustHaveTheModelAndItsContext() {
    provider.spareOracles = 1;
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.LLAMA, InferenceTier.FULL, 1, 20));
    FakeOracle spare = provider.oracles.getLast();
    spare.models = List.of();
    spare.contextTokens = 16;
    provider.launch();
    provider.awaitProblem("Only 3 oracles list the model, and inference.spareOracles requires 4.");
    assertThat(coordinator.offers).isEmpty();

    spare.models = List.of(Provider.MODEL);
    provider.awaitOffers(1);
    assertThat(coordinator.offers.getFirst().getContextTokens()).isEqualTo(16);
  }

  @Test
  void theContextIsWhatAQuorumOfOraclesCanAudit() {
    List<Integer> stated = List.of(5, 16, 18, 0);
    IntStream.range(0, 4).forEach(i -> provider.oracles.get(i).contextTokens = stated.get(i));
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.LLAMA, InferenceTier.FULL, 1, 20));
    provider.start();
    Provider.until(
        "the third largest context",
        () -> {
          market.skip(1);
          return coordinator.offers.stream().anyMatch(offer -> offer.getContextTokens() == 16);
        });
    InferenceSession session = provider.open(1_000);
    assertThat(
            coordinator
                .send(provider.call(session, "hi", InferenceRules.FULL.flags()))
                .response()
                .amount())
        .isEqualTo(20);
    assertThat(provider.engine.calls.getLast().serving().contextTokens()).isEqualTo(16);
  }

  @Test
  void oraclesWithoutGasWithdrawTheOffer() {
    provider.oracles.subList(0, 2).forEach(oracle -> oracle.outOfGas = true);
    provider.launch();
    provider.awaitProblem("Only 2 of the 3 required oracles have gas");
    provider.oracles.getFirst().outOfGas = false;
    provider.awaitOffers(1);
  }

  @Test
  void aReducedCheckpointNeedsRatiosAtTheSpareOracleTooAndInEveryRequest() {
    provider.spareOracles = 1;
    provider.modelName = "test/echo";
    provider.catalog = List.of(Provider.checkpoint(true));
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.VLLM_GPU, InferenceTier.REDUCED, 1, 16));
    provider
        .oracles
        .subList(0, 3)
        .forEach(oracle -> oracle.modelRules = List.of(InferenceRules.RATIOS));
    provider.launch();
    provider.awaitProblem("Too few oracles have a reference server");

    provider.oracles.getLast().modelRules = List.of(InferenceRules.RATIOS);
    Provider.until(
        "an offer",
        () -> {
          market.skip(1);
          return !coordinator.offers.isEmpty();
        });
    assertThat(coordinator.offers.getFirst().getRules()).isEqualTo(InferenceRules.RATIOS);
    InferenceSession session = provider.open(1_000);
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED)).error())
        .isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED + 16)).response().amount())
        .isEqualTo(20);
  }
}
