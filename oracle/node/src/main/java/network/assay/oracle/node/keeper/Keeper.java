package network.assay.oracle.node.keeper;

import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.FeeCalls;
import network.assay.contracts.client.assay.InsuranceCalls;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.dispute.Retries;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.ChainObserver;
import network.assay.oracle.node.chain.ChainRecord;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.chain.GasAllowance;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.store.KeeperStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the duties in this node's turns. Followed events schedule the checks and followed blocks
 * start them, so an idle keeper makes a few requests an hour.
 */
public final class Keeper implements ChainObserver, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Keeper.class);

  /** Twice the deepest reorganisation that the follower survives. */
  private static final Duration KEPT = Duration.ofSeconds(512);

  private static final long KEPT_BLOCKS = 256;

  private static final long COIN_PRICE_DOLLARS = 4_000;

  private final Parts parts;
  private final Members members;
  private final Turns turns;
  private final CallSender sender;
  private final List<Duty> duties;
  private final Semaphore heads = new Semaphore(0);
  private final Thread thread = Thread.ofVirtual().name("assay-keeper").unstarted(this::run);
  private @Nullable Turn turn;

  /**
   * What a keeper needs.
   *
   * @param self the oracle's key, which decides its turns; {@code sender} may have another
   */
  public record Parts(
      OracleConfig.Keeper config,
      Address self,
      Store store,
      FollowedChain chain,
      AssayContracts contracts,
      RpcEndpoints rpc,
      Retries sender,
      GasAllowance gasAllowance) {}

  /**
   * Migrates the store and observes the chain, which must not have been started yet. Empty for an
   * address book that lists only the core contracts.
   */
  public static Optional<Keeper> open(Parts parts) {
    Deployment at = parts.contracts().deployment();
    if (!Stream.of(FeeCalls.CONTRACT, InsuranceCalls.CONTRACT, "OracleStake", "DisputeCourt")
        .allMatch(at.contracts()::containsKey)) {
      return Optional.empty();
    }
    Keeper keeper = new Keeper(parts);
    parts.store().migrate(KeeperStore.COMPONENT, KeeperStore.STEPS);
    parts.store().inTransaction(keeper::scheduleRecurring);
    parts.chain().observe(keeper);
    return Optional.of(keeper);
  }

  private Keeper(Parts parts) {
    AssayContracts contracts = parts.contracts();
    Deployment at = contracts.deployment();
    long payPeriodS = Long.parseLong(at.argument("OracleStake", "payPeriodS"));
    // Test dollars have no price in coins, so no amount of them is dust.
    long coinPriceDollars = at.hasTestToken() ? 0 : COIN_PRICE_DOLLARS;
    Members members = new Members(parts.chain());
    Turns turns = new Turns(parts.config().turnS().orElse(Turns.forPayPeriod(payPeriodS).turnS()));
    this.parts = parts;
    this.members = members;
    this.turns = turns;
    this.sender =
        new CallSender(
            parts.rpc(),
            parts.sender(),
            parts.config().coinPriceDollars().orElse(coinPriceDollars));
    this.duties =
        List.of(
            new EarlyReportDuty(parts.chain(), parts.rpc()),
            new FeeDuty(contracts, () -> turns.turnS() * members.keys().size()),
            new InferenceFeeDuty(contracts),
            new OverdueDisputeDuty(contracts, parts.chain()),
            new SlashedFundsDuty(contracts.money()),
            new UnbondedKeysDuty(contracts.oracleStake(), members, parts.self()),
            new ChallengeBondDuty(contracts.panel()),
            new InsuranceDuty(contracts.insurance()));
  }

  public void start() {
    thread.start();
  }

  @Override
  public void onEvent(Connection tx, ChainRecord.Place place, AssayEvent event) {
    duties.forEach(duty -> duty.after(tx, event).forEach(check -> schedule(tx, duty, check)));
  }

  @Override
  public void onLog(Connection tx, ChainLog log) {
    duties.forEach(duty -> duty.after(log).ifPresent(check -> schedule(tx, duty, check)));
  }

  @Override
  public void onHead(Chain.Head head) {
    heads.release();
  }

  @Override
  public void onRollback(Connection tx, long toBlock) {
    KeeperStore.rollback(tx, toBlock);
    scheduleRecurring(tx);
  }

  private boolean scheduleRecurring(Connection tx) {
    duties.stream()
        .filter(Duty::isRecurring)
        .forEach(duty -> schedule(tx, duty, Duty.Check.NETWORK_NOW));
    return true;
  }

  private static void schedule(Connection tx, Duty duty, Duty.Check check) {
    KeeperStore.schedule(tx, duty.name(), check.subject(), check.dueS());
  }

  private void run() {
    try {
      while (true) {
        heads.acquire();
        heads.drainPermits();
        try {
          step();
        } catch (ChainException e) {
          LOG.debug("The keeper waits for the committee: {}", e.getMessage());
        } catch (RuntimeException e) {
          LOG.warn("The keeper tries again with the next block: {}", e.getMessage());
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Acts on the newest followed block. */
  void step() {
    Chain.Head head = parts.chain().head();
    if (!maySend(head.timestampS())) {
      return;
    }
    long number = turns.number(head.timestampS());
    if (turn == null || turn.number() != number) {
      turn = new Turn(number, parts.store(), sender, () -> headInTurn(number));
      parts
          .store()
          .inTransaction(tx -> {
            KeeperStore.prune(tx, head.block() - parts.chain().blocksIn(KEPT, KEPT_BLOCKS));
            return true;
          });
    }
    turn.run(duties, head.timestampS());
  }

  private Optional<BlockHeader> headInTurn(long number) {
    return Optional.of(parts.rpc().read("the head", RpcNode::head))
        .filter(head -> turns.number(head.timestampS()) == number && maySend(head.timestampS()));
  }

  private boolean maySend(long nowS) {
    return turns.maySend(parts.self(), members.keys(), nowS)
        && parts.gasAllowance().closed().isEmpty();
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      if (thread.isAlive() && !thread.join(Duration.ofSeconds(10))) {
        LOG.warn("The keeper did not stop within 10 s.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
