package network.assay.coordinator.app.offers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class WithdrawnOfferTest {
  private final FakeChain chain = new FakeChain();
  private final Database database = TestDatabase.empty();
  private final OfferService offerService = new OfferService(database, chain, () -> 7L);

  private void put(int concurrentMax, long nonce) {
    Offer like = TestParties.offer(1, 10, chain.nowS + 600);
    Offer offer =
        new Offer(
            like.device(),
            like.deviceClass(),
            like.unit(),
            like.price(),
            like.durationMinS(),
            like.durationMaxS(),
            like.volumeMax(),
            concurrentMax,
            like.regions(),
            like.grades(),
            nonce,
            like.expiry());
    Signature signature = offer.sign(chain.deployment().marketDomain(), TestParties.key(1));
    offerService.put(offer, signature, "device", Set.of(), 1);
  }

  @Test
  void anOfferForNoJobsWithdrawsTheDeviceUntilItsNextOffer() {
    TestParties.offers(chain, offerService, 1, 10);
    OfferService other = new OfferService(database, chain, () -> 7L);
    other.load();

    put(0, 2);
    other.reload(TestParties.key(1).address());
    assertThat(offerService.size()).isZero();
    assertThat(other.size()).as("at another coordinator").isZero();
    offerService.load();
    assertThat(offerService.size()).as("after a restart").isZero();
    assertThatThrownBy(() -> put(4, 1)).hasMessageContaining("STALE_NONCE");

    put(4, 3);
    assertThat(offerService.size()).isOne();
  }
}
