package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.InferenceEvent;
import network.assay.contracts.wire.InferenceLoad;
import network.assay.contracts.wire.ModelDemand;
import network.assay.coordinator.app.inference.InferenceRig.Buyer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the coordinator counts for providers, and how it ranks a new one. */
@Tag("integration")
@Timeout(120)
class DemandTest extends RigTest {
  private static final Bytes32 MODEL = EchoWorkload.MODEL.id();
  private static final String LOOKUP = "/v1/inference/offers?model=" + MODEL;
  private static final long DAY_MS = 86_400_000;

  @BeforeEach
  void startANewDay() {
    rig.module.flushDemand();
    rig.clockMs.addAndGet(2 * DAY_MS);
  }

  private ModelDemand demand() {
    rig.module.flushDemand();
    rig.clockMs.addAndGet(60_000);
    return rig.connect().demand().getModels(0);
  }

  private DemandCounter otherReplica() {
    return new DemandCounter(
        new DemandStore(rig.database.jdbc()), rig.module.offers(), rig.clockMs::get);
  }

  /** Its window is on chain, and its hold is over. */
  private void claim(InferenceReceipt receipt) {
    Bytes32 window = rig.market.commit(receipt.response().message(), BigInteger.ZERO);
    for (FakeOracle oracle : rig.oracles) {
      oracle.certify(receipt.response(), window);
      oracle.audit(receipt, AuditResult.PASSED);
    }
    rig.index(history -> history.sessionCharged(receipt.request().message().session(), window));
    rig.market.time.addAndGet(ModelledMarket.HOLD_S + 1);
    rig.module.receipts().sweep();
  }

  @Test
  void aResponseIsNoSaleUntilItIsClaimed() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    InferenceReceipt receipt = buyer.ask("one").receipt();
    device.behaviour = FakeDevice.Behaviour.OVERCHARGES;
    assertThat(buyer.ask("two").error().path("code").asString()).isEqualTo("INVALID_RESPONSE");
    rig.module.receipts().sweep();
    DemandCounter other = otherReplica();
    for (AuditState state : List.of(AuditState.PENDING, AuditState.UNCLAIMED, AuditState.FAILED)) {
      other.settled(receipt.withAudit(new InferenceReceipt.Audit(state, List.of())));
    }
    other.flush();

    ModelDemand demand = demand();

