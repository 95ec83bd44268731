package network.assay.testchain.bench.cheats.jobs;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import network.assay.agent.execute.StakeShares;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.rentals.RentalMeter;
import network.assay.coordinator.app.rentals.Tunnel;
import network.assay.coordinator.app.rentals.VolumeRoom;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.Profit;

/**
 * Cheats in an eight-hour rental, in simulated time. The coordinator's real RentalMeter and
 * VolumeRoom and the agent's real StakeShares decide. Results are minutes of rent for one order.
 */
public final class RentalStrategies {
  private static final long HOUR_S = 3_600;
  private static final long ORDERED_S = 8 * HOUR_S;
  private static final long REPORT_S = 5;
  private static final long NEVER = Long.MAX_VALUE;

  /** The close and liability windows of testnet.jsonc, for which a job's stake stays locked. */
  private static final long LOCKED_S = 3 * HOUR_S;

  /** The coordinator's default limits, and a minute at $0.36 an hour. */
  private static final StoredObjects.Limits STORE =
      new StoredObjects.Limits(20L << 30, 10L << 30, 4L << 30, Duration.ZERO, 1L << 40);

  private static final double MINUTE_DOLLARS = 0.006;

  private RentalStrategies() {}

  private record Course(long ranS, long paidS) {
    long unpaidS() {
      return Math.max(0, ranS + 2L * RentalTerms.GRACE_S - paidS);
    }
  }

  public static List<Measurement> measure() {
    return List.of(
        minutes(
            "provider",
            "has no machine and opens no tunnel; all hours are signed",
            run(ORDERED_S, Tunnel.JOIN_TIMEOUT_S, NEVER).paidS()),
        minutes(
            "provider",
            "has no machine but opens tunnels, so no login works",
            run(RentalTerms.UNSEEN_S, NEVER, NEVER).paidS()),
        minutes(
            "consumer",
            "stops on chain at the best moment, and delays its exit",
            LongStream.range(0, 2 * RentalTerms.VOUCHER_S)
                .map(atS -> run(ORDERED_S, NEVER, atS).unpaidS())
                .max()
                .orElseThrow()),
        minutes(
            "consumer",
            "blocks a machine with an order that signs no voucher",
            run(0, NEVER, NEVER).unpaidS()),
        minutes(
            "consumer",
            "locks all the stake that 1,000 fresh wallets can; a recent renter's wait",
            waitAfterFloodS()),
        minutes("consumer", "fills a volume without paying", freeStorageS()));
  }

  private static Course run(long signedS, long silentFromS, long stopAtS) {
    long billedMs = 0;
    long paidS = 0;
    for (long nowS = 0; nowS < ORDERED_S; nowS += REPORT_S) {
      RentalMeter.Stop stop = nowS > stopAtS ? RentalMeter.Stop.ON_CHAIN : RentalMeter.Stop.NONE;
      RentalMeter meter = new RentalMeter(stop, billedMs, paidS, nowS > silentFromS);
      if (meter.reasonToEnd().isPresent()) {
        return new Course(nowS, paidS);
      }
      if (meter.bills()) {
        paidS = Math.min(signedS, meter.minute() * RentalTerms.VOUCHER_S);
        billedMs += REPORT_S * 1_000;
      }
    }
    return new Course(ORDERED_S, paidS);
  }

  /**
   * The stake is that of {@code agent init}. Each order is topped up as far as its offer allows.
   */
  private static long waitAfterFloodS() {
    StakeShares shares = new StakeShares(32 * HOUR_S, ORDERED_S, 1);
    for (int orders = 0; orders < 1_000 && shares.admitsUnknown(shares.offeredS()); orders++) {
      shares = new StakeShares(shares.coveredS() - shares.offeredS(), ORDERED_S, 1);
    }
    return shares.coveredS() >= ORDERED_S ? 0 : LOCKED_S;
  }

  /** The rent that would have paid for the free bytes. */
  private static double freeStorageS() {
    long bytes = new VolumeRoom(STORE, new VolumeRoom.Usage(0, 0, 0, 0), 0, 0).bytes();
    return RentalTerms.VOUCHER_S * bytes / (MINUTE_DOLLARS * STORE.volumeBytesPerDollar());
  }

  private static Measurement minutes(String party, String strategy, long seconds) {
    return minutes(party, strategy, (double) seconds);
  }

  private static Measurement minutes(String party, String strategy, double seconds) {
    return new Measurement(
            party, "rentals", "in minutes of rent, " + strategy, Profit.exact(seconds / 60))
        .limitedBy(Limit.MINUTES_OF_RENT);
  }
}
