package network.assay.oracle.node.operate;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.contracts.client.assay.AssayEvent.VerdictChallenged;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.wire.OracleStatus;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.engine.EngineState;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Cases.UnderWay;
import network.assay.oracle.node.inference.StopCost;
import network.assay.oracle.node.inference.engines.ModelLoader;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.operate.OperatorStatus.Role;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.peer.PeerMonitor;
import network.assay.oracle.node.peer.PeerProgress.Sighting;
import network.assay.oracle.node.store.CaseStore;
import network.assay.oracle.node.store.CommitteeStore;

/** Implements the operator's commands, such as status and drain. Thread-safe. */
public final class OperatorService {
  private static final long DUTY_S = 30 * 86_400L;
  private static final long LOOP_MS_MAX = 5_000;

  private final EngineState inside;
  private final OracleEngine engine;
  private final PeerMonitor peers;
  private final AccountMonitor watch;
  private final AppealMonitor appeals;
  private final Optional<ModelLoader> models;

  public OperatorService(
      OracleEngine engine,
      PeerMonitor peers,
      AccountMonitor watch,
      AppealMonitor appeals,
      Optional<ModelLoader> models) {
    this.inside = engine.inside();
    this.engine = engine;
    this.peers = peers;
    this.watch = watch;
    this.appeals = appeals;
    this.models = models;
  }

  private record Stored(CaseStore.Judged judged, CommitteeStore.SignOnceState signed) {}

  public OperatorStatus status() {
    OracleStatus now = engine.status();
    Address self = inside.parts().key().address();
    long chainTimeS = chainTimeS();
    Optional<Committee> committee = committee();
    Stored stored =
        inside
            .parts()
            .store()
            .inTransaction(tx ->
                new Stored(
                    CaseStore.judgedSince(tx, chainTimeS - DUTY_S),
                    CommitteeStore.signOnce(tx, self)));
    return new OperatorStatus(
        now.getHealth(),
        List.copyOf(now.getReasonsList()),
        self,
        now.getEpoch(),
        now.getHeight(),
        now.getRound(),
        now.getPeersConnected(),
        now.getChainBlock(),
        duty(committee, stored.judged()),
        watch.last().map(AccountMonitor.Snapshot::gas),
        watch.last().map(OperatorService::stake),
        appeals.waiting().map(OperatorService::appeals),
        peers(committee),
        new OperatorStatus.Clock(
            chainTimeS == 0 ? 0 : System.currentTimeMillis() / 1_000 - chainTimeS, chainTimeS),
        new OperatorStatus.SignOnce(
            stored.signed().claims(),
            stored.signed().epoch(),
            stored.signed().height(),
            stored.signed().contradictions(),
            Objects.requireNonNullElse(inside.committees().alarm(), "")),
        models.map(ModelLoader::status),
        watch.credit(),
        models.map(_ -> engine.auditBacklog()),
        engine.auditWaits(),
        models.map(_ -> OperatorStatus.Questions.of(inside.metrics())));
  }

  private long chainTimeS() {
    try {
      return inside.parts().chain().head().timestampS();
    } catch (ChainException e) {
      return 0;
    }
  }

  private Optional<Committee> committee() {
    try {
      Chain chain = inside.parts().chain();
      return Optional.of(chain.committee(chain.currentEpoch()));
    } catch (ChainException e) {
      return Optional.empty();
    }
  }

