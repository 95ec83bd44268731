package network.assay.coordinator.app.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.store.NodeClaims;
import network.assay.coordinator.match.Hardware;
import network.assay.coordinator.match.HardwareAsk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The run window of a container that may take 100 s. Its margin is 60 s. */
@Tag("integration")
@Timeout(120)
class QuotedRunWindowTest {
  private final FakeChain chain = new FakeChain();
  private OfferService offerService;
  private QuoteService quotes;

  @BeforeEach
  void start() {
    offerService = new OfferService(TestDatabase.empty(), chain, () -> 7L);
    quotes =
        new QuoteService(
            chain,
            offerService,
            new QuoteService.Windows(600, 30, 60, 60),
            TestParties.COORDINATOR::sign);
  }

  private void offer(int device, long durationMaxS) {
    var key = TestParties.key(device);
    chain.devices.put(
        key.address(),
        new Chain.Device(TestParties.address(device), true, TestParties.DEVICE_CLASS));
    Offer offer =
        new Offer(
            key.address(),
            TestParties.DEVICE_CLASS,
            Offer.FIXED,
            BigInteger.TEN,
            5,
            durationMaxS,
            BigInteger.valueOf(1_000_000),
            4,
            1,
            Grade.ACCEPTED.bit() | Grade.REPLICATED.bit(),
            1,
            chain.nowS + 10_000);
    Resources limits = Resources.NONE.with(Resource.GPUS, 1);
    Hardware hardware =
        new Hardware("", 1, true, 0, 0, Hardware.UNKNOWN.tee(), false, Set.of(), limits);
    offerService.put(
        offer,
        offer.sign(chain.deployment().marketDomain(), key),
        "device " + device,
        Set.of(ContainerJob.CAPABILITY),
        new NodeClaims(hardware, List.of(), "", List.of()),
        1);
  }

  private static QuoteService.Ask ask(int gpus, Grade grade) {
    ContainerJob job =
        new ContainerJob(
                "sha256:" + "ab".repeat(32),
                "",
                List.of("work"),
                new TreeMap<>(),
                List.of(new ContainerJob.Output("a", 1, 10)),
                List.of(),
                new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 100_000, 1_000))
            .withGpus(gpus);
    return new QuoteService.Ask(
        JobSpec.ofContainer(job, Bytes32.ZERO, 100, 1_000).toBytes(),
        grade,
        Bytes32.ZERO,
        HardwareAsk.ANY,
        0,
        BigInteger.valueOf(100),
        Optional.empty());
  }

  private long quotedS(int gpus) {
    return quotes.quote(ask(gpus, Grade.ACCEPTED), Optional.empty()).order().runWindowS();
  }

  @Test
  void aGpuJobHasTimeForAModelToLeave() {
    offer(1, 3_600);

    assertThat(quotedS(0)).isEqualTo(160);
    assertThat(quotedS(1)).isEqualTo(460);
  }

  @Test
  void theWindowStaysWithinTheOffer() {
    offer(1, 200);

    assertThat(quotedS(1)).isEqualTo(200);
  }

  @Test
  void replicasGetAsMuchOfThatTimeAsEveryListedOfferAllows() {
    offer(1, 3_600);
    offer(2, 400);
    offer(3, 3_600);

    assertThat(quotes.list(ask(1, Grade.REPLICATED), 3, Optional.empty()).order().runWindowS())
        .isEqualTo(400);
  }
}
