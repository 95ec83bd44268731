package network.assay.coordinator.match;

import static network.assay.coordinator.match.Offers.NOW;
import static network.assay.coordinator.match.Offers.book;
import static network.assay.coordinator.match.Offers.device;
import static network.assay.coordinator.match.Offers.node;
import static org.assertj.core.api.Assertions.assertThat;

import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;
import org.junit.jupiter.api.Test;

class OfferLimitsTest {
  private static Resources amounts(long memoryGib, long cores) {
    return Resources.NONE.with(Resource.MEMORY, memoryGib << 30).with(Resource.CPU, cores * 1_000);
  }

  private static OfferView offer(int device, long price, Resources limits) {
    return node(device, price, Hardware.UNKNOWN.withLimits(limits));
  }

  private static Placement match(OfferBook book, Resources needs) {
    return book.match(Offers.request(100).needing(needs), NOW);
  }

  private static void assertMatches(Placement placement, int device) {
    assertThat(((Placement.Match) placement).offer().offer().device()).isEqualTo(device(device));
  }

  @Test
  void theCheapestOfferWhoseLimitsAllowTheJobWins() {
    OfferBook book = book(offer(1, 10, amounts(1, 2)), offer(2, 50, amounts(8, 2)));
    assertMatches(match(book, amounts(1, 2)), 1);
    assertMatches(match(book, amounts(2, 2)), 2);
    assertMatches(match(book, amounts(1, 1)), 1);
  }

  @Test
  void anOfferWithoutLimitsIsStillMatched() {
    assertMatches(match(book(offer(1, 10, Resources.NONE)), amounts(512, 64)), 1);
  }

  @Test
  void aRefusalNamesTheMostThatIsOnOffer() {
    OfferBook book = book(offer(1, 10, amounts(1, 8)), offer(2, 50, amounts(4, 2)));
    assertThat(((Placement.NoMatch) match(book, amounts(512, 1))).sentence())
        .endsWith("LIMITS: the most memory on offer is 4 GiB, and the job asks for 512 GiB");
    assertThat(((Placement.NoMatch) match(book, amounts(4, 8))).sentence())
        .endsWith("no single device offers all of 4 GiB of memory, 8 cores of CPU");
  }
}
