package network.assay.agent.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.internal.PrecisionWarning;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.contracts.wire.FailedAudit;
import network.assay.contracts.wire.SignedWarning;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import org.junit.jupiter.api.Test;

/** With the stand-in market's bond, the allowance is four answers. */
class PrecisionGuardTest extends ProviderTestBase {
  private static final int REDUCED =
      new InferenceRules(InferenceRules.RATIOS, InferenceTier.REDUCED).flags();

  private void start(boolean hasReducedTier) {
    market.params =
        new InferenceParams(
            FakeMarket.PARAMS.bond(),
            600,
            2,
            600,
            600,
            86_400,
            3_600,
            100,
            2,
            Optional.of(FakeMarket.PARAMS.feesOrDefaults()));
    provider.modelName = "test/echo";
    provider.catalog = List.of(Provider.checkpoint(hasReducedTier));
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.VLLM_GPU, InferenceTier.FULL, 1, 20));
    provider.oracles.forEach(oracle -> oracle.modelRules = List.of(InferenceRules.RATIOS));
    provider.start();
  }

  /** One oracle shows a warning with so many signatures. */
  private void warn(Address warned, int signers) {
    PrecisionWarning warning =
        new PrecisionWarning(warned, Provider.MODEL, market.epoch, market.timeS() + 3_600);
    SignedWarning.Builder signed =
        SignedWarning.newBuilder().setWarning(ByteString.copyFrom(warning.words()));
    provider
        .oracles
        .subList(0, signers)
        .forEach(oracle ->
            signed.addSignatures(
                ByteString.copyFrom(warning.sign(FakeMarket.DOMAIN, oracle.key).toArray())));
    provider.oracles.getFirst().warnings.add(signed.build());
    market.skip(11);
  }

  private void awaitTier(String tier) {
    Provider.until(
        "an offer at " + tier,
        () -> coordinator.offers.stream().anyMatch(offer -> offer.getTier().equals(tier)));
  }

  @Test
  void onlyThisProvidersWarningWithAQuorumChangesTheTierUntilItExpires() {
    start(true);
    warn(FakeMarket.PROVIDER, 2);
    warn(Address.ZERO, 3);
    provider.kill();
    provider.start();
    assertThat(coordinator.offers.getFirst().getTier()).isEqualTo("full");

    warn(FakeMarket.PROVIDER, 3);
    awaitTier("reduced");
    provider.awaitProblem("Run the engine with BF16 weights");
    InferenceSession session = provider.open(1_000);
    assertThat(provider.ask(session, "hi").error()).isEqualTo("409 SESSION_ENDED");
    assertThat(coordinator.send(provider.call(session, "hi", REDUCED)).response().amount())
        .isEqualTo(20);

    market.skip(3_600 + WarningRules.GRACE_S);
    awaitTier("full");
  }

  @Test
  void withoutAReducedTierAWarningStopsTheSales() {
    start(false);
    warn(FakeMarket.PROVIDER, 3);
    provider.awaitProblem("The oracles have warned this provider");
    provider.awaitProblem("The listing has no tier");
    provider.awaitOffers(0);
  }

  @Test
  void salesAtRiskStayWithinTheAllowanceAlsoAfterARestart() {
    market.commitsFail = true;
    start(true);
    InferenceSession session = provider.open(1_000);
    for (int i = 0; i < 4; i++) {
      Provider.until("a sale", () -> provider.ask(session, "hi").last().hasResult());
    }
    assertThat(provider.ask(session, "hi").error()).isEqualTo("503 BUSY");
    provider.awaitProblem("a warning would excuse no more");
    provider.kill();
    provider.start();
    assertThat(provider.ask(session, "hi").error()).isEqualTo("503 BUSY");

    market.reserve.set(1_000_000); // The cover, with which few answers are sampled.
    market.commitsFail = false;
    Provider.until(
        "a sale after the early commit", () -> provider.ask(session, "hi").last().hasResult());
  }

  @Test
  void requestedAuditsTakeRoomToo() {
    market.commitsFail = true;
    start(true);
    InferenceSession session = provider.open(10_000);
    for (int i = 0; i < 4; i++) {
      Provider.until(
          "a sale",
          () ->
              coordinator
                  .send(provider.call(session, "hi", InferenceRequest.AUDIT))
                  .last()
                  .hasResult());
    }

    assertThat(provider.ask(session, "hi").error()).isEqualTo("503 BUSY");
  }

  @Test
  void passedAnswersMakeRoomBeforeTheirPayIsReleased() {
    market.reserve.set(0); // Every certifier samples every answer.
    start(true);
    InferenceSession session = provider.open(1_000);
    for (int i = 0; i < 4; i++) {
      Provider.until("a sale", () -> provider.ask(session, "hi").last().hasResult());
    }
    Provider.until(
        "an opening", () -> provider.oracles.stream().anyMatch(each -> !each.openings.isEmpty()));
    assertThat(provider.ask(session, "hi").error()).isEqualTo("503 BUSY");

    provider.oracles.forEach(oracle -> oracle.passes = true);

    Provider.until("a sale after the passes", () -> provider.ask(session, "hi").last().hasResult());
  }

  @Test
  void aLessPreciseAnswerIsReportedWithoutAPenalty() {
    start(true);
    Bytes32 request = provider.ask(provider.open(1_000), "hi").response().request();
    FailedAudit failure =
        FailedAudit.newBuilder()
            .setRequest(ByteString.copyFrom(request.toArray()))
            .setReason("LESS_PRECISE")
            .build();
    provider.oracles.forEach(oracle -> oracle.failures.add(failure));
    market.skip(11);
    provider.awaitProblem("That refunds its price of $0.00002. It costs a penalty only if");
  }
}
