package network.assay.coordinator.app.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.offers.OfferService.Shown;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.NodeClaims;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.match.Hardware;
import network.assay.coordinator.match.OfferView;
import network.assay.coordinator.match.Tee;
import org.junit.jupiter.api.Test;

class MarketFilterTest {
  private static final Hardware H100 =
      new Hardware("h100", 2, false, 80L << 30, 90, Tee.NONE)
          .withLimits(Resources.NONE.with(Resource.MEMORY, 64L << 30));

  private static final List<MarketRow> ROWS =
      MarketRow.of(
          List.of(
              offer(1, Offer.FIXED, 800_000, Hardware.UNKNOWN, Grade.SAMPLED),
              offer(2, Offer.FIXED, 900_000, H100, Grade.ACCEPTED),
              offer(2, Offer.RATE, 500, H100, Grade.ACCEPTED)));

  /** Device 1 is busy and has a reputation of 100; device 2 is free and has 200. */
  private static Shown offer(int device, int unit, long price, Hardware hardware, Grade grade) {
    Offer offer =
        new Offer(
            TestParties.address(device),
            Bytes32.ZERO,
            unit,
            BigInteger.valueOf(price),
            5,
            60,
            BigInteger.TEN,
            1,
            1,
            grade.bit(),
            1,
            1);
    Set<Bytes32> models =
        Set.of(grade == Grade.SAMPLED ? EmbeddingModel.MINI_LM.hash() : ContainerJob.CAPABILITY);
    NodeClaims claims = new NodeClaims(hardware, List.of(), "", List.of());
    return new Shown(
        new Offers.Standing(Bytes32.ZERO, offer, Signature.NONE, "" + device, models, claims),
        new OfferView(
            Bytes32.ZERO,
            offer,
            TestParties.address(0xb0 + device),
            models,
            hardware,
            100 * device,
            BigInteger.TEN,
            device - 1,
            1));
  }

  private static List<MarketRow> rows(String name, String value) {
    MarketFilter filter = new MarketFilter(Map.of(name, value));
    return ROWS.stream().filter(filter.predicate()).sorted(filter.order()).toList();
  }

  private static List<String> names(String name, String value) {
    return rows(name, value).stream().map(row -> row.node().name()).toList();
  }

  @Test
  void aDeviceIsOneRowWithBothPricesAndALinkToItsProvider() {
    MarketRow row = rows("gpu", "H100").getFirst();
    assertThat(
            List.of(
                row.node().hardware(), row.vram(), row.memory(), row.hourPrice(), row.jobPrice()))
        .containsExactly("2 × H100", "80 GiB", "64 GiB", "$1.80", "$0.90");
    assertThat(row.buyLink(""))
        .startsWith("/?work=container&owner=" + TestParties.address(0xb2).hex())
        .endsWith("&price=0.90");
  }

  @Test
  void theLinkOrdersAGpuOnlyIfTheDeviceLendsOne() {
    assertThat(buyLinkWithGpus(2)).contains("&gpus=1");
    assertThat(buyLinkWithGpus(0)).contains("work=container").doesNotContain("gpus");
  }

  private static String buyLinkWithGpus(int count) {
    Hardware hardware = H100.withLimits(Resources.NONE.with(Resource.GPUS, count));
    Shown shown = offer(3, Offer.FIXED, 10_000, hardware, Grade.ACCEPTED);
    return MarketRow.of(List.of(shown)).getFirst().buyLink("");
  }

  @Test
  void aFixedPriceIsShownPerHourOfTheLongestJob() {
    Hardware timed = H100.withLimits(Resources.NONE.with(Resource.TIME, 30_000));
    MarketRow row =
        MarketRow.of(List.of(offer(3, Offer.FIXED, 10_000, timed, Grade.ACCEPTED))).getFirst();
    assertThat(row.hourPrice() + " " + row.hourTerms()).isEqualTo("$1.20 in jobs of 30 s");
  }

  @Test
  void eachFilterAndOrderApplies() {
    assertThat(names("memory", " ")).containsExactly("1", "2");
    assertThat(names("memory", "65")).isEmpty();
    assertThat(names("perHour", "1.79")).isEmpty();
    Map.of("work", "embeddings", "perJob", "0,85", "grade", "sampled")
        .forEach((name, value) -> assertThat(names(name, value)).as(name).containsExactly("1"));
    Map.of(
            "work",
            "container",
            "gpu",
            "h100",
            "memory",
            "64",
            "perHour",
            "1.80",
            "reputation",
            "101",
            "free",
            "yes")
        .forEach((name, value) -> assertThat(names(name, value)).as(name).containsExactly("2"));
    for (String order : List.of("perHour", "memory", "reputation")) {
      assertThat(names("sort", order)).as(order).containsExactly("2", "1");
    }
  }

  @Test
  void aMalformedFilterIsRefused() {
    Map.of(
            "memory",
            "9".repeat(30),
            "reputation",
            "-1",
            "perJob",
            "1e9",
            "grade",
            "<b>",
            "work",
            "x")
        .forEach((name, value) ->
            assertThatThrownBy(() -> rows(name, value)).isInstanceOf(RefusedException.class));
  }
}