    assertThat(demand.getRequests()).isZero();
    assertThat(demand.getAmount()).isZero();
  }

  @Test
  void aSaleCountsAtMostItsSessionsBudget() {
    InferenceReceipt real = rig.buyer(rig.device(false)).ask("one").receipt();
    var inflated =
        new InferenceResponse(
            real.id(),
            real.request().message().session(),
            real.response().message().outputHash(),
            real.response().message().transcriptHash(),
            1,
            1,
            BigInteger.TWO.pow(90),
            BigInteger.ZERO);
    DemandCounter other = otherReplica();
    other.settled(
        InferenceReceipt.delivered(
                real.domain(),
                real.session(),
                real.request(),
                new SignedMessage<>(inflated, real.response().signature()),
                Optional.empty())
            .withAudit(new InferenceReceipt.Audit(AuditState.NOT_SAMPLED, List.of())));
    other.flush();

    assertThat(demand().getAmount()).isEqualTo(real.session().budget().longValueExact());
  }

  @Test
  void aCallerThatCanUseNoneOfTheOffersCounts() {
    rig.device(false);

    rig.get(LOOKUP + "&missed=true");

    assertThat(demand().getNoOffer()).isEqualTo(1);
  }

  @Test
  void aSaleCountsOnceAndForADay() {
    rig.sleeper(5);
    Buyer buyer = rig.buyer(rig.device(false));
    Map<String, String> request = buyer.request("one two", 0);
    InferenceReceipt receipt = buyer.send(request).receipt();
    assertThat(buyer.send(request).receipt().id()).isEqualTo(receipt.id());
    claim(receipt);
    rig.module.receipts().sweep();
    DemandCounter other = otherReplica();
    other.settled(rig.module.receipts().get(receipt.id()));
    other.flush();

    ModelDemand demand = demand();

    assertThat(demand.getName()).isEqualTo(EchoWorkload.NAME);
    assertThat(demand.getRequests()).as("one in each replica").isEqualTo(2);
    assertThat(demand.getAmount()).isEqualTo(2 * receipt.cost().longValueExact());
    assertThat(demand.getAwakeOffers()).isEqualTo(1);
    assertThat(demand.getSleepingOffers()).isEqualTo(1);
    rig.clockMs.addAndGet(DAY_MS);
    assertThat(demand().getRequests()).isZero();
  }

  @Test
  void aCallerWithoutAnOfferCountsOnceAMinuteInAllReplicas() {
    rig.get(LOOKUP);
    rig.module.flushDemand();
    rig.get(LOOKUP);
    DemandCounter other = otherReplica();
    other.foundNoOffer(MODEL, "127.0.0.1");
    other.foundNoOffer(MODEL, "another caller");
    other.flush();
    assertThat(demand().getNoOffer()).isEqualTo(2);

    rig.send(
            rig.to(EchoWorkload.ROUTE)
                .POST(HttpRequest.BodyPublishers.ofByteArray(EchoWorkload.body("one", false))))
        .assertError(503, "DEVICE_UNAVAILABLE");
    assertThat(demand().getNoOffer()).isEqualTo(3);

    rig.device(false);
    rig.get(LOOKUP);
    assertThat(demand().getNoOffer()).isEqualTo(3);
  }

  @Test
  void aFloodOfCallersIsBounded() {
    IntStream.range(0, 5_000)
        .forEach(i -> rig.module.demandCounter().foundNoOffer(MODEL, "caller " + i));

    assertThat(demand().getNoOffer()).isEqualTo(1_000);
  }

  @Test
  void aRefusalCountsOnlyIfEveryOfferIsFull() {
    FakeDevice device = rig.device(false);
    Buyer buyer = rig.buyer(device);
    device.behaviour = FakeDevice.Behaviour.ALWAYS_BUSY;
    assertThat(buyer.ask("one").error().path("code").asString()).isEqualTo("BUSY");
    assertThat(demand().getAllFull()).isZero();

    device.send(
        InferenceEvent.newBuilder()
            .setLoad(InferenceLoad.newBuilder().putElsewhere(MODEL.hex(), 1)));
    Awaitility.await()
        .atMost(InferenceRig.TIMEOUT)
        .until(() -> !rig.module.offers().hasFreeSlot(buyer.session));
    assertThat(buyer.ask("two").error().path("code").asString()).isEqualTo("BUSY");
    assertThat(demand().getAllFull()).isEqualTo(1);
  }

  @Test
  void ofEqualOffersTheOneWithFewerRequestsComesFirst() {
    Buyer first = rig.buyer(rig.device(false));
    Buyer second = rig.buyer(rig.device(false));

    first.ask("one").receipt();
    assertThat(firstListed()).isEqualTo(second.session.device().hex());
    second.ask("one").receipt();
    second.ask("two").receipt();
    assertThat(firstListed()).isEqualTo(first.session.device().hex());
  }

  private String firstListed() {
    Awaitility.await()
        .atMost(InferenceRig.TIMEOUT)
        .until(() ->
            rig.module.offers().available(rig.market.nowS()).stream()
                .allMatch(each -> each.freeSlots() > 0));
    return rig.get(LOOKUP).json().at("/offers/0/device").asString();
  }

  /** Each quote goes to the new device with a probability of at least a half. */
  @Test
  void x402QuotesANewDeviceOfTheSamePrice() {
    rig.buyer(rig.device(false)).ask("one").receipt();
    Address newcomer = rig.device(false).key.address();
    var ask =
        new Purchases.Ask(
            EchoWorkload.MODEL, EchoWorkload.body("one", false), false, BigInteger.ZERO);
    Candidates candidates = Candidates.of(rig.market, rig.module.offers(), ask);

    assertThat(Stream.generate(() -> candidates.choose(Address.ZERO).device()).limit(64))
        .contains(newcomer);
  }
}
