package network.assay.oracle.node.telemetry;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.stats.RegisteredDevice;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.read.ReadProblem;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a device may send readings. A provider's stake covers its devices in the order of
 * their registration, so all oracles admit the same ones.
 *
 * <p>The registry is read once a slot and a stake once an hour. A refusal reads them again, but at
 * most once a block, so a flood of unknown keys costs no more than one of them.
 */
final class Admissions {
  /** An active device, with the stake that its provider's earlier devices need. */
  private record Entry(RegisteredDevice device, BigInteger stakeBefore, BigInteger ownStake) {}

  private record Registry(Chain.Head head, Map<Address, Entry> all) {}

  private record Stake(Chain.Head head, BigInteger amount) {}

  private final Schedule schedule;
  private final LongFunction<Map<Address, RegisteredDevice>> devicesAtBlock;
  private final Function<Address, BigInteger> stakeOf;
  private final Map<Address, Stake> stakes = new ConcurrentHashMap<>();
  private volatile @Nullable Registry registry;

  Admissions(
      Schedule schedule,
      LongFunction<Map<Address, RegisteredDevice>> devicesAtBlock,
      Function<Address, BigInteger> stakeOf) {
    this.schedule = schedule;
    this.devicesAtBlock = devicesAtBlock;
    this.stakeOf = stakeOf;
  }

  /** Throws a {@link ReadProblem} unless the device may send readings of this class. */
  void require(Address device, DeviceClass sent, List<DeviceClass> classes, Chain.Head head) {
    Registry known = registry;
    boolean isRecent =
        known != null
            && schedule.slotAt(known.head().timestampS()) == schedule.slotAt(head.timestampS());
    if (known == null || !isRecent || refusal(known, device, sent, false).isPresent()) {
      Optional<ReadProblem> refusal = refusal(read(head, classes), device, sent, true);
      if (refusal.isPresent()) {
        throw refusal.get();
      }
    }
  }

  /** Throws a {@link ReadProblem} if the device is unknown. Its class and provider never change. */
  RegisteredDevice registered(Address device, List<DeviceClass> classes, Chain.Head head) {
    return Optional.ofNullable(registry)
        .map(known -> known.all().get(device))
        .or(() -> Optional.ofNullable(read(head, classes).all().get(device)))
        .map(Entry::device)
        .orElseThrow(() -> unknown(device));
  }

  private static ReadProblem unknown(Address device) {
    return new ReadProblem(
        403,
        "UNKNOWN_DEVICE",
        "Device %s is not registered, or was deactivated.".formatted(device));
  }

  private synchronized Registry read(Chain.Head head, List<DeviceClass> classes) {
    Registry known = registry;
    if (known != null
        && known.head().timestampS() >= head.timestampS()
        && known.head().block() >= head.block()) {
      return known;
    }
    Map<Address, Entry> all = new HashMap<>();
    Map<Address, BigInteger> needed = new HashMap<>();
    for (RegisteredDevice device : devicesAtBlock.apply(head.block()).values()) {
      if (device.active()) {
        BigInteger own = registeredStake(device, classes);
        BigInteger total = needed.merge(device.provider(), own, BigInteger::add);
        all.put(device.device(), new Entry(device, total.subtract(own), own));
      }
    }
    known = new Registry(head, all);
    registry = known;
    return known;
  }

  /** The highest stake of the classes that admit the device, unless one is named as its own. */
  private static BigInteger registeredStake(RegisteredDevice device, List<DeviceClass> classes) {
    List<DeviceClass> named =
        classes.stream().filter(each -> each.id().equals(device.deviceClass())).toList();
    return (named.isEmpty() ? classes : named)
        .stream()
            .filter(each -> each.admits(device.deviceClass()))
            .map(each -> BigInteger.valueOf(each.stakeMicros()))
            .reduce(BigInteger.ZERO, BigInteger::max);
  }

  private Optional<ReadProblem> refusal(
      Registry known, Address device, DeviceClass sent, boolean recheck) {
    Entry entry = known.all().get(device);
    if (entry == null) {
      return Optional.of(unknown(device));
    }
    if (!sent.admits(entry.device().deviceClass())) {
      return refuse(
          "WRONG_CLASS", "Device %s is not registered as %s.".formatted(device, sent.name()));
    }
    Address provider = entry.device().provider();
    BigInteger needed =
        entry.stakeBefore().add(entry.ownStake().max(BigInteger.valueOf(sent.stakeMicros())));
    BigInteger held =
        needed.signum() == 0 ? needed : stake(provider, needed, known.head(), recheck);
    return held.compareTo(needed) >= 0
        ? Optional.empty()
        : refuse(
            "LOW_STAKE",
            "Provider %s needs a stake of %s for device %s and its earlier ones, but has %s."
                .formatted(provider, Amounts.dollars(needed), device, Amounts.dollars(held)));
  }

  private BigInteger stake(Address provider, BigInteger needed, Chain.Head head, boolean recheck) {
    Stake known = stakes.get(provider);
    if (known == null
        || schedule.hourAt(known.head().timestampS()) != schedule.hourAt(head.timestampS())
        || (recheck && known.amount().compareTo(needed) < 0 && !known.head().equals(head))) {
      known = new Stake(head, stakeOf.apply(provider));
      stakes.put(provider, known);
    }
    return known.amount();
  }

  private static Optional<ReadProblem> refuse(String reason, String message) {
    return Optional.of(new ReadProblem(403, reason, message));
  }
}
