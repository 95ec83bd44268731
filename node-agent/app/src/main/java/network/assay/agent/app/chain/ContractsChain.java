package network.assay.agent.app.chain;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.ChainFacts;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls;
import network.assay.contracts.client.assay.JobFacts;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Fail;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.EntryOpening;
import network.assay.contracts.protocol.payment.Voucher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Chain} with calls to the deployed contracts, on behalf of one provider. */
public final class ContractsChain implements Chain {
  private static final Logger LOG = LoggerFactory.getLogger(ContractsChain.class);
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(1);

  private final RpcEndpoints rpc;
  private final AssayContracts contracts;
  private final Address provider;
  private final ChainTransactions transactions;

  /** Caches the ids of jobs that matched our order and offer on chain. A match is permanent. */
  private final Set<Long> bound = ConcurrentHashMap.newKeySet();

  private final Optional<MeteredChain> metered;
  private final long waitingPauseS;

  /** Caches each device's index in the registry, which never changes. */
  private final Map<Address, Long> indices = new ConcurrentHashMap<>();

  private final Map<Address, Supplier<Long>> meteredJobs = new ConcurrentHashMap<>();
  private final Supplier<BigInteger> escrowCovered;
  private final AtomicReference<BlockPace> pace = new AtomicReference<>(BlockPace.UNKNOWN);
  private final AtomicBoolean paceWasRead = new AtomicBoolean();

  public ContractsChain(
      RpcEndpoints rpc, AssayContracts contracts, TransactionSender sender, Address provider) {
    this.rpc = rpc;
    this.contracts = contracts;
    this.provider = provider;
    this.escrowCovered =
        rpc.watch(List.of(contracts.deployment().stake()), () -> contracts.escrowCovered(provider));
    this.waitingPauseS = WaitingPause.of(contracts);
    this.transactions = new ChainTransactions(sender, TRANSACTION_TIMEOUT);
    this.metered =
        contracts
            .deployment()
            .find("RateMarket")
            .map(_ -> new MeteredChain(contracts, provider, transactions));
  }

  private MeteredChain metered() throws PortException {
    return metered.orElseThrow(
        () -> new PortException("This deployment has no market for metered jobs."));
  }

  @Override
  public long chainTimeS() throws PortException {
    BlockHeader head = read(rpc.heads()::latest);
    if (!paceWasRead.getAndSet(true)) {
      readPace();
    }
    pace.updateAndGet(known -> known.observe(head.number(), head.timestampS()));
    return rpc.heads().isFast() ? read(rpc.heads()::timeS) : head.timestampS();
  }

  @Override
  public void keepAwake() {
    rpc.heads().keepAwake();
  }

  @Override
  public long waitingPauseS() {
    return rpc.heads().isFast() ? waitingPauseS : 0;
  }

  /** Estimates the block interval from past blocks. Deadline margins depend on this interval. */
  private void readPace() {
    try {
      pace.set(rpc.read("the block interval", RpcNode::pace));
    } catch (RpcException e) {
      LOG.warn("The block interval will be estimated from new blocks: {}", e.getMessage());
    }
  }

  @Override
  public BlockPace pace() {
    return pace.get();
  }

  @Override
  public ChainFacts facts(Ticket ticket) throws PortException {
    ChainFacts facts = readFacts(ticket);
    // If the stake looks released, read again, because the agent would then delete the evidence.
    // One read takes two contract calls, and a FRAUD verdict between them looks like a release.
    boolean released = facts.state() == JobState.REFUNDED && facts.liableUntilS() == 0;
    return released ? readFacts(ticket) : facts;
  }

  private ChainFacts readFacts(Ticket ticket) throws PortException {
    if (JobIds.isMetered(ticket.jobId())) {
      return metered().facts(ticket, readCard(ticket), chainTimeS());
    }
    return read(() -> {
      JobFacts job = contracts.market().job(ticket.jobId());
      boolean joined = job.state() != JobState.NONE && job.state() != JobState.FUNDED;
      boolean claimable =
          job.state() == JobState.FINAL && !contracts.settlement().claimable(provider).isZero();
      return new ChainFacts(
          job.state(),
          ticket.offer().price(),
          job.deadline(),
          job.epoch(),
          provider,
          joined && isBound(ticket),
          job.fraud(),
          claimable,
          job.state() == JobState.REFUNDED ? contracts.market().liableUntil(ticket.jobId()) : 0);
    });
  }

  /**
   * Returns whether the job on chain has the terms that we expect, including provider and price. A
   * match is cached, because a verdict changes what the market stores.
   */
  private boolean isBound(Ticket ticket) {
    long jobId = ticket.jobId();
    if (!bound.contains(jobId) && contracts.market().isBoundTo(jobId, card(ticket))) {
      bound.add(jobId);
    }
    return bound.contains(jobId);
  }

  /** Builds the job's on-chain record from the order, the offer and the device's registry index. */
  private JobCard card(Ticket ticket) {
    return new JobCard(
        JobCard.termsOf(ticket.orderHash(), ticket.offerHash()),
        ticket.order().consumer(),
        provider,
        deviceIndex(ticket.offer().device()),
        ticket.offer().price());
  }

  private JobCard readCard(Ticket ticket) throws PortException {
    return read(() -> card(ticket));
  }

  private long deviceIndex(Address device) {
    return indices.computeIfAbsent(device, key -> contracts.devices().device(key).index());
  }

  @Override
  public Committee committee(long epoch) throws PortException {
    return read(() -> contracts.committee().committee(epoch));
  }

  @Override
  public BigInteger volumeOf(Address device) throws PortException {
    return read(() -> contracts.market().volumeOf(device));
  }

