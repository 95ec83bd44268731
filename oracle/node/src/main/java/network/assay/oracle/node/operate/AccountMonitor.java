package network.assay.oracle.node.operate;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.OracleStakeCalls.Bond;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.GasReserve;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.node.chain.GasAllowance;
import network.assay.oracle.node.store.GasStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/** Polls and caches this oracle's gas balance, stake and removal status every 30 seconds. */
public final class AccountMonitor implements GasAllowance {
  private static final Logger LOG = LoggerFactory.getLogger(AccountMonitor.class);

  /** A snapshot older than this is treated as unknown. */
  private static final long STALE_MS = 300_000;

  /** Health degrades once the transaction sender has been unhealthy in this many polls in a row. */
  private static final int FAILED_POLLS_MAX = 3;

  /** The chain queries of one poll. Each may throw. */
  public interface Queries {
    BigInteger gasBalanceWei();

    /** Whether another program has sent from the paying account since the last call. */
    boolean hadForeignTransaction();

    Bond bond();

    OracleParams params();

    boolean removed();

    BigInteger credit(Address operator);

    /** Creates the queries for an oracle key and the sender of its reports. */
    static Queries on(
        RpcEndpoints rpc, AssayContracts contracts, Address key, TransactionSender sender) {
      Deployment at = contracts.deployment();
      List<Address> stake = at.find("OracleStake").stream().toList();
      Supplier<Bond> bond = rpc.watch(stake, () -> contracts.oracleStake().bond(key));
      Supplier<OracleParams> params = rpc.watch(stake, () -> contracts.oracleStake().params());
      Supplier<Boolean> removed =
          rpc.watch(List.of(at.committee()), () -> contracts.committee().isRemoved(key));
      return new Queries() {
        @Override
        public BigInteger gasBalanceWei() {
          return rpc.read("this node's gas balance", node -> node.balance(sender.address().hex()));
        }

        @Override
        public boolean hadForeignTransaction() {
          return sender.hadForeignTransaction();
        }

        @Override
        public Bond bond() {
          return bond.get();
        }

        @Override
        public OracleParams params() {
          return params.get();
        }

        @Override
        public boolean removed() {
          return removed.get();
        }

        @Override
        public BigInteger credit(Address operator) {
          return contracts.money().credit(operator);
        }
      };
    }
  }

  /** The snapshot of one poll. Amounts of stake are in token base units. */
  public record Snapshot(long atMs, Gas gas, Bond bond, OracleParams params, boolean removed) {}

  private final Queries queries;
  private final Transactions store;
  private final Address payer;
  private final Optional<BigInteger> perDayMaxWei;
  private final Supplier<HealthReading> sender;
  private final Supplier<Optional<GasOutlook>> outlook;
  private volatile Optional<Snapshot> last = Optional.empty();
  private volatile int senderFailures;

  /**
   * @param store a database with the tables of {@link GasStore}
   * @param payer the account that pays the gas for reports, usually the oracle key itself
   * @param perDayMaxWei the daily gas budget, after which no report is sent until midnight UTC
   * @param sender the health of this node's transaction sender
   */
  public AccountMonitor(
      Queries queries,
      Transactions store,
      Address payer,
      Optional<BigInteger> perDayMaxWei,
      Supplier<HealthReading> sender,
      Supplier<Optional<GasOutlook>> outlook) {
    this.queries = queries;
    this.store = store;
    this.payer = payer;
    this.perDayMaxWei = perDayMaxWei;
    this.sender = sender;
    this.outlook = outlook;
  }

  @Scheduled(fixedDelay = 30_000)
  void poll() {
    try {
      // The sender's cached balance may be minutes old, so it can only confirm the last one.
      Optional<BigInteger> known = last.map(snapshot -> snapshot.gas().balanceWei());
      BigInteger balance =
          outlook()
              .map(GasOutlook::balanceWei)
              .filter(cached -> known.equals(Optional.of(cached)))
              .orElseGet(queries::gasBalanceWei);
      boolean isWithdrawal = !known.equals(Optional.of(balance)) && queries.hadForeignTransaction();
      long nowS = System.currentTimeMillis() / 1_000;
      GasStore.Spent spent =
          store.inTransaction(tx -> {
            if (isWithdrawal) {
              GasStore.setBalance(tx, balance, nowS);
            } else {
              GasStore.note(tx, balance, nowS);
            }
            return GasStore.spent(tx, nowS);
          });
      last =
          Optional.of(
              new Snapshot(
                  System.currentTimeMillis(),
                  Gas.of(balance, spent),
                  queries.bond(),
                  queries.params(),
                  queries.removed()));
    } catch (RuntimeException e) {
      LOG.debug("this node's account could not be read: {}", e.getMessage());
    }
    senderFailures = sender.get().isUp() ? 0 : senderFailures + 1;
  }

