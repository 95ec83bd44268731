package network.assay.oracle.node.engine;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.service.network.AuditWait;
import network.assay.contracts.wire.JobView;
import network.assay.contracts.wire.OracleStatus;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.ChainInbox;
import network.assay.oracle.node.challenge.ChallengeManager;
import network.assay.oracle.node.challenge.ChallengeService;
import network.assay.oracle.node.challenge.SlotListener;
import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.evidence.Cases;
import network.assay.oracle.node.evidence.EvidenceHandler;
import network.assay.oracle.node.evidence.EvidenceIntake;
import network.assay.oracle.node.evidence.OpeningWatch;
import network.assay.oracle.node.evidence.Rounds;
import network.assay.oracle.node.evidence.Upkeep;
import network.assay.oracle.node.evidence.Verifications;
import network.assay.oracle.node.inference.InferenceAudits;
import network.assay.oracle.node.inference.StopCost;
import network.assay.oracle.node.inference.market.Platform;
import network.assay.oracle.node.ingress.AttestationService;
import network.assay.oracle.node.ingress.IngressService;
import network.assay.oracle.node.ingress.JobViews;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.peer.Directory;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.peer.PeerProgress;
import network.assay.oracle.node.peer.PeerService;
import network.assay.oracle.node.peer.Servers;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.node.store.NodeIdentity;
import network.assay.oracle.node.store.Schema;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running oracle. It wires the components, starts them in order and stops them in reverse order.
 * It contains no decision logic.
 */
public final class OracleEngine implements AutoCloseable, ChainInbox.Reader {
  private static final Logger LOG = LoggerFactory.getLogger(OracleEngine.class);

  /** The event loop counts as hung after stalling this long, so that a standby can take over. */
  private static final long LOOP_HANGS_MS = 30_000;

  private final OracleParts parts;
  private final Metrics metrics;
  private final Directory directory = new Directory();
  private final ExecutorService background;
  private final ScheduledExecutorService clock;
  private final EventLoop loop;
  private final PeerLinks links;
  private final Cases cases;
  private final Verifications verifications;
  private final EvidenceHandler evidence;
  private final CommitteeManager committees;
  private final Upkeep upkeep;
  private final OpeningWatch openings;
  private final JobViews views;
  private final PeerProgress sight;
  private final EngineState inside;
  private final OracleHealth health;
  private final ChallengeManager challenges;
  private final Optional<InferenceAudits> inference;
  private final Servers servers;
  private boolean begun;
  private Set<Address> removedKeys = Set.of();