  @Override
  public BigInteger volumeOf(Address device, int unit) throws PortException {
    return unit == Offer.FIXED ? volumeOf(device) : metered().volumeOf(device);
  }

  @Override
  public long meteredJobs(Address device) throws PortException {
    return metered.isEmpty() ? 0 : read(meteredJobs.computeIfAbsent(device, this::watchMetered));
  }

  @Override
  public BigInteger escrowCovered() throws PortException {
    return read(escrowCovered);
  }

  @Override
  public void stopIfOpenFor(Ticket ticket, long seconds)
      throws PortException, InterruptedException {
    metered().stopIfOpenFor(ticket.jobId(), readCard(ticket), seconds);
  }

  private Supplier<Long> watchMetered(Address device) {
    return rpc.watch(
        List.of(contracts.deployment().place("RateMarket")),
        () -> contracts.metered().device(device).active());
  }

  @Override
  public void accept(Ticket ticket, Signed<Accept> accept)
      throws PortException, InterruptedException {
    transactions.send(
        "accept/" + JobIds.text(ticket.jobId()),
        id ->
            contracts
                .market()
                .accept(
                    id,
                    ticket.order(),
                    ticket.attempt(),
                    card(ticket),
                    accept.message(),
                    accept.signature()));
  }

  @Override
  public void postCommit(Ticket ticket, Signed<WorkCommit> commit)
      throws PortException, InterruptedException {
    transactions.send(
        "commit/" + JobIds.text(ticket.jobId()),
        id ->
            contracts
                .market()
                .postCommit(
                    id,
                    ticket.order(),
                    ticket.offerHash(),
                    card(ticket),
                    commit.message(),
                    commit.signature()));
  }

  @Override
  public void fail(Ticket ticket, Signed<Fail> fail) throws PortException, InterruptedException {
    if (JobIds.isMetered(ticket.jobId())) {
      metered().giveUp(ticket, readCard(ticket), chainTimeS());
      return;
    }
    transactions.send(
        "fail/" + JobIds.text(ticket.jobId()),
        id -> contracts.market().fail(id, card(ticket), fail.message(), fail.signature()));
  }

  @Override
  public void redeem(Ticket ticket, Signed<Voucher> voucher)
      throws PortException, InterruptedException {
    metered().redeem(voucher, readCard(ticket));
  }

  @Override
  public void expire(Ticket ticket) throws PortException, InterruptedException {
    long jobId = ticket.jobId();
    JobCard card = readCard(ticket);
    if (JobIds.isMetered(jobId)) {
      metered().close(jobId, card, chainTimeS());
    } else {
      transactions.send(
          "expire/" + JobIds.text(jobId), id -> contracts.market().expire(id, jobId, card));
    }
  }

  @Override
  public void releaseLock(Ticket ticket) throws PortException, InterruptedException {
    long jobId = ticket.jobId();
    JobCard card = readCard(ticket);
    transactions.send(
        "release/" + JobIds.text(jobId),
        id ->
            JobIds.isMetered(jobId)
                ? contracts.metered().releaseLock(id, jobId, card)
                : contracts.market().releaseLock(id, jobId, card));
  }

  @Override
  public boolean isPaid(Ticket ticket) throws PortException {
    return read(() ->
        contracts
            .market()
            .shown(ticket.jobId())
            .outcome()
            .filter(outcome -> outcome.paid().signum() > 0)
            .isPresent());
  }

  /** Claims the pay of all jobs in one transaction. Synchronized, to avoid a duplicate claim. */
  @Override
  public synchronized void claim() throws PortException, InterruptedException {
    if (!read(() -> contracts.settlement().claimable(provider)).isZero()) {
      transactions.send("claim", id -> contracts.settlement().claim(id, provider));
    }
  }

  @Override
  public List<Demand> demands(Ticket ticket) throws PortException {
    return read(() -> {
      List<Demand> open = new ArrayList<>();
      for (DisputeCalls.Demand d : contracts.disputes().demands(ticket.jobId())) {
        if (d.isOpen()) {
          open.add(new Demand(d.number(), (int) d.round(), (int) d.i(), (int) d.j()));
        }
      }
      return open;
    });
  }

  @Override
  public void answer(Ticket ticket, Demand demand, Signed<WorkCommit> commit, EntryOpening opening)
      throws PortException, InterruptedException {
    JobOutcome outcome = read(() -> disputedOutcome(ticket, commit.message()));
    DisputeCalls.Shown shown = new DisputeCalls.Shown(ticket.jobId(), card(ticket), outcome);
    transactions.send(
        "answer/" + JobIds.text(ticket.jobId()) + "/" + demand.number(),
        id -> contracts.disputes().answer(id, shown, demand.number(), commit.message(), opening));
  }

  /**
   * Returns the verdict under dispute. It first checks whether that is the usual verdict, which
   * pays for this device's result. Only then does it search the event logs, because that search can
   * fail, and the provider loses stake if it cannot answer the dispute.
   */
  private JobOutcome disputedOutcome(Ticket ticket, WorkCommit commit) {
    Bytes32 result = PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot());
    return contracts
        .paidOutcome(ticket.jobId(), card(ticket), result)
        .or(() -> contracts.market().shown(ticket.jobId()).outcome())
        .orElseThrow();
  }

  @Override
  public Optional<Earnings> earnings() throws PortException {
    return Optional.of(
        read(() ->
            new Earnings(
                contracts.money().credit(provider),
                contracts.settlement().claimable(provider).amount(),
                contracts.settlement().pending(provider).amount())));
  }

  static <T> T read(Supplier<T> ask) throws PortException {
    try {
      return ask.get();
    } catch (RpcException | ProtocolException e) {
      throw new PortException("chain: " + e.getMessage(), e);
    }
  }
}