  /** Returns a forecast for the gas balance, or empty until the transaction sender has read it. */
  Optional<GasOutlook> outlook() {
    return outlook.get();
  }

  /** Returns the latest snapshot, or empty if there is none from the last five minutes. */
  public Optional<Snapshot> last() {
    return last.filter(snapshot -> System.currentTimeMillis() - snapshot.atMs() < STALE_MS);
  }

  /** Reads the operator's withdrawable balance. Empty if there is no operator or the read fails. */
  Optional<BigInteger> credit() {
    try {
      return last()
          .map(snapshot -> snapshot.bond().operator())
          .filter(operator -> !operator.isZero())
          .map(queries::credit);
    } catch (RuntimeException e) {
      LOG.debug("The operator's credit could not be read: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns an error message if the daily gas budget was used up at the last poll, or else empty.
   */
  @Override
  public Optional<String> closed() {
    return perDayMaxWei
        .filter(max ->
            last()
                .filter(snapshot -> snapshot.gas().spentTodayWei().compareTo(max) >= 0)
                .isPresent())
        .map(max ->
            "today's "
                + max.divide(BigInteger.TEN.pow(9))
                + " gwei for gas are spent: others send the reports until midnight UTC"
                + " (gas.perDayMaxGwei)");
  }

  /**
   * Returns an allowance that refuses spending once more than {@code percent} of today's gas funds
   * are spent. The funds are the balance plus today's spending, capped at the daily budget.
   */
  public GasAllowance share(int percent) {
    return () ->
        last()
            .map(Snapshot::gas)
            .filter(gas -> exceeds(percent, gas, gas.balanceWei()))
            .map(_ ->
                "This oracle has spent "
                    + percent
                    + " % of today's gas, and keeps the rest for job verdicts.")
            .or(this::closed)
            .or(() ->
                isEmpty()
                    ? Optional.of("This oracle has too little ETH for gas.")
                    : Optional.empty());
  }

  private boolean isEmpty() {
    return outlook()
        .map(GasOutlook::isShort)
        .orElseGet(
            () -> last().filter(snapshot -> snapshot.gas().balanceWei().signum() == 0).isPresent());
  }

  /** Like {@link #share}, but reads the current balance from the chain, and so may throw. */
  public boolean isWithinShareNow(int percent) {
    return share(percent).closed().isEmpty()
        && last()
            .filter(snapshot -> exceeds(percent, snapshot.gas(), queries.gasBalanceWei()))
            .isEmpty();
  }

  private boolean exceeds(int percent, Gas gas, BigInteger balanceNowWei) {
    BigInteger todays = gas.spentTodayWei().add(gas.balanceWei());
    BigInteger budget = perDayMaxWei.map(todays::min).orElse(todays);
    return todays
            .subtract(balanceNowWei)
            .multiply(BigInteger.valueOf(100))
            .compareTo(budget.multiply(BigInteger.valueOf(percent)))
        > 0;
  }

  /** Reports a slashed or removed key, and gas problems that prevent sending reports. */
  public HealthReading health() {
    Optional<Snapshot> snapshot = last();
    if (snapshot.isPresent()) {
      if (snapshot.get().bond().punished()) {
        return HealthReading.down("the key was slashed and banned for equivocation");
      }
      if (snapshot.get().removed()) {
        return HealthReading.down("the key was removed from every committee");
      }
      if (GasReserve.isShort(sender.get())) {
        return sender.get();
      }
    }
    Optional<GasOutlook> low = outlook().filter(GasOutlook::isLow);
    if (low.isPresent()) {
      return low.get().health();
    }
    if (isEmpty()) {
      return HealthReading.degraded("no ETH for gas: send some to " + payer);
    }
    Optional<String> closed = closed();
    if (closed.isPresent()) {
      return HealthReading.degraded(closed.get());
    }
    return senderFailures >= FAILED_POLLS_MAX
        ? HealthReading.degraded(sender.get().reason())
        : HealthReading.up("the gas balance and stake are sufficient");
  }
}