  private OracleEngine(
      OracleParts parts,
      Optional<InferenceAudits.Parts> audits,
      Optional<Servers.EvidenceServices> disputes,
      Metrics metrics)
      throws IOException {
    this.parts = parts;
    this.metrics = metrics;
    Chain chain = parts.chain();
    Address self = parts.key().address();
    parts.store().migrate(Schema.COMPONENT, Schema.STEPS);
    parts
        .store()
        .inTransaction(tx -> {
          NodeIdentity.claim(tx, self, chain.domains().chainId(), chain.domains().committee());
          return true;
        });
    background = Executors.newVirtualThreadPerTaskExecutor();
    clock =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon(true).name("assay-clock").factory());
    loop =
        new EventLoop(
            "loop-" + self.hex().substring(2, 8),
            parts.store(),
            () -> metrics.count("events_failed"));
    links =
        new PeerLinks(
            parts.transport(),
            directory,
            chain,
            self,
            Servers.peerBytesMax(),
            metrics,
            this::peerConnected);
    sight = new PeerProgress(links::heard);
    cases = new Cases(() -> chain.head().timestampS(), metrics);
    committees =
        new CommitteeManager(
            new CommitteeManager.Parts(
                loop,
                chain,
                cases,
                links,
                links,
                background,
                parts.key(),
                parts.timings(),
                metrics));
    Rounds rounds = new Rounds(chain, parts.store(), self);
    verifications =
        new Verifications(
            loop,
            cases,
            parts.store(),
            chain,
            rounds,
            parts.judge(),
            links,
            committees::observe,
            parts.verifyThreads(),
            metrics);
    parts
        .reruns()
        .ifPresent(reruns ->
            verifications.shareReruns(whole ->
                reruns.peers().assess(whole, self, parts.judge()::assess, links::channel)));
    committees.onDisagreement(verifications::judgeAgain);
    committees.onLateDecision(this::onReportAccepted);
    cases.onDropped(committees::forget);
    openings =
        new OpeningWatch(
            loop,
            cases,
            verifications,
            rounds,
            chain,
            background,
            parts.openingWindow(),
            parts.key().address());
    evidence =
        new EvidenceHandler(cases, openings, rounds, links, chain.domains(), parts.key(), metrics);
    upkeep = new Upkeep(loop, cases, verifications, chain, links, openings);
    views = new JobViews(parts.store());
    EvidenceIntake intake =
        new EvidenceIntake(
            loop,
            evidence,
            rounds,
            cases,
            chain,
            parts.store(),
            parts.key(),
            links,
            parts.hardware(),
            parts.reruns());
    challenges =
        new ChallengeManager(
            chain,
            parts.key(),
            parts.challenges(),
            new SecureRandom(),
            EventLoop::monotonicMs,
            parts.verifyThreads());
    InferenceAudits.Node node =
        new InferenceAudits.Node(
            parts.key(), parts.store(), chain, parts.hardware(), Platform.system());
    inference = audits.map(each -> new InferenceAudits(node, each, links::channel, metrics));
    metrics.gauge("inference_backlog", this::auditBacklog);
    metrics.gauge("inference_lag_seconds", () -> inference.map(InferenceAudits::lagS).orElse(0));
    metrics.gauge(
        "inference_overdue_windows",
        () -> inference.map(InferenceAudits::overdueWindows).orElse(0));
    learnKnownPins();
    servers =
        Servers.start(
            parts.transport(),
            directory,
            at(parts.ingressListen()),
            at(parts.peerListen()),
            new IngressService(intake, views, this::status, clock, metrics),
            new ChallengeService(challenges, chain.domains(), parts.key(), EventLoop::monotonicMs),
            new AttestationService(parts.hardware()),
            new PeerService(intake, committees, loop, chain, directory, parts.store(), self, sight),
            inference.map(InferenceAudits::services),
            disputes,
            metrics,
            sight,
            chain::wake);
    inside = new EngineState(parts, loop, links, sight, committees, cases, metrics);
    health = new OracleHealth(inside);
    inference.ifPresent(each -> health.warn("audits", each::health));
    metrics.gauge("loop_backlog", loop::backlog);
    metrics.gauge("height", committees::height);
  }

  private static Servers.HostPort at(OracleConfig.Listen listen) {
    return new Servers.HostPort(listen.host(), listen.port());
  }

  /** Starts a node. It resumes its stored work when the first block arrives. */
  public static OracleEngine start(OracleParts parts) throws IOException {
    return start(parts, Optional.empty());
  }

  public static OracleEngine start(OracleParts parts, Optional<InferenceAudits.Parts> audits)
      throws IOException {
    return start(parts, audits, Optional.empty(), new Metrics());
  }

  /** Starts a node that also serves evidence in disputes, if {@code disputes} is present. */
  public static OracleEngine start(
      OracleParts parts,
      Optional<InferenceAudits.Parts> audits,
      Optional<Servers.EvidenceServices> disputes,
      Metrics metrics)
      throws IOException {
    OracleEngine engine = new OracleEngine(parts, audits, disputes, metrics);
    engine.loop.start();
    engine
        .parts
        .chain()
        .start(new SlotListener(engine::onBlock, new ChainInbox(engine.loop, engine)));
    PeerLinks.Change _ = engine.links.connect(parts.peers());
    return engine;
  }

  private void onBlock(Chain.Head head) {
    challenges.block(head);
    inference.ifPresent(audits -> audits.onHead(head));
  }

  /**
   * Catches up with what happened while the node was down: loads every epoch's committee, marks the
   * reports that were accepted, and restores the consensus state and the unfinished jobs.
   */
  private void begin(Turn turn) {
    Chain chain = parts.chain();
    long newest = chain.currentEpoch();
    learnPins();
    for (CommitteeStore.Height height : CommitteeStore.unreported(turn.tx())) {
      if (chain.reportStands(turn.tx(), height.epoch(), height.seq())) {
        onReportAccepted(turn, height.epoch(), height.seq());
      }
    }
    for (long epoch = 1; epoch <= newest; epoch++) {
      committees.sit(turn, chain.committee(epoch));
    }
    evidence.restore(turn);
    upkeep.start();
    begun = true;
    cases.duties().begin(chain.head().timestampS());
    LOG.info("oracle {} takes part from block {}", address(), chain.head().block());
  }

  /**
   * Loads the hashes of the peers' TLS keys before the ports open. Otherwise a peer that connects
   * early would be refused, and would reconnect only after a delay.
   */
  private void learnKnownPins() {
    try {
      learnPins();
    } catch (ChainException e) {
      LOG.debug("the first start: {}", e.getMessage());
    }
  }

  private void learnPins() {
    Chain chain = parts.chain();
    removedKeys = chain.removedKeys();
    directory.removed(removedKeys);
    long newest = chain.currentEpoch();
    for (long epoch = 1; epoch <= newest; epoch++) {
      directory.learn(chain.committee(epoch));
    }
  }

  @Override
  public void onHead(Turn turn, Chain.Head head) {
    try {
      if (!begun) {
        begin(turn);
      }
      if (!removedKeys.equals(parts.chain().removedKeys())) {
        learnPins();
        LOG.info("removed from all committees: {}", removedKeys);
      }
      committees.block(turn, head.timestampS());
      openings.onHead(turn, head);
    } catch (ChainException e) {
      LOG.debug("not yet: {}", e.getMessage()); // The first committee is not on chain yet.
    }
  }

  @Override
  public void onReportAccepted(Turn turn, long epoch, long seq) {
    committees.reported(turn, epoch, seq);
    CommitteeStore.decision(turn.tx(), epoch, seq)
        .map(decision -> CommitteeManager.outcome(decision.message()))
        .ifPresent((Outcome outcome) -> cases.reported(turn, outcome));
    metrics.count("reports_accepted");
  }

  @Override
  public void onJobMoved(Turn turn, long jobId, String event) {
    openings.follow(turn, jobId);
  }

  @Override
  public void onEpoch(Turn turn, long epoch) {
    Committee committee = parts.chain().committee(epoch);
    directory.learn(committee);
    links.retry();
    if (begun) {
      committees.sit(turn, committee);
    }
  }

  private void peerConnected(Address oracle) {
    var _ = loop.offer(turn -> upkeep.connected(turn, oracle));
  }

  public Address address() {
    return parts.key().address();
  }

  public int ingressPort() {
    return servers.ingressPort();
  }

  public int peerPort() {
    return servers.peerPort();
  }

  public Metrics metrics() {
    return metrics;
  }

  public JobView job(long jobId) {
    return views.of(jobId);
  }

  /**
   * Submits an externally computed verdict to consensus as this oracle's own verdict.
   *
   * @return false if the node is busy or stopping, in which case nothing was submitted
   */
  public boolean observe(long epoch, PackedVerdict verdict, Bytes32 leafHash) {
    return loop.offer(turn -> committees.observe(turn, epoch, verdict, leafHash));
  }

  public OracleStatus status() {
    return health.status();
  }

  public int auditBacklog() {
    return inference.map(InferenceAudits::backlog).orElse(0);
  }

  public Optional<Map<AuditWait, Long>> auditWaits() {
    return inference.map(InferenceAudits::waits);
  }

  /** Asks the peers how stopping this node would affect audits. Empty if audits are off here. */
  public Optional<StopCost> stopCost() {
    return inference.map(InferenceAudits::stopCost);
  }

  /** Exposes the running components to the operator's commands and the read-only API. */
  public EngineState inside() {
    return inside;
  }

  /** Returns the failure that halted the event loop, or null if the loop has not halted. */
  public @Nullable Throwable haltedBy() {
    return loop.haltedBy();
  }

  /** Whether the event loop is running, that is, neither halted nor hung. */
  public boolean isDeciding() {
    return loop.haltedBy() == null && loop.sinceLastTurnMs() < LOOP_HANGS_MS;
  }

  /** Adds a check to this node's health. The supplier must not block or do I/O. */
  public void watch(String name, Supplier<HealthReading> reading) {
    health.watch(name, reading);
  }

  /** Adds a health check for a fault that does not stop the node from working. */
  public void warn(String name, Supplier<HealthReading> reading) {
    health.warn(name, reading);
  }

  @Override
  public void close() {
    for (AutoCloseable part :
        List.<AutoCloseable>of(
            servers,
            links,
            parts.chain(),
            () -> inference.ifPresent(InferenceAudits::close),
            verifications,
            loop,
            background,
            clock,
            parts.store())) {
      try {
        part.close();
      } catch (Exception e) {
        LOG.warn("while stopping: {}", e.getMessage());
      }
    }
  }
}
