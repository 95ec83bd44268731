package network.assay.coordinator.match;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.admission.Resources;

/**
 * The conditions that an offer must meet for one attempt at a job.
 *
 * @param unit 0 FIXED, 1 RATE
 * @param deviceClass zero for any
 * @param regions bit set; 0 for anywhere
 * @param priceMax the price limit in token base units, per job or per second according to the unit
 * @param runWindowS the device's running time, which its offer must allow; for a metered job, the
 *     seconds that the budget buys at priceMax
 * @param model the hash of the model that the device must have ready; zero for none
 * @param reputationMin 0 to 1,000
 * @param excludedDevices devices that already failed this order, or that its consumer avoids
 * @param excludedOperators providers whose devices are all excluded
 * @param only the only device that can decrypt the job's sealed input; zero for any device
 * @param owners the providers that the consumer allows or excludes
 * @param needs the resources that the job uses, which must be within the offer's limits
 */
public record Request(
    int unit,
    Bytes32 deviceClass,
    HardwareAsk hardware,
    long regions,
    Grade grade,
    BigInteger priceMax,
    long runWindowS,
    Bytes32 model,
    int reputationMin,
    Set<Address> excludedDevices,
    Set<Address> excludedOperators,
    Address only,
    OwnerAsk owners,
    Resources needs) {
  public Request {
    excludedDevices = Set.copyOf(excludedDevices);
    excludedOperators = Set.copyOf(excludedOperators);
    if (priceMax.signum() < 0) {
      throw new IllegalArgumentException("expected a priceMax of at least 0, got " + priceMax);
    }
    if (reputationMin < 0 || reputationMin > OfferView.REPUTATION_MAX) {
      throw new IllegalArgumentException(
          "expected a reputation from 0 to 1000, got " + reputationMin);
    }
  }

  public Request(
      int unit,
      Bytes32 deviceClass,
      HardwareAsk hardware,
      long regions,
      Grade grade,
      BigInteger priceMax,
      long runWindowS,
      Bytes32 model,
      int reputationMin,
      Set<Address> excludedDevices,
      Set<Address> excludedOperators) {
    this(
        unit,
        deviceClass,
        hardware,
        regions,
        grade,
        priceMax,
        runWindowS,
        model,
        reputationMin,
        excludedDevices,
        excludedOperators,
        Address.ZERO,
        OwnerAsk.ANY,
        Resources.NONE);
  }

  public Request(
      int unit,
      Bytes32 deviceClass,
      long regions,
      Grade grade,
      BigInteger priceMax,
      long runWindowS,
      Bytes32 model,
      Set<Address> excludedDevices) {
    this(
        unit,
        deviceClass,
        HardwareAsk.ANY,
        regions,
        grade,
        priceMax,
        runWindowS,
        model,
        0,
        excludedDevices,
        Set.of());
  }

  /**
   * Creates the request for an order. Its price limit is capped at the amount in escrow.
   *
   * @param amount the amount in escrow: the order's amount, or for a retry what remains after the
   *     last refund
   */
  public static Request of(
      int unit, Order order, BigInteger amount, Bytes32 model, Set<Address> excluded) {
    BigInteger priceMax = order.priceMax().min(amount);
    return new Request(
        unit,
        order.deviceClass(),
        order.regions(),
        Grade.of(order.grade()),
        priceMax,
        unit == Offer.RATE ? seconds(amount, priceMax) : order.runWindowS(),
        model,
        excluded);
  }

  /** Returns how many seconds the budget buys at this price, or 0 if the price is zero. */
  public static long seconds(BigInteger budget, BigInteger pricePerSecond) {
    return pricePerSecond.signum() == 0
        ? 0
        : budget.divide(pricePerSecond).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  public Request with(HardwareAsk ask, int reputation) {
    return new Request(
        unit,
        deviceClass,
        // The hardware requirements are a cache key, so move the device and provider restrictions
        // out of them into separate fields.
        ask.avoiding(Set.of()).of(OwnerAsk.ANY),
        regions,
        grade,
        priceMax,
        runWindowS,
        model,
        Math.max(reputation, ask.reputationMin()),
        both(excludedDevices, ask.avoided()),
        excludedOperators,
        only,
        ask.owners(),
        needs);
  }

  public Request withPriceMax(BigInteger price) {
    return new Request(
        unit,
        deviceClass,
        hardware,
        regions,
        grade,
        price,
        runWindowS,
        model,
        reputationMin,
        excludedDevices,
        excludedOperators,
        only,
        owners,
        needs);
  }

  private static Set<Address> both(Set<Address> some, Set<Address> others) {
    Set<Address> all = new HashSet<>(some);
    all.addAll(others);
    return all;
  }

  public Request without(Set<Address> devices, Set<Address> operators) {
    return new Request(
        unit,
        deviceClass,
        hardware,
        regions,
        grade,
        priceMax,
        runWindowS,
        model,
        reputationMin,
        both(excludedDevices, devices),
        both(excludedOperators, operators),
        only,
        owners,
        needs);
  }

  /** Returns a copy that only the given device may serve. Zero removes the restriction. */
  public Request only(Address device) {
    return new Request(
        unit,
        deviceClass,
        hardware,
        regions,
        grade,
        priceMax,
        runWindowS,
        model,
        reputationMin,
        excludedDevices,
        excludedOperators,
        device,
        owners,
        needs);
  }

  public Request needing(Resources amounts) {
    return new Request(
        unit,
        deviceClass,
        hardware,
        regions,
        grade,
        priceMax,
        runWindowS,
        model,
        reputationMin,
        excludedDevices,
        excludedOperators,
        only,
        owners,
        amounts);
  }
}