  UnderWay underWay() {
    try {
      return inside
          .loop()
          .call(turn -> inside.cases().underWay())
          .get(LOOP_MS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new OracleProblem(
          "the node is not taking part in consensus: its health gives the reason", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OracleProblem("interrupted", e);
    }
  }

  private boolean sits(Optional<Committee> committee) {
    return committee.filter(c -> c.indexOf(inside.parts().key().address()) >= 0).isPresent();
  }

  private OperatorStatus.Duty duty(Optional<Committee> committee, CaseStore.Judged judged) {
    UnderWay underWay = inside.loop().haltedBy() == null ? underWay() : new UnderWay(0, 0, 0);
    Role role =
        inside.cases().draining()
            ? Role.DRAINING
            : sits(committee) ? Role.ON_DUTY : Role.NOT_SEATED;
    return new OperatorStatus.Duty(
        role,
        committee.map(Committee::n).orElse(0),
        committee.map(Committee::quorum).orElse(0),
        underWay.judging(),
        underWay.reporting(),
        judged.decided(),
        judged.missed(),
        judged.missedBps());
  }

  private static List<OperatorStatus.Appeal> appeals(List<VerdictChallenged> waiting) {
    return waiting.stream()
        .map(each -> new OperatorStatus.Appeal(JobIds.text(each.jobId()), each.voteUntil()))
        .toList();
  }

  private static OperatorStatus.Stake stake(AccountMonitor.Snapshot snapshot) {
    return new OperatorStatus.Stake(
        snapshot.bond().operator(),
        snapshot.bond().staked(),
        snapshot.params().bondMin(),
        snapshot.bond().unbonding(),
        snapshot.bond().availableAt(),
        snapshot.bond().punished(),
        snapshot.removed());
  }

  private List<OperatorStatus.Peer> peers(Optional<Committee> committee) {
    Map<Address, Boolean> all = new TreeMap<>(inside.links().connections());
    committee.ifPresent(c -> c.keys().forEach(key -> all.putIfAbsent(key, false)));
    all.remove(inside.parts().key().address());
    List<OperatorStatus.Peer> out = new ArrayList<>();
    long nowMs = EventLoop.monotonicMs();
    all.forEach((oracle, connected) -> {
      Optional<Sighting> seen = inside.sight().of(oracle);
      out.add(
          new OperatorStatus.Peer(
              oracle,
              committee.filter(c -> c.indexOf(oracle) >= 0).isPresent(),
              connected,
              seen.map(s -> (nowMs - s.heardMs()) / 1_000).orElse(-1L),
              seen.map(Sighting::epoch).orElse(0L),
              seen.map(Sighting::height).orElse(0L)));
    });
    return out;
  }

  /** Exports a job's evidence for an appeal panel. Throws if this node does not have it. */
  byte[] evidence(long jobId) {
    return inside
        .parts()
        .store()
        .inTransaction(tx -> AppealEvidence.of(tx, jobId))
        .orElseThrow(() ->
            new OracleProblem(
                ("This node has no complete evidence of job %s. Ask another oracle"
                        + " of its committee.")
                    .formatted(JobIds.text(jobId))))
        .toBytes();
  }

  /** The request body of a reload: the peers from the configuration file. */
  public record Peers(List<OracleConfig.Peer> peers) {}

  PeerLinks.Change reload(Peers now) {
    return peers.reload(now.peers());
  }

  /**
   * Whether the node can be stopped without delaying any job.
   *
   * @param why the reason why stopping is or is not safe
   * @param costs the effects of a stop on inference; absent in the response of an older node
   */
  public record Drained(
      boolean draining,
      boolean safeToStop,
      String why,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> costs,
      @JsonSetter(nulls = Nulls.AS_EMPTY) boolean stopsSales) {
    private static Drained of(boolean draining, boolean safeToStop, String why) {
      return new Drained(draining, safeToStop, why, List.of(), false);
    }

    /**
     * Returns a copy that lists how stopping would affect inference. It leaves safeToStop
     * unchanged, because scripts wait for that flag and waiting would not reduce these effects.
     */
    Drained with(StopCost cost) {
      String sales = cost.stopsSales() ? ", but sales of a model will stop" : "";
      return cost.costs().isEmpty()
          ? this
          : new Drained(
              draining,
              safeToStop,
              "no job waits for this node" + sales,
              cost.costs(),
              cost.stopsSales());
    }
  }

  /** Starts refusing new jobs if {@code noMore} is true, and otherwise accepts them again. */
  public Drained drain(boolean noMore) {
    inside.cases().drain(noMore);
    return drained();
  }

  public Drained drained() {
    Drained jobs = drainedOfJobs();
    return jobs.safeToStop() ? engine.stopCost().map(jobs::with).orElse(jobs) : jobs;
  }

  private Drained drainedOfJobs() {
    boolean draining = inside.cases().draining();
    Optional<Committee> committee = committee();
    if (committee.isPresent() && !sits(committee)) {
      UnderWay left = underWay();
      int jobs = left.judging() + left.reporting();
      Optional<Instant> until = inside.committees().answersUntil();
      return jobs == 0 && until.isEmpty()
          ? Drained.of(draining, true, "the current committee does not need this node")
          : Drained.of(
              draining,
              false,
              jobs
                  + " jobs of an earlier committee are under way"
                  + until.map(last -> ", and more may come until " + last).orElse(""));
    }
    UnderWay left = underWay();
    if (left.judging() + left.reporting() > 0) {
      return Drained.of(
          draining,
          false,
          left.judging()
              + " jobs wait for a verdict, "
              + left.reporting()
              + " for their report on chain");
    }
    int others = committee.map(inside.links()::connected).orElse(0);
    int quorum = committee.map(Committee::quorum).orElse(1);
    return others >= quorum
        ? Drained.of(draining, draining, draining ? "nothing waits for this node" : "not draining")
        : Drained.of(
            draining,
            false,
            "the committee would stall: "
                + others
                + " other members are connected, and a quorum is "
                + quorum);
  }
}
