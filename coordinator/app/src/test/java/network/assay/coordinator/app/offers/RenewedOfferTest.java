package network.assay.coordinator.app.offers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RenewedOfferTest {
  private static final Address DEVICE = TestParties.key(1).address();

  private final AtomicInteger reads = new AtomicInteger();
  private final FakeChain chain =
      new FakeChain() {
        @Override
        public int activeJobs(Address device) {
          RenewedOfferTest.this.reads.incrementAndGet();
          return super.activeJobs(device);
        }
      };
  private final Database database = TestDatabase.empty();
  private final OfferService offerService = new OfferService(database, chain, () -> 1);

  @BeforeEach
  void offer() {
    TestParties.offers(chain, offerService, 1, 10);
  }

  private void renew(long nonce, long nowMs) {
    Offer like = TestParties.offer(1, 10, chain.nowS + 600);
    Offer offer =
        new Offer(
            DEVICE,
            like.deviceClass(),
            like.unit(),
            like.price(),
            like.durationMinS(),
            like.durationMaxS(),
            like.volumeMax(),
            like.concurrentMax(),
            like.regions(),
            like.grades(),
            nonce,
            like.expiry());
    Signature signature = offer.sign(chain.deployment().marketDomain(), TestParties.key(1));
    offerService.put(offer, signature, "device", Set.of(), nowMs);
  }

  @Test
  void anIdleDevicesRenewalsCostNoReplicaAChainRead() {
    OfferService other = new OfferService(database, chain, () -> 1);
    other.load();
    reads.set(0);
    for (int nonce = 2; nonce < 12; nonce++) {
      renew(nonce, nonce * 150_000L);
      other.reload(DEVICE);
    }
    assertThat(reads).hasValue(0);
    assertThat(other.shown(9)).singleElement().matches(each -> each.view().offer().nonce() == 11);
  }

  @Test
  void aRetiredDeviceIsRefusedAfterItsEvent() {
    chain.devices.remove(DEVICE);
    offerService.refresh(DEVICE);
    assertThatThrownBy(() -> renew(2, 2)).hasMessageContaining("DEVICE_NOT_ACTIVE");
  }

  @Test
  void aRetiredDeviceIsRefusedWithinAnHourWithoutItsEvent() {
    chain.devices.remove(DEVICE);
    assertThatThrownBy(() -> renew(2, 3_600_001)).hasMessageContaining("DEVICE_NOT_ACTIVE");
  }
}
