package network.assay.coordinator.app.offers;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.ConfirmedDevices;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.DeviceRecords;
import network.assay.coordinator.app.store.InputKeys;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.MeasuredDay;
import network.assay.coordinator.app.store.Offers.Standing;
import network.assay.coordinator.app.store.SessionRows;
import network.assay.coordinator.match.Hardware;
import network.assay.coordinator.match.LinkQuality;
import network.assay.coordinator.match.OfferView;

/** Reads a device's state from the chain and the database to compute its offers' capacity. */
final class DeviceFacts {
  /** The cache lifetime of a reputation, so that it is not recomputed for every job. */
  private static final long REPUTATION_AGE_MAX_MS = 30_000;

  /** The cache lifetime of chain data. Normally a chain event invalidates an entry sooner. */
  private static final long CHAIN_AGE_MAX_MS = 3_600_000;

  /** An address that belongs to no key, and therefore matches no device. */
  private static final Address NOBODY = Address.fromHex("0x" + "ff".repeat(Address.SIZE));

  private final Database database;
  private final Chain chain;
  private final LongSupplier clockMs;

  private final Map<Address, Address> operators = new ConcurrentHashMap<>();

  private record Known(int reputation, LinkQuality link, long atMs) {}

  private final Map<Address, Known> reputations = new ConcurrentHashMap<>();

  private record Seller(Address device, int unit) {}

  /** A device's total of job prices ({@code volume}) and its active jobs, as read from chain. */
  private record Use(BigInteger volume, int activeJobs, long atMs) {}

  private final Map<Seller, Use> uses = new ConcurrentHashMap<>();

  DeviceFacts(Database database, Chain chain, LongSupplier clockMs) {
    this.database = database;
    this.chain = chain;
    this.clockMs = clockMs;
  }

  /** Returns the offer with its current remaining capacity. */
  OfferView view(Standing standing) {
    Offer offer = standing.offer();
    List<Jobs.Attempt> pending = database.transaction(tx -> Jobs.pending(tx, offer.device()));
    Use use = use(offer);
    BigInteger promised =
        offer
            .price()
            .multiply(
                BigInteger.valueOf(
                    pending.stream()
                        .filter(a -> Objects.equals(standing.offerHash(), a.offerHash()))
                        .count()));
    BigInteger volume = offer.volumeMax().subtract(use.volume()).subtract(promised);
    boolean confirmed =
        database.transaction(tx -> ConfirmedDevices.has(tx, offer.device(), offer.deviceClass()));
    Hardware hardware = standing.says().hardware().confirmed(confirmed);
    int jobs = offer.concurrentMax() - use.activeJobs() - pending.size();
    Known record = recordOf(offer.device());
    return new OfferView(
        standing.offerHash(),
        offer,
        operator(offer.device()),
        standing.models(),
        hardware,
        record.reputation(),
        volume.max(BigInteger.ZERO),
        Math.max(0, jobs),
        hardware.shared() ? hardware.cards() : Math.max(0, hardware.cards() - taken(offer)),
        record.link());
  }

  /**
   * Returns the device's volume and active jobs. The cache is bypassed while the device has jobs,
   * because this coordinator is not notified when another coordinator's job ends.
   */
  private Use use(Offer offer) {
    var seller = new Seller(offer.device(), offer.unit());
    long nowMs = clockMs.getAsLong();
    Use use = uses.get(seller);
    if (use == null || use.activeJobs() > 0 || nowMs - use.atMs() > chainAgeMaxMs(offer.device())) {
      use = new Use(chain.market(offer.unit()).volumeOf(offer.device()), activeJobs(offer), nowMs);
      uses.put(seller, use);
    }
    return use;
  }

  /**
   * Returns the cache lifetime of a device's chain data. It varies by device, so that entries do
   * not expire together after a restart, when all devices connect at once.
   */
  static long chainAgeMaxMs(Address device) {
    return CHAIN_AGE_MAX_MS - Math.floorMod(device.hex().hashCode(), CHAIN_AGE_MAX_MS / 2);
  }

  void forgetUse(Address device, int unit) {
    uses.remove(new Seller(device, unit));
  }

  /**
   * Counts the device's active jobs in the fixed-price and metered markets.
   *
   * <p>For a fixed-price offer, the count excludes inference sessions and the metered jobs that
   * have stopped running, because neither uses capacity. For a per-second offer, the count includes
   * both, as RateMarket's does. The agent raises that offer's job limit to compensate.
   */
  private int activeJobs(Offer offer) {
    Address device = offer.device();
    int metered = chain.metered().map(market -> market.activeJobs(device)).orElse(0);
    if (metered > 0 && offer.unit() == Offer.FIXED) {
      metered =
          Math.max(
              0,
              metered
                  - database.transaction(
                      tx -> SessionRows.countLive(tx, device) + Jobs.vacated(tx, device)));
    }
    return chain.activeJobs(device) + metered;
  }

  private int taken(Offer offer) {
    return database.transaction(tx -> Jobs.cardsTaken(tx, offer.device(), offer.unit()));
  }

  private Known recordOf(Address device) {
    long nowMs = clockMs.getAsLong();
    Known known = reputations.get(device);
    if (known == null || nowMs - known.atMs() > REPUTATION_AGE_MAX_MS) {
      known =
          database.transaction(tx ->
              new Known(
                  DeviceRecords.of(tx, device).reputation(),
                  MeasuredDay.of(tx, device).map(MeasuredDay::link).orElse(LinkQuality.NONE),
                  nowMs));
      reputations.put(device, known);
    }
    return known;
  }

  /** Returns the device's provider. It is cached, because a device's provider never changes. */
  Address operator(Address device) {
    Address known = operators.get(device);
    if (known == null) {
      known = chain.device(device).provider();
      if (!known.isZero()) {
        operators.put(device, known);
      }
    }
    return known;
  }

  /**
   * Returns the only device that can decrypt the job's sealed input. Returns zero if the input is
   * not sealed, and {@link #NOBODY} if the key is unknown.
   */
  Address readerOf(JobSpec spec) {
    Optional<Bytes32> digest =
        spec.container().filter(ContainerJob::isSealed).map(ContainerJob::sealedTo);
    return digest.isEmpty()
        ? Address.ZERO
        : database
            .transaction(tx -> InputKeys.find(tx, digest.get()))
            .map(published -> published.key().device())
            .orElse(NOBODY);
  }
}
