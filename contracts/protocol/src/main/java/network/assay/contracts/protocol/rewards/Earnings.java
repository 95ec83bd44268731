package network.assay.contracts.protocol.rewards;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.rewards.RewardLedger.Account;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;

/** Adds weeks to a distributor's ledger. Every reward is rounded down. */
public final class Earnings {
  private static final BigInteger BPS = BigInteger.valueOf(10_000);

  private final BigInteger emissionBps;
  private final SortedMap<Address, Account> accounts;
  private final SortedMap<Long, BigInteger> spent;

  /**
   * @param emissionBps the distributor's bound on rewards, in 1/10,000 of fees
   */
  public Earnings(RewardLedger previous, int emissionBps) {
    this.emissionBps = BigInteger.valueOf(emissionBps);
    this.accounts = new TreeMap<>(previous.accounts());
    this.spent = new TreeMap<>(previous.spent());
  }

  /** Rewards the fees of a device's jobs that became final in a week. */
  public void addFees(Address provider, Address device, BigInteger fees, WeekQuality quality) {
    BigInteger reward =
        fees.multiply(emissionBps)
            .multiply(BigInteger.valueOf(quality.points(device)))
            .divide(BPS.multiply(BigInteger.valueOf(quality.pointsMax())));
    earn(provider, reward, fees);
  }

  /** Whether a sponsorship has anything to pay in a week. */
  public boolean isOpen(Sponsorship sponsorship, long week) {
    return allowance(sponsorship, week).signum() > 0;
  }

  /** Shares a week's allowance among the admitted providers, by their devices' quality. */
  public void addSponsored(Sponsorship sponsorship, long week, WeekQuality quality) {
    Map<Address, Long> points = new HashMap<>(quality.pointsByProvider(sponsorship));
    points.keySet().removeIf(provider -> !sponsorship.admits(provider));
    // A file's only holder must not get a whole week's reward for one hour.
    long sumMin =
        sponsorship.file().isPresent() ? quality.pointsMax() * MeasuredScore.SUBNET_WEIGHT : 1;
    long sum = Math.max(sumMin, points.values().stream().mapToLong(Long::longValue).sum());
    BigInteger allowance = allowance(sponsorship, week);
    points.forEach((provider, own) -> {
      BigInteger share =
          allowance.multiply(BigInteger.valueOf(own)).divide(BigInteger.valueOf(sum));
      if (share.signum() > 0) {
        // The distributor wants the gross payment behind a reward, which is rounded up.
        earn(provider, share, share.multiply(BPS).divide(emissionBps).add(BigInteger.ONE));
        spent.merge(sponsorship.id(), share, BigInteger::add);
      }
    });
  }

  private BigInteger allowance(Sponsorship sponsorship, long week) {
    return sponsorship.allowance(week, spent.getOrDefault(sponsorship.id(), BigInteger.ZERO));
  }

  private void earn(Address provider, BigInteger reward, BigInteger fees) {
    if (reward.signum() > 0) {
      Account old = accounts.getOrDefault(provider, Account.NONE);
      accounts.put(
          provider, new Account(old.earned().add(reward), old.amount(), old.fees().add(fees)));
    }
  }

  /** Whether any earned reward cannot be claimed yet. */
  public boolean hasUnfunded() {
    return accounts.values().stream().anyMatch(account -> account.unfunded().signum() > 0);
  }

  /**
   * Makes earned rewards claimable, as far as funds and routed fees allow. A shortfall hits all
   * providers in proportion, and a later root makes it up.
   *
   * @param routed the distributor's fees up to {@code epoch}
   * @param funded everything that was ever paid into the distributor
   */
  public RewardLedger settle(long epoch, BigInteger routed, BigInteger funded) {
    RewardLedger owed = new RewardLedger(epoch, routed, accounts, spent);
    BigInteger unfunded = owed.unfunded();
    BigInteger cap = routed.multiply(emissionBps).divide(BPS).min(funded);
    BigInteger room = cap.subtract(owed.total()).min(unfunded);
    if (room.signum() <= 0) {
      return owed;
    }
    SortedMap<Address, Account> settled = new TreeMap<>();
    accounts.forEach((provider, old) -> {
      BigInteger more = old.unfunded().multiply(room).divide(unfunded);
      settled.put(provider, new Account(old.earned(), old.amount().add(more), old.fees()));
    });
    return new RewardLedger(epoch, routed, settled, spent);
  }
}
