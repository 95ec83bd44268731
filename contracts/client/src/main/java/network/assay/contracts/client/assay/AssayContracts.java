package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.VerdictCode;

/** Typed access to the contracts of one deployment. */
public final class AssayContracts {
  private final RpcEndpoints rpc;
  private final ContractReader reader;
  private final Deployment deployment;
  private final MarketCalls market;
  private final MoneyCalls money;
  private final DeviceCalls devices;
  private final CommitteeCalls committee;
  private final SettlementCalls settlement;
  private final AssayEvents events;
  private final Map<Address, ShownJobs> shownJobs = new ConcurrentHashMap<>();

  public AssayContracts(RpcEndpoints rpc, Deployment deployment) {
    this.rpc = rpc;
    this.reader = new ContractReader(rpc);
    this.deployment = deployment;
    this.events = new AssayEvents(deployment);
    this.market =
        new MarketCalls(
            reader,
            deployment.market(),
            new ShownJobs(rpc, events, deployment, deployment.market()));
    this.money = new MoneyCalls(reader, deployment);
    this.devices = new DeviceCalls(reader, deployment.devices());
    this.committee = new CommitteeCalls(reader, deployment.committee());
    this.settlement = new SettlementCalls(reader, deployment.settlement());
  }

  public Deployment deployment() {
    return deployment;
  }

  public MarketCalls market() {
    return market;
  }

  public MoneyCalls money() {
    return money;
  }

  public DeviceCalls devices() {
    return devices;
  }

  public CommitteeCalls committee() {
    return committee;
  }

  public SettlementCalls settlement() {
    return settlement;
  }

  /** Returns the client for metered jobs. Throws if the deployment has no RateMarket. */
  public RateCalls metered() {
    Address at = deployment.place("RateMarket");
    return new RateCalls(reader, at, shownJobs(at));
  }

  /** Reads all of a job's market events from the chain's logs, oldest first. */
  public List<JobEvent> eventsOf(long jobId) {
    Address at = JobIds.isMetered(jobId) ? deployment.place("RateMarket") : deployment.market();
    return shownJobs(at).events(jobId);
  }

  private ShownJobs shownJobs(Address at) {
    return shownJobs.computeIfAbsent(at, _ -> new ShownJobs(rpc, events, deployment, at));
  }

  public RpcEndpoints rpc() {
    return rpc;
  }

  /** Returns a reported job's record and outcome for the DisputeCourt, or empty if unreported. */
  public Optional<DisputeCalls.Shown> reported(long jobId) {
    return DisputeCalls.Shown.of(
        jobId, JobIds.isMetered(jobId) ? metered().shown(jobId) : market.shown(jobId));
  }

  /**
   * Returns a fixed-price job's outcome without reading logs, if the verdict is OK and pays the
   * full price for {@code resultHash}. Returns empty for any other verdict or result.
   */
  public Optional<JobOutcome> paidOutcome(long jobId, JobCard card, Bytes32 resultHash) {
    JobFacts job = market.job(jobId);
    long disputeS = job.state() == JobState.DISPUTED ? panel().params().disputeS() : 0;
    long challengeUntil = Math.max(0, job.deadline() - disputeS);
    return Optional.of(
            new JobOutcome(VerdictCode.OK.code(), card.amount(), resultHash, challengeUntil))
        .filter(outcome -> market.isReportedAs(jobId, card, outcome));
  }

  /** Returns the epoch of the committee that verifies the job, in either market. */
  public long epochOf(long jobId) {
    return JobIds.isMetered(jobId) ? metered().job(jobId).epoch() : market.job(jobId).epoch();
  }

  /** Returns the client for oracle stake. Throws if the deployment has no OracleStake. */
  public OracleStakeCalls oracleStake() {
    return new OracleStakeCalls(reader, deployment.place("OracleStake"), deployment.chainId());
  }

  /** Returns the client for governance. Throws if the deployment lacks its contracts. */
  public GovernanceCalls governance() {
    return new GovernanceCalls(
        reader, deployment.place("AccessManager"), deployment.place("TimelockController"));
  }

  /** Returns the client for callbacks. Throws if the deployment has no CallbackRouter. */
  public CallbackCalls callbacks() {
    return new CallbackCalls(reader, deployment.place("CallbackRouter"));
  }

  /** Returns the client for the model registry. Throws if the deployment has none. */
  public ModelCalls models() {
    return new ModelCalls(rpc, reader, deployment);
  }

  /** Returns the client for disputes. Throws if the deployment has no DisputeCourt. */
  public DisputeCalls disputes() {
    return new DisputeCalls(reader, deployment.place("DisputeCourt"), deployment.settlement());
  }

  /** Returns the client for appeal cases. Throws if the deployment has no DisputeCourt. */
  public PanelCalls panel() {
    return new PanelCalls(rpc, reader, events, deployment);
  }

  /** Returns the client for the appointed appeal panel. Throws without a DisputeCourt. */
  public SeatCalls seats() {
    return new SeatCalls(reader, deployment.place("DisputeCourt"));
  }

  /** Returns the client for the inference market. Throws if the deployment has none. */
  public InferenceCalls inference() {
    return inferenceAt(deployment.place(InferenceCalls.CONTRACT));
  }

  /** Returns the client for the inference market at an address, current or replaced. */
  public InferenceCalls inferenceAt(Address market) {
    return new InferenceCalls(rpc, reader, market, deployment.chainId());
  }

  /** Returns the current inference market, followed by the previous one if there is one. */
  public List<InferenceCalls> inferenceMarkets() {
    return Stream.of(InferenceCalls.CONTRACT, InferenceCalls.PREVIOUS)
        .flatMap(name -> deployment.find(name).stream())
        .map(this::inferenceAt)
        .toList();
  }

  /** Returns the client for model manifests. Throws if the deployment has no catalog. */
  public CatalogCalls catalog() {
    return new CatalogCalls(reader, deployment.place(CatalogCalls.CONTRACT));
  }

  /** Returns the client for fee distribution. Throws if the deployment has no FeeRouter. */
  public FeeCalls fees() {
    return new FeeCalls(reader, deployment);
  }

  /** Returns the client for job insurance. Throws if the deployment has no InsurancePool. */
  public InsuranceCalls insurance() {
    return new InsuranceCalls(reader, deployment, market);
  }

  public AssayEvents events() {
    return events;
  }

  /** Returns the total price of new jobs that the provider's unlocked stake can still back. */
  public BigInteger escrowCovered(Address provider) {
    return money()
        .freeStake(provider)
        .multiply(BigInteger.valueOf(10_000))
        .divide(BigInteger.valueOf(Math.max(1, market().params().lockBps())));
  }
}
