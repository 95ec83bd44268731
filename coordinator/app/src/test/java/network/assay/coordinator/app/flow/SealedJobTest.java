package network.assay.coordinator.app.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerNeeds;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.InputKeys;
import network.assay.coordinator.match.HardwareAsk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job whose input one device can read goes to that device, once, or nowhere. */
@Tag("integration")
class SealedJobTest {
  private final FakeChain chain = new FakeChain();
  private Database database;
  private OfferService offerService;
  private QuoteService quotes;

  @BeforeEach
  void start() {
    database = TestDatabase.empty();
    offerService = new OfferService(database, chain, () -> 7L);
    quotes =
        new QuoteService(
            chain,
            offerService,
            new QuoteService.Windows(600, 30, 60, 60),
            TestParties.COORDINATOR::sign);
    offers(1, 10, new ContainerNeeds(true, false, false));
    offers(2, 20, new ContainerNeeds(true, false, false));
  }

  private void offers(int device, long price, ContainerNeeds abilities) {
    Address address = TestParties.key(device).address();
    chain.devices.put(
        address, new Chain.Device(TestParties.address(0xb1), true, TestParties.DEVICE_CLASS));
    Offer t = TestParties.offer(device, price, chain.nowS + 10_000);
    Offer offer =
        new Offer(
            t.device(),
            t.deviceClass(),
            t.unit(),
            t.price(),
            t.durationMinS(),
            t.durationMaxS(),
            t.volumeMax(),
            t.concurrentMax(),
            t.regions(),
            Grade.ACCEPTED.bit(),
            t.nonce(),
            t.expiry());
    Signature signature = offer.sign(chain.deployment().marketDomain(), TestParties.key(device));
    offerService.put(
        offer,
        signature,
        "device " + device,
        abilities.met().stream().map(ContainerNeeds::capability).collect(Collectors.toSet()),
        1);
  }

  private Bytes32 publish(int device, long validUntilS) {
    InputKey key =
        new InputKey(TestParties.key(device).address(), Keccak.hashUtf8("key"), validUntilS);
    Bytes32 digest = key.digest(chain.deployment().marketDomain());
    Signature signature = key.sign(chain.deployment().marketDomain(), TestParties.key(device));
    database.transaction(tx -> {
      InputKeys.put(tx, new InputKeys.Published(digest, key, signature, new byte[] {0}));
      return true;
    });
    return digest;
  }

  private static QuoteService.Ask ask(Bytes32 sealedTo) {
    return ask(sealedTo, List.of());
  }

  private static QuoteService.Ask ask(Bytes32 sealedTo, List<String> egress) {
    ContainerJob job =
        new ContainerJob(
                "sha256:" + "ab".repeat(32),
                "",
                List.of("work"),
                new TreeMap<>(),
                List.of(new ContainerJob.Output("a", 1, 10)),
                egress,
                new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 10_000, 1_000))
            .sealedTo(sealedTo);
    return new QuoteService.Ask(
        JobSpec.ofContainer(job, Bytes32.ZERO, 100, 1_000).toBytes(),
        Grade.ACCEPTED,
        Bytes32.ZERO,
        HardwareAsk.ANY,
        0,
        BigInteger.valueOf(100),
        Optional.empty());
  }

  @Test
  void goesToTheDeviceThatCanReadItThoughAnotherIsCheaper() {
    assertThat(quotes.quote(ask(Bytes32.ZERO), "a").offer().offer().price()).isEqualTo(10);
    QuoteService.Quoted sealed = quotes.quote(ask(publish(2, 5_000)), "b");
    assertThat(sealed.offer().offer().device()).isEqualTo(TestParties.key(2).address());
    assertThat(sealed.order().attemptsMax()).isEqualTo(1);
  }

  @Test
  void goesOnlyWhereItsContainerIsLetOut() {
    QuoteService.Ask ask = ask(Bytes32.ZERO, List.of("example.org:443"));
    assertThatThrownBy(() -> quotes.quote(ask, "a"))
        .hasMessageContaining("requested: containers with network.egress; available: containers");
    offers(3, 30, new ContainerNeeds(true, true, false));
    assertThat(quotes.quote(ask, "a").offer().offer().device())
        .isEqualTo(TestParties.key(3).address());
  }

  @Test
  void goesNowhereWhereTheKeyIsForgotten() {
    Bytes32 old = publish(2, 5_000);
    for (int newer = 1; newer <= 4; newer++) {
      var _ = publish(2, 5_000 + newer);
    }
    assertThatThrownBy(() -> quotes.quote(ask(old), "a"))
        .hasMessageContaining("INPUT_KEY")
        .hasMessageContaining("order again");
  }

  @Test
  void theNextReaderIsTheOneThatWasNotTurnedDown() {
    Address first = quotes.reader(ask(Bytes32.ZERO), Set.of());
    assertThat(first).isEqualTo(TestParties.key(1).address());
    assertThat(quotes.reader(ask(Bytes32.ZERO), Set.of(first)))
        .isEqualTo(TestParties.key(2).address());
  }
}
