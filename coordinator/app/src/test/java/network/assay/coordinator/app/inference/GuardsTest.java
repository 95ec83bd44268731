package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.service.network.SaleStatus;
import network.assay.contracts.wire.AuditedModels;
import network.assay.coordinator.app.flow.TestParties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a coordinator does about oracles' limits, refusals, outages and its own funds. */
class GuardsTest extends RigTest {
  private static final String OFFERS = "/v1/inference/offers?model=" + EchoWorkload.NAME;

  @Override
  boolean clears() {
    return true;
  }

  @AfterEach
  void restore() {
    rig.market.unavailable = false;
    state(List.of(0, 0, 0, 0));
  }

  private void state(List<Integer> contexts) {
    IntStream.range(0, 4).forEach(i -> rig.oracles.get(i).contextTokens = contexts.get(i));
    rig.module.offers().limits().refresh();
  }

  @Test
  void aReleasedAgentGetsOnlyWhatAQuorumOfOraclesCanAudit() {
    FakeDevice device = rig.device(false);
    InferenceRig.Buyer buyer = rig.buyer(device);
    state(List.of(1, 102, 110, 0));
    assertThat(rig.get(OFFERS).json().at("/offers/0/contextTokens").asInt()).isEqualTo(102);
    buyer.ask("one two three").assertError(400, "CONTEXT_LENGTH_EXCEEDED");
    assertThat(device.stored).isEmpty();
    assertThat(buyer.ask("one two").receipt().cost()).isPositive();
  }

  private void stateQuestions(AuditedModels firstTwo) {
    rig.oracles.subList(0, 2).forEach(oracle -> oracle.questions = firstTwo);
    // The coordinator reuses the oracles' answers for some seconds.
    rig.clockMs.addAndGet(5_000);
  }

  @Test
  void answersAreBoughtOnlyWhereAQuorumCanJudgeThem() {
    SaleDiagnosis diagnosis = rig.module.diagnosis();
    Bytes32 model = EchoWorkload.MODEL.id();
    ModelQuestion first = ModelQuestion.text(model, "?", 8);
    ModelQuestion second = first.under(AnswerRule.secondRouter(0));
    AuditedModels upgraded = AuditedModels.newBuilder().setServesSecondRouter(true).build();

    stateQuestions(upgraded);
    assertThat(diagnosis.isAnswerable(first)).isTrue();
    assertThat(diagnosis.isAnswerable(second)).isFalse();
    assertThat(diagnosis.isAnswerable(ModelQuestion.text(Bytes32.ZERO, "?", 8))).isFalse();

    rig.oracles.get(2).questions = upgraded;
    stateQuestions(upgraded);
    assertThat(diagnosis.isAnswerable(second)).isTrue();

    stateQuestions(
        AuditedModels.newBuilder().addCannotAnswer(ByteString.copyFrom(model.toArray())).build());
    assertThat(diagnosis.isAnswerable(first)).isFalse();
    SaleStatus status = diagnosis.of(Optional.of(model.hex()));
    assertThat(status.secondRouter()).contains(List.of(FakeOracle.pin(2)));
    assertThat(status.models().getFirst().answerers().orElseThrow())
        .containsExactlyInAnyOrder(FakeOracle.pin(2), FakeOracle.pin(3));
  }

  @Test
  void aRefusedRequestStaysRecordedBecauseItsDeviceCanChargeIt() {
    FakeDevice device = rig.device(false);
    InferenceRig.Buyer buyer = rig.buyer(device);
    device.behaviour = FakeDevice.Behaviour.ALWAYS_BUSY;
    assertThat(buyer.ask("hello").error().path("code").asString()).isEqualTo("BUSY");
    assertThat(
            rig.database
                .jdbc()
                .sql("SELECT count(*) FROM inference_requests WHERE session = ?")
                .param(buyer.id.toArray())
                .query(Integer.class)
                .single())
        .isOne();
  }

  @Test
  void anOpenSessionIsServedThroughAnOutageOfTheChain() {
    InferenceRig.Buyer buyer = rig.buyer(rig.device(false));
    long timeS = rig.get(OFFERS).json().path("timeS").asLong();
    rig.market.unavailable = true;
    rig.clockMs.addAndGet(120_000);
    assertThat(rig.get(OFFERS).json().path("timeS").asLong()).isEqualTo(timeS + 120);
    assertThat(rig.get(OFFERS).json().path("offers")).hasSize(1);
    assertThat(buyer.ask("hello").receipt().cost()).isPositive();
  }

  @Test
  void healthSaysWhenProbesAreOff() {
    rig.module.refreshOffers();
    assertThat(rig.module.probeHealth().reason()).startsWith("off").contains("less than $0.01");
    rig.market.balances.put(TestParties.COORDINATOR.address(), BigInteger.valueOf(10_000));
    rig.clockMs.addAndGet(60_000);
    rig.module.refreshOffers();
    assertThat(rig.module.probeHealth().reason()).isEqualTo("on");
  }
}
