package network.assay.coordinator.app.web;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.app.offers.OfferService.Shown;
import network.assay.coordinator.app.store.RentalEndings;
import network.assay.coordinator.match.Hardware;

/**
 * A device on the market page.
 *
 * @param shown its offer by the job, or by the second if it has no other
 * @param perJob in token base units
 * @param perSecond in token base units
 * @param interruptible whether it has room for an interruptible rental now
 */
public record MarketRow(
    Shown shown,
    Optional<BigInteger> perJob,
    Optional<BigInteger> perSecond,
    boolean interruptible) {
  private static final BigInteger HOUR_S = BigInteger.valueOf(3_600);
  private static final double GIB = 1 << 30;

  /** One row for each device. */
  static List<MarketRow> of(List<Shown> offers) {
    return offers.stream()
        .collect(Collectors.groupingBy(shown -> shown.standing().offer().device()))
        .values()
        .stream()
        .map(MarketRow::ofDevice)
        .toList();
  }

  private static MarketRow ofDevice(List<Shown> offers) {
    Optional<Shown> byJob = ofUnit(offers, Offer.FIXED);
    Optional<Shown> bySecond = ofUnit(offers, Offer.RATE);
    return new MarketRow(
        byJob.orElse(offers.getFirst()),
        byJob.map(shown -> shown.standing().offer().price()),
        bySecond.map(shown -> shown.standing().offer().price()),
        bySecond
            .filter(shown -> shown.view().hardware().limits().limit(Resource.INTERRUPTIBLE) > 0)
            .isPresent());
  }

  private static Optional<Shown> ofUnit(List<Shown> offers, int unit) {
    return offers.stream().filter(shown -> shown.standing().offer().unit() == unit).findFirst();
  }

  public Node node() {
    return Node.of(shown);
  }

  public Hardware hardware() {
    return shown.view().hardware();
  }

  /** What the oracles measured of its connection; empty if nothing. */
  public List<String> measured() {
    return shown.view().link().parts();
  }

  public String device() {
    return shown.standing().offer().device().hex();
  }

  /** The memory of one GPU; empty if it is unknown. */
  public String vram() {
    return hardware().vramBytes() == 0 ? "" : Math.round(hardware().vramBytes() / GIB) + " GiB";
  }

  /** The most that one container gets; 0 if the offer does not say. */
  long limit(Resource resource) {
    return hardware().limits().get(resource).orElse(0);
  }

  public String memory() {
    if (limit(Resource.MEMORY) == 0) {
      return runsContainers() ? "not declared" : "–";
    }
    return Resource.MEMORY.format(limit(Resource.MEMORY));
  }

  /** The other limits of a container; empty if the offer declares none. */
  public String cpuAndDisk() {
    return limit(Resource.CPU) == 0
        ? ""
        : "%s, %s disk"
            .formatted(
                Resource.CPU.format(limit(Resource.CPU)),
                Resource.DISK.format(limit(Resource.DISK)));
  }

  public String jobPrice() {
    return perJob.map(Money::text).orElse("–");
  }

  /** By the second if the device sells that; else for a container job of the longest run time. */
  Optional<BigInteger> perHour() {
    return perSecond
        .map(HOUR_S::multiply)
        .or(() ->
            perJob
                .filter(_ -> runS() > 0)
                .map(price -> price.multiply(HOUR_S).divide(BigInteger.valueOf(runS()))));
  }

  private long runS() {
    return Math.min(limit(Resource.TIME) / 1_000, shown.standing().offer().durationMaxS());
  }

  public String hourPrice() {
    return perHour().map(Money::text).orElse("–");
  }

  /** The price of an interruptible rental's hour; empty if none has room. */
  public String interruptiblePrice() {
    return perSecond
        .filter(_ -> interruptible)
        .map(price -> Money.text(RentalTerms.paidPerSecond(price, true).multiply(HOUR_S)))
        .orElse("");
  }

  /** Of all devices of its provider. */
  public RentalEndings endings() {
    return shown.rentals().orElse(RentalEndings.NONE);
  }

  /** How the hourly price is billed; empty if there is none. */
  public String hourTerms() {
    if (perSecond.isPresent()) {
      return "by the second";
    }
    return perHour().map(_ -> "in jobs of " + PageFormats.time(runS())).orElse("");
  }

  boolean has(Grade grade) {
    return (shown.standing().offer().grades() & grade.bit()) != 0;
  }

  public List<String> grades() {
    return Arrays.stream(Grade.values())
        .filter(this::has)
        .map(grade -> grade.name().toLowerCase(Locale.ROOT))
        .toList();
  }

  boolean runsContainers() {
    return shown.standing().models().contains(ContainerJob.CAPABILITY);
  }

  boolean embeds() {
    return Arrays.stream(EmbeddingModel.values())
        .anyMatch(model -> shown.standing().models().contains(model.hash()));
  }

  /** The Buy page, filled in for this offer; empty if that page sells none of its work. */
  public String buyLink(String preferredWork) {
    boolean container = runsContainers() && has(Grade.ACCEPTED);
    boolean embeddings = embeds() && (has(Grade.SAMPLED) || has(Grade.ATTESTED));
    if (perJob.isEmpty() || !(container || embeddings)) {
      return "";
    }
    boolean buysContainer = container && !(embeddings && preferredWork.equals("embeddings"));
    return "/?work=%s&owner=%s&class=%s&price=%s%s%s"
        .formatted(
            buysContainer ? "container" : "embeddings",
            shown.view().operator().hex(),
            node().deviceClass(),
            perJob.map(Units::withCents).orElse(""),
            buysContainer && limit(Resource.GPUS) > 0 ? "&gpus=1" : "",
            hardware().limits().limit(Resource.TRUST) == 0 ? "&payment=usage" : "");
  }

  /** Whether {@code assay rent} can start a machine here. */
  boolean rents() {
    return perSecond.isPresent() && limit(Resource.RENTAL) > 0;
  }

  /** The command that funds an hour of it, with a dollar to spare. */
  public String fundCommand() {
    BigDecimal dollars = new BigDecimal(perHour().orElseThrow(), 6).setScale(0, RoundingMode.UP);
    return "./assay wallet fund " + dollars.add(BigDecimal.ONE).toPlainString();
  }

  /** The command that rents this device at its price. */
  public String rentCommand() {
    String model = hardware().gpuModel();
    // The model is the provider's own text, and a visitor pastes this into a shell.
    String gpu = model.matches("[a-z0-9][a-z0-9-]{0,39}") ? " --gpu " + model + " --gpus 1" : "";
    BigDecimal dollars = new BigDecimal(perHour().orElseThrow(), 6).stripTrailingZeros();
    return "./assay rent --image ubuntu:24.04%s --max-price %s/h --time 1h --volume work"
        .formatted(limit(Resource.GPUS) > 0 ? gpu : "", dollars.toPlainString());
  }
}
