package network.assay.oracle.node.dispute;

import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.service.dispute.CaseSteps;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.dispute.JobRounds;
import network.assay.contracts.service.dispute.Retries;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.chain.GasAllowance;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.engine.OracleParts;
import network.assay.oracle.node.peer.Servers;
import network.assay.oracle.node.program.FileAccess;
import network.assay.oracle.node.program.ProgramService;
import network.assay.oracle.node.store.DisputeFiles;
import network.assay.oracle.node.store.DisputeStore;

/** Runs an oracle node's dispute tasks. It makes no RPC request while no job is watched. */
public final class Disputes implements AutoCloseable {
  private final FollowedChain chain;
  private final Store store;
  private final Duration round;
  private final DueTransactions due;
  private final Equivocations equivocations;
  private final PanelMember member;
  private final CaseKeeper keeper;
  private final EvidenceService service;
  private final Optional<ProgramService> programs;
  private final JobRounds rounds = new JobRounds();
  private final Dissent dissent;
  private final JobRounds dissentRounds = new JobRounds();

  /**
   * The dependencies that dispute handling needs in addition to the node's shared parts.
   *
   * @param pin the fingerprint of this node's TLS key
   */
  public record Parts(
      OracleConfig.Disputes config,
      Supplier<List<EvidenceClient.Source>> sources,
      FollowedChain chain,
      AssayContracts contracts,
      RpcEndpoints rpc,
      Retries sender,
      GasAllowance gasAllowance,
      Bytes32 pin) {}

  /**
   * Migrates the store and registers the chain observers. Call it before the chain follower starts.
   */
  public Disputes(OracleParts node, Parts parts) {
    chain = parts.chain();
    store = node.store();
    store.migrate(DisputeStore.COMPONENT, DisputeStore.STEPS);
    store.migrate(DisputeFiles.COMPONENT, DisputeFiles.STEPS);
    AssayContracts contracts = parts.contracts();
    CaseSteps steps = new CaseSteps(contracts);
    round = Duration.ofSeconds(parts.config().roundS().orElse(steps.round().toSeconds()));
    Address self = node.key().address();
    Eip712Domain domain = contracts.panel().domain();
    Inquiry.Tools tools =
        new Inquiry.Tools(
            chain,
            store,
            node.judge(),
            node.key(),
            domain,
            new Semaphore(1, true),
            2 * steps.voteWindowS(),
            node.reruns());
    EvidencePolicy policy =
        new EvidencePolicy(chain, domain, self, Set.copyOf(parts.config().watchers()));
    PanelRule rule =
        new PanelRule(
            steps.voteWindowS(), parts.config().evidenceWindowS(), chain.liabilityWindowS() > 0);
    due = new DueTransactions(parts.sender(), parts.gasAllowance(), chain, self);
    equivocations = new Equivocations(contracts, parts.rpc(), chain, self);
    member = new PanelMember(tools, contracts, parts.sender(), rule, parts.sources());
    keeper = new CaseKeeper(tools, contracts, due, policy, member);
    service = new EvidenceService(tools, policy, parts.pin());
    FileAccess files = new ProgramFileAccess(tools, policy);
    programs = node.reruns().map(reruns -> new ProgramService(chain, files, reruns));
    dissent = new Dissent(tools, contracts, parts.sender(), parts.config());
    chain.observe(dissent);
    watchOpenCases();
    chain.observe(new DisputeLog(equivocations));
  }

  /**
   * Adds every job with an open appeal case to the watched jobs. A store written by an earlier
   * release can contain challenges whose jobs are not watched.
   */
  private void watchOpenCases() {
    try {
      List<AssayEvent.VerdictChallenged> open = chain.challenges();
      long block = chain.head().block();
      update(tx ->
          open.forEach(each -> DisputeStore.watch(tx, each.jobId(), block, true, each.number())));
    } catch (ChainException firstStart) {
      // The node has not followed any block yet.
    }
  }

  public Servers.EvidenceServices service() {
    return new Servers.EvidenceServices(service, programs);
  }

  public void start() {
    rounds.start(round, this::watchedJobs, this::advance);
    dissentRounds.start(round, dissent::jobs, dissent::advance);
  }

  private List<Long> watchedJobs() {
    long nowS;
    try {
      nowS = chain.head().timestampS();
    } catch (ChainException firstStart) {
      return List.of();
    }
    programs.ifPresent(files -> files.prune(nowS));
    List<Long> jobs =
        store.inTransaction(tx -> {
          DisputeFiles.forgetExpired(tx, nowS);
          return DisputeStore.jobs(tx);
        });
    if (!jobs.isEmpty()) {
      chain.pollAt(nowS + round.toSeconds());
    }
    return jobs;
  }

  private void advance(long jobId) {
    Optional<DisputeStore.Watched> job = store.inTransaction(tx -> DisputeStore.watched(tx, jobId));
    boolean isDone = job.map(keeper::advance).orElse(true);
    if (isDone) {
      job.ifPresent(watched -> update(tx -> DisputeStore.finish(tx, watched)));
    }
    for (DisputeStore.Conflict conflict :
        store.inTransaction(tx -> DisputeStore.conflicts(tx, jobId))) {
      List<CaseSteps.Step> proofs = equivocations.proofs(conflict);
      proofs.forEach(proof -> due.offer(jobId, proof, 0));
      if (proofs.isEmpty()) {
        update(tx -> DisputeStore.finish(tx, conflict));
      }
      isDone &= proofs.isEmpty();
    }
    if (isDone) {
      due.forget(jobId);
    }
  }

  private void update(Consumer<Connection> change) {
    store.inTransaction(tx -> {
      change.accept(tx);
      return true;
    });
  }

  public HealthReading health() {
    return member.health();
  }

  @Override
  public void close() {
    rounds.close();
    dissentRounds.close();
  }
}
