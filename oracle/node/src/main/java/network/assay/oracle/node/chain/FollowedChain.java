package network.assay.oracle.node.chain;

import java.math.BigInteger;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeviceCalls;
import network.assay.contracts.client.assay.InsuranceCalls;
import network.assay.contracts.client.follow.ChainFollower;
import network.assay.contracts.client.follow.ChainHandler;
import network.assay.contracts.client.follow.FollowerConfig;
import network.assay.contracts.client.follow.JdbcCheckpointStore;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.oracle.node.chain.ChainRecord.Said;
import network.assay.oracle.report.QuorumReport;
import network.assay.oracle.verify.replica.SeatOnChain;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Chain} that stores the contracts' events, from the deployment's block on, in the node's
 * database. The event loop's reads therefore never wait for an RPC endpoint.
 */
public final class FollowedChain implements Chain, ChainHandler {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedChain.class);

  /** The first block to follow, and the confirmations after which a report counts as final. */
  public record Depth(long startBlock, int confirmations) {}

  private static final String AFTER_DEEP_REORGANISATION =
      "Check the endpoints first (assay oracle check). If the chain is correct, stop this"
          + " node, run assay oracle refollow, and restart it. Never delete its database,"
          + " which holds its votes";

  private static final long BEFORE_ALL = -1;
  private static final int TRIES_MAX = 100;

  /** The search for a report in unprocessed blocks goes back at most this many blocks. */
  private static final long UNFOLLOWED_BLOCKS_MAX = 256;

  private static final JobCard NO_CARD =
      new JobCard(Bytes32.ZERO, Address.ZERO, Address.ZERO, 0, BigInteger.ZERO);

  private final AssayContracts contracts;
  private final ChainTable table;
  private final Domains domains;
  private final Store store;
  private final RpcEndpoints rpc;
  private final TransactionSender sender;
  private final int confirmations;
  private final Duration confirmationTime;
  private final GasAllowance gasAllowance;
  private final ReportGas gas;
  private final long overlapS;
  private final Map<Long, Committee> committees = new ConcurrentHashMap<>();
  private final Map<Long, Long> seatedAtS = new ConcurrentHashMap<>();
  private final AtomicLong newestEpoch = new AtomicLong();
  private final Deque<ChainTable.Accepted> unconfirmed = new ArrayDeque<>();
  private volatile Set<Address> removedKeys = Set.of();
  private volatile @Nullable Head head;
  private @Nullable ChainListener listener;
  private volatile @Nullable ChainFollower follower;
  private final List<Long> periodsS = new CopyOnWriteArrayList<>();
  private final List<ChainObserver> observers = new CopyOnWriteArrayList<>();

  public FollowedChain(
      AssayContracts contracts,
      Store store,
      RpcEndpoints rpc,
      TransactionSender sender,
      int confirmations,
      GasAllowance gasAllowance) {
    this(contracts, store, rpc, sender, confirmations, Duration.ZERO, gasAllowance);
  }

  /**
   * Creates a chain view in which a report becomes final only after a minimum time.
   *
   * @param confirmationTime the minimum time that a report's confirmation blocks must span
   */
  public FollowedChain(
      AssayContracts contracts,
      Store store,
      RpcEndpoints rpc,
      TransactionSender sender,
      int confirmations,
      Duration confirmationTime,
      GasAllowance gasAllowance) {
    this.confirmationTime = confirmationTime;
    this.contracts = contracts;
    this.table =
        new ChainTable(
            contracts.events(),
            closeWindowS(contracts.deployment()),
            liabilityWindowS(contracts.deployment()));
    this.overlapS = overlapS(contracts.deployment());
    this.domains = Domains.of(contracts.deployment());
    this.store = store;
    this.rpc = rpc;
    this.sender = sender;
    this.confirmations = confirmations;
    this.gasAllowance = gasAllowance;
    this.gas = new ReportGas(new GasEstimator(rpc, sender.address()));
    store.migrate(ChainTable.COMPONENT, ChainTable.STEPS);
    head =
        store.inTransaction(tx -> {
          ChainTable.committees(tx).forEach(this::learn);
          Optional<Head> last = ChainTable.head(tx);
          if (last.isPresent()) {
            unconfirmed.addAll(ChainTable.reportsAfter(tx, last.get().block() - confirmations));
          }
          removedKeys = table.removedKeys(tx);
          return last.orElse(null);
        });
  }

  /** The minimum time after a metered job's end in which the market accepts a verdict. */
  private static long closeWindowS(Deployment at) {
    return at.find("RateMarket").isEmpty()
        ? 0
        : Long.parseLong(at.argument("RateMarket", "closeWindowS"));
  }

  /** Returns the market's liability window, or 0 if the address book lists none. */
  private static long liabilityWindowS(Deployment at) {
    try {
      return Long.parseLong(at.argument("JobMarket", "liabilityWindowS"));
    } catch (ProtocolException absent) {
      return 0;
    }
  }

  @Override
  public long liabilityWindowS() {
    return liabilityWindowS(contracts.deployment());
  }

  /**
   * Returns how long an old committee can still act after a rotation. A handwritten address book
   * lacks this value, and committees then never expire.
   */
  private static long overlapS(Deployment at) {
    return at.find("OracleCommittee").isEmpty()
        ? Integer.MAX_VALUE
        : Long.parseLong(at.argument("OracleCommittee", "overlapS"));
  }

  /** Adds an observer. Call this before starting, so that the observer misses no event. */
  public void observe(ChainObserver observer) {
    observers.add(observer);
  }

  @Override
  public void signed(QuorumReport report) {
    observers.forEach(observer -> observer.onSigned(report));
  }

  /** Starts following the chain in a process that has observers but runs no node. */
  public void startAlone() {
    start(new NoOpChainListener());
  }

  @Override
  public void start(ChainListener to) {
    sender.start();
    rpc.heads().allowIdle();
    follow(checkpoint(), to);
  }

  /**
   * Deletes the stored chain state, keeps the rest of the database, and follows the chain again. No
   * listener is notified, so use this only in a process that runs no node.
   */
  public void startAgain() {
    JdbcCheckpointStore checkpoint = checkpoint();
    checkpoint.rollback(
        BEFORE_ALL,
        tx -> {
          onRollback(BEFORE_ALL, tx);
          ChainTable.forgetHead(tx);
        });
    follow(checkpoint, new NoOpChainListener());
  }

  private JdbcCheckpointStore checkpoint() {
    return JdbcCheckpointStore.over(store, "oracle");
  }

  private void follow(JdbcCheckpointStore checkpoint, ChainListener to) {
    listener = to;
    FollowerConfig config =
        FollowerConfig.of("oracle", followed(), contracts.deployment().deployBlock());
    ChainFollower made =
        new ChainFollower(rpc, checkpoint, this, config.withRemedy(AFTER_DEEP_REORGANISATION));
    follower = made;
    made.start();
  }

  private Set<Address> followed() {
    Set<Address> all = new HashSet<>(contracts.deployment().marketAddresses());
    all.add(domains.settlement());
    all.add(domains.committee());
    contracts.deployment().find("DisputeCourt").ifPresent(all::add);
    contracts.deployment().find(InsuranceCalls.CONTRACT).ifPresent(all::add);
    return all;
  }

  private void learn(ChainTable.Seated seated) {
    long epoch = seated.committee().epoch();
    committees.put(epoch, seated.committee());
    if (seated.atS() != 0) {
      seatedAtS.put(epoch, seated.atS());
    }
    newestEpoch.accumulateAndGet(epoch, Math::max);
  }

  private ChainListener listener() {
    ChainListener to = listener;
    if (to == null) {
      throw new IllegalStateException("the chain was not started");
    }
    return to;
  }

  @Override
  public void onBlock(BlockHeader header, List<ChainLog> logs, Connection tx) {
    Head now = new Head(header.number(), header.timestampS(), Bytes32.fromHex(header.hash()));
    for (ChainLog log : logs) {
      observers.forEach(observer -> observer.onLog(tx, log));
      Optional<AssayEvent> event = readable(log);
      if (event.isPresent()) {
        table.put(tx, log, event.get(), header.timestampS());
        dispatch(tx, header, event.get());
        Place place = new Place(header.number(), header.timestampS(), log.transactionHash());
        observers.forEach(observer -> observer.onEvent(tx, place, event.get()));
      }
    }
    ChainTable.putHead(tx, now);
    head = now;
    periodsS.forEach(periodS -> pollAt((now.timestampS() / periodS + 1) * periodS));
    listener().onHead(now);
    observers.forEach(observer -> observer.onHead(now));
    confirm(now.block());
  }

  /** Decodes a log. A malformed log cannot come from Assay's contracts, so it is skipped. */
  private Optional<AssayEvent> readable(ChainLog log) {
    try {
      return contracts.events().decode(log);
    } catch (ProtocolException e) {
      LOG.warn(
          "log {} of block {} is not readable: {}",
          log.logIndex(),
          log.blockNumber(),
          e.getMessage());
      return Optional.empty();
    }
  }

  private void dispatch(Connection tx, BlockHeader header, AssayEvent event) {
    if (event instanceof AssayEvent.AboutJob) {
      rpc.heads().keepAwake(); // Keep polling: the job's next event usually follows soon.
    }
    switch (event) {
      case AssayEvent.CommitteeRotated rotated -> rotated(tx, header, rotated);
      case AssayEvent.ReportAccepted report ->
          unconfirmed.add(new ChainTable.Accepted(header.number(), report.epoch(), report.seq()));
      case AssayEvent.KeyRemoved removed -> removedKeys = table.removedKeys(tx);
      case AssayEvent.JobFunded beforeOurTime -> {}
      case AssayEvent.JobAssigned beforeOurTime -> {}
      case AssayEvent.OfJob moved ->
          listener().onJobMoved(moved.jobId(), event.getClass().getSimpleName());
      default -> {}
    }
  }

  /**
   * Reads the new committee and checks it against the event's digest. If that fails, the follower
   * delivers the block again.
   */
  private void rotated(Connection tx, BlockHeader header, AssayEvent.CommitteeRotated event) {
    Committee committee = contracts.committee().committee(event.epoch());
    Bytes32 got = committee.digest(domains.chainId(), domains.committee());
    if (!got.equals(event.epochDigest())) {
      throw new ChainException(
          "The committee of epoch %s has digest %s instead of %s."
              .formatted(event.epoch(), got, event.epochDigest()));
    }
    ChainTable.Seated seated = new ChainTable.Seated(committee, header.timestampS());
    ChainTable.putCommittee(tx, header.number(), seated);
    learn(seated);
    listener().onEpoch(committee.epoch());
  }

  private void confirm(long headBlock) {
    while (!unconfirmed.isEmpty()
        && unconfirmed.getFirst().block() + confirmationsAtLeast(confirmations) <= headBlock) {
      ChainTable.Accepted seen = unconfirmed.removeFirst();
      listener().onReportAccepted(seen.epoch(), seen.seq());
    }
  }

  @Override
  public void onRollback(long toBlock, Connection tx) {
    ChainTable.rollback(tx, toBlock);
    observers.forEach(observer -> observer.onRollback(tx, toBlock));
    removedKeys = table.removedKeys(tx);
    long newest =
        ChainTable.committees(tx).stream().mapToLong(s -> s.committee().epoch()).max().orElse(0);
    newestEpoch.set(newest);
    // Forget the start times of rolled-back epochs, so that the newest committee does not expire.
    seatedAtS.keySet().removeIf(epoch -> epoch > newest);
    unconfirmed.removeIf(seen -> seen.block() > toBlock);
  }

  @Override
  public Domains domains() {
    return domains;
  }

  @Override
  public Head head() {
    Head now = head;
    if (now == null) {
      throw new ChainException("no block was read yet");
    }
    return now;
  }

  @Override
  public Optional<JobOnChain> job(long jobId) {
    return read(tx -> table.job(tx, jobId));
  }

  @Override
  public SeatOnChain seat(long jobId) {
    return read(tx -> table.seat(tx, jobId));
  }

  /** Returns the disputed verdicts on which the appeal panel can still vote, oldest first. */
  public List<AssayEvent.VerdictChallenged> challenges() {
    long nowS = head().timestampS();
    return read(tx -> table.challenges(tx, nowS));
  }

  @Override
  public List<Said> said(long jobId) {
    return read(tx -> said(tx, jobId));
  }

  /** Returns a job's events. Observers call this inside the follower's transaction. */
  public List<Said> said(Connection tx, long jobId) {
    return table.said(tx, jobId);
  }

  @Override
  public Optional<Place> placeOf(long epoch, long seq) {
    return read(tx -> ChainTable.placeOf(tx, epoch, seq));
  }

  @Override
  public Optional<Bytes32> blockHash(long block) {
    try {
      return rpc.read("a block's hash", node -> node.header(block))
          .map(header -> Bytes32.fromHex(header.hash()));
    } catch (RpcException e) {
      throw new ChainException("block " + block + " cannot be read", e);
    }
  }

  @Override
  public long blocksIn(Duration time, long minimum) {
    return rpc.heads().blocksIn(time, minimum);
  }

  @Override
  public void wake() {
    ChainFollower running = follower;
    if (running != null) {
      running.wake();
    }
  }

  @Override
  public void pollAt(long timeS) {
    rpc.heads().readWithin(Duration.ofSeconds(timeS - head().timestampS()));
  }

  @Override
  public Duration idleStep() {
    return rpc.heads().idleStep();
  }

  @Override
  public void pollEvery(long periodS) {
    periodsS.add(periodS);
  }

  /**
   * Fetches the blocks between two heads that polling skipped on a fast chain. Returns an empty
   * list while polling is idle, because no device is then waiting for a GPU challenge to start.
   */
  @Override
  public List<Head> skipped(Head after, Head before) {
    if (!rpc.heads().isFast()
        || rpc.heads().isIdle()
        || before.block() - after.block() > RpcNode.BATCH_MAX) {
      return List.of();
    }
    List<Long> numbers = LongStream.range(after.block() + 1, before.block()).boxed().toList();
    try {
      return rpc.read("skipped blocks", node -> node.headers(numbers)).stream()
          .flatMap(Optional::stream)
          .map(each -> new Head(each.number(), each.timestampS(), Bytes32.fromHex(each.hash())))
          .toList();
    } catch (RpcException e) {
      return List.of();
    }
  }

  @Override
  public long confirmationsAtLeast(long blocks) {
    return blocksIn(confirmationTime, blocks);
  }

  @Override
  public Committee committee(long epoch) {
    Committee known = committees.get(epoch);
    if (known == null) {
      throw new ChainException("epoch " + Long.toUnsignedString(epoch) + " was not seen on chain");
    }
    return known;
  }

  @Override
  public long currentEpoch() {
    if (newestEpoch.get() == 0) {
      throw new ChainException("no committee was seen on chain yet");
    }
    return newestEpoch.get();
  }

  @Override
  public long answersUntilS(long epoch) {
    Long next = seatedAtS.get(epoch + 1);
    return next == null ? Long.MAX_VALUE : next + overlapS;
  }

  /** The chain time at which an epoch began, or 0 if the database does not record it. */
  public long seatedAtS(long epoch) {
    return seatedAtS.getOrDefault(epoch, 0L);
  }

  @Override
  public Set<Address> removedKeys() {
    return removedKeys;
  }

  @Override
  public Optional<Bytes32> deviceClass(Address device) {
    try {
      DeviceCalls.Device known = contracts.devices().device(device);
      return known.active() ? Optional.of(known.deviceClass()) : Optional.empty();
    } catch (RuntimeException e) {
      throw new ChainException("device " + device + " cannot be looked up", e);
    }
  }

  @Override
  public boolean reported(long epoch, long seq) {
    // Read the head before the table, so that the two lookups together miss no block.
    Head followed = head;
    return read(tx -> ChainTable.reported(tx, epoch, seq))
        || reportedAfter(followed == null ? BEFORE_ALL : followed.block(), epoch, seq);
  }

  /**
   * Searches for a report in the blocks that this node has not processed yet. Otherwise a lagging
   * node would resend accepted reports, and the extra events would make the other nodes lag too.
   */
  private boolean reportedAfter(long block, long epoch, long seq) {
    try {
      LogFilter reports = LogFilter.of(List.of(domains.settlement())).about(epoch);
      long to = rpc.read("the head", RpcNode::headNumber);
      long from = Math.max(block + 1, to - UNFOLLOWED_BLOCKS_MAX);
      return (to < from ? List.<ChainLog>of() : rpc.logs().uncompared().between(reports, from, to))
          .stream()
              .flatMap(log -> readable(log).stream())
              .anyMatch(event ->
                  event instanceof AssayEvent.ReportAccepted report
                      && report.epoch() == epoch
                      && report.seq() == seq);
    } catch (RpcException e) {
      // Assume it was not sent: a duplicate only costs gas, but without a report the jobs expire.
      return false;
    }
  }

  @Override
  public boolean reportStands(Connection tx, long epoch, long seq) {
    return ChainTable.placeOf(tx, epoch, seq)
        .filter(place -> place.block() + confirmationsAtLeast(confirmations) <= head().block())
        .isPresent();
  }

  private <T> T read(Transactions.Work<T> reading) {
    try {
      return store.inTransaction(reading);
    } catch (StoreException e) {
      throw new ChainException("The stored chain state cannot be read.", e);
    }
  }

  /**
   * Queues a transaction that sends the report, unless an earlier one is still pending. If the
   * earlier transaction was refused or reverted, this method queues a new attempt.
   */
  @Override
  public void transmit(QuorumReport report) {
    Optional<String> closed = gasAllowance.closed();
    if (closed.isPresent()) {
      throw new ChainException(closed.get());
    }
    try {
      List<JobCard> cards = cards(report);
      for (int attempt = 0; attempt < TRIES_MAX; attempt++) {
        TxIntent intent = settle(report, cards, attempt);
        Optional<TransactionSender.Status> before = sender.status(intent.id());
        if (before.isEmpty()) {
          sender.enqueue(gas.limit(intent, cards));
          return;
        }
        switch (before.get().phase()) {
          case QUEUED, SENT, MINED -> {
            return;
          }
          case FINAL, REFUSED, DISPLACED -> {}
        }
      }
    } catch (RuntimeException e) {
      throw new ChainException("the report was not taken by the sender: " + e.getMessage(), e);
    }
    throw new ChainException("the report was refused " + TRIES_MAX + " times");
  }

  /**
   * Builds the transaction for one attempt to send a report. The transaction id includes the
   * attempt number and the signatures, so that a refused attempt does not block later ones. An
   * attempt can be refused because this node is ahead of the RPC endpoint.
   */
  private TxIntent settle(QuorumReport report, List<JobCard> cards, int attempt) {
    String id =
        "report-%d-%d-%s-%d"
            .formatted(
                report.report().epoch(),
                report.seq(),
                Keccak.hash(report.signatures().signatures()).hex().substring(2, 18),
                attempt);
    return contracts
        .settlement()
        .settle(id, report.report(), report.outcome().packedVerdicts(), cards, report.signatures());
  }

  /**
   * Returns the job records (cards) that the contract needs with the report. If this node missed a
   * job's funding, it uses a placeholder. That job's verdict then takes effect only when a node
   * that has the record sends the report.
   */
  private List<JobCard> cards(QuorumReport report) {
    List<Long> jobs = report.outcome().jobIds();
    Map<Long, JobCard> known = read(tx -> table.cards(tx, jobs));
    return jobs.stream().map(job -> known.getOrDefault(job, NO_CARD)).toList();
  }

  @Override
  public HealthReading health() {
    ChainFollower running = follower;
    return running == null ? HealthReading.down("the chain is not followed yet") : running.health();
  }

  @Override
  public void close() {
    ChainFollower running = follower;
    if (running != null) {
      running.close();
    }
    sender.close();
  }
}
