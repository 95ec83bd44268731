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
 * What one attempt at a job asks of an offer.
 *
 * @param unit 0 FIXED, 1 RATE
 * @param deviceClass zero for any
 * @param regions bit set; 0 for anywhere
 * @param priceMax most that may be paid, token base units a job or a second, as the unit says
 * @param runWindowS seconds that the device gets, which its offer must allow; by the second those
 *     that are paid for at priceMax
 * @param model hash of the model that the device must have ready; zero where it does not matter
 * @param reputationMin 0 to 1,000
 * @param excludedDevices devices that already failed this order, or that its consumer avoids
 * @param excludedOperators owners whose other devices are not tried, either
 * @param only the one device that can read the job's sealed input; zero where any may do
 * @param owners whom the consumer wants, or does not
 * @param needs what the job uses, which must be within the offer's limits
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

  /** A request that any device may serve. */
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

  /** A request for a fixed price that asks nothing of the hardware but its class. */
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
   * What an order asks of offers of a unit. No offer above its amount fits, whatever priceMax is.
   *
   * @param amount in escrow: the order's, or for a later attempt what the refund left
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

  /** What a budget pays for at a price. */
  public static long seconds(BigInteger budget, BigInteger pricePerSecond) {
    return pricePerSecond.signum() == 0
        ? 0
        : budget.divide(pricePerSecond).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  /** The same with these bounds on hardware and reputation. */
  public Request with(HardwareAsk ask, int reputation) {
    return new Request(
        unit,
        deviceClass,
        ask.avoiding(Set.of()).of(OwnerAsk.ANY), // below: what is asked of hardware is an index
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

  /** The same at another price. */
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

  /** The same without these devices and owners, either. */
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

  /** The same of one device alone; of any for zero. */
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

  /** The same of a device whose limits allow these amounts. */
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
