package network.assay.coordinator.app.web;

import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.coordinator.app.offers.OfferService.Shown;
import network.assay.coordinator.match.Hardware;

/**
 * A device and its current offer, formatted for a page.
 *
 * @param name the name that the device reports
 * @param hardware the hardware that the device reports
 * @param price the formatted price of a job
 * @param reputation 0 to 1,000
 * @param free whether it could start a job now
 */
public record Node(
    String name, String hardware, String deviceClass, String price, int reputation, boolean free) {
  /** Labels for the device classes that Assay's tools register, by their hashes on chain. */
  private static final Map<Bytes32, String> CLASSES =
      Map.of(
          Keccak.hashUtf8("cpu-x86-64"), "Processor, x86-64",
          Keccak.hashUtf8("cpu/x86-64"), "Processor, x86-64",
          Keccak.hashUtf8("cpu-x86-64-premium"), "CPU, x86-64, premium");

  static Node of(Shown shown) {
    Offer offer = shown.standing().offer();
    return new Node(
        shown.standing().name(),
        hardware(shown),
        offer.deviceClass().hex(),
        Money.text(offer.price()),
        shown.view().reputation(),
        shown.view().concurrentLeft() > 0);
  }

  /**
   * Whether the offer is fixed-price and has the requested model or capability ({@code readiness}),
   * device class and grade. The price and the device's load are ignored.
   */
  static boolean does(Shown shown, Bytes32 readiness, Optional<Bytes32> deviceClass, Grade grade) {
    Offer offer = shown.standing().offer();
    return offer.unit() == Offer.FIXED
        && shown.standing().models().contains(readiness)
        && (offer.grades() & grade.bit()) != 0
        && deviceClass.filter(wanted -> !wanted.equals(offer.deviceClass())).isEmpty();
  }

  private static String hardware(Shown shown) {
    Hardware has = shown.standing().says().hardware();
    if (has.gpuModel().isEmpty()) {
      Bytes32 hash = shown.standing().offer().deviceClass();
      return CLASSES.getOrDefault(hash, "class " + hash.hex().substring(0, 10) + "…");
    }
    String model = has.gpuModel().toUpperCase(java.util.Locale.ROOT).replace('-', ' ');
    return has.cards() > 1 ? has.cards() + " × " + model : model;
  }
}
