package network.assay.oracle.node.inference.audit;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjLongConsumer;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditReport;
import network.assay.contracts.service.network.AuditWait;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Deadlines;
import network.assay.oracle.node.inference.market.MarketView;
import network.assay.oracle.node.store.WindowStore.Acknowledged;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows one acknowledged window on chain, from its commitment to its release. Thread-safe. */
public final class FollowedWindow {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedWindow.class);
  private static final long NEXT_BLOCK = 0;
  private static final long NEVER = Long.MAX_VALUE;

  private final WindowAudit.Tools tools;
  private final AuditContext context;
  private final MarketView view;
  private final Acknowledged acknowledged;
  private final AtomicBoolean stepping = new AtomicBoolean();
  private volatile long dueS;
  private final ObjLongConsumer<Address> onConfirmed;
  private final Queue<Bytes32> addedSeeds = new ConcurrentLinkedQueue<>();
  private volatile @Nullable CommittedAudits confirmed;
  private @Nullable Sighting sighting;
  private String lastProblem = "";
  private volatile boolean hasFailed;

  /** When the commit's block, which decides the sample, is read once more. */
  private long recheckAtS = NEVER;

  /** The block in which this oracle first saw a commitment. */
  private record Sighting(Bytes32 certificateHash, long committedAt, long block) {}

  FollowedWindow(
      WindowAudit.Tools tools,
      Acknowledged acknowledged,
      long firstStepS,
      ObjLongConsumer<Address> onConfirmed) {
    this.onConfirmed = onConfirmed;
    this.tools = tools;
    this.context = tools.context();
    this.view = context.view();
    this.acknowledged = acknowledged;
    this.dueS = firstStepS;
  }

  Acknowledged acknowledged() {
    return acknowledged;
  }

  boolean isConfirmed() {
    return confirmed != null;
  }

  /** False once this oracle has stopped waiting for the commit, or the commit lacks its seed. */
  public boolean mayReport() {
    CommittedAudits now = confirmed;
    return now == null ? !isFinished() : now.isCertifier();
  }

  boolean isFinished() {
    return dueS == NEVER;
  }

  /**
   * The leaves of the responses that this oracle audits, by request id. Empty before the reveal.
   */
  public Map<Bytes32, Bytes32> selected() {
    CommittedAudits now = confirmed;
    return now == null ? Map.of() : now.selected;
  }

  /** Starts a step if one is due. Does not wait. */
  void onBlock(long nowS) {
    context.chain().pollAt(dueS);
    if (!isFinished()
        && (nowS >= dueS || (!addedSeeds.isEmpty() && isConfirmed()))
        && stepping.compareAndSet(false, true)) {
      context.executor().execute(this::step);
    }
  }

  void onComplaint() {
    queue(acknowledged.seed());
  }

  /** Audits this seed's sample too. */
  public void adopt(Bytes32 seed) {
    if (!seed.equals(acknowledged.seed())) {
      queue(seed);
    }
  }

  private void queue(Bytes32 seed) {
    // The first one may be in progress, and may have missed the latest complaint.
    if (Collections.frequency(addedSeeds, seed) < 2) {
      addedSeeds.add(seed);
    }
  }

  /** What this oracle's unfinished audits of the window wait for. */
  public List<AuditWait> waits() {
    CommittedAudits now = confirmed;
    if (hasFailed) {
      return List.of(AuditWait.CHAIN);
    }
    return now == null || isFinished() ? List.of() : now.waits;
  }

  public Optional<AuditReport> report() {
    return Optional.ofNullable(confirmed).flatMap(CommittedAudits::report);
  }

  boolean isCharged(Bytes32 request, List<Bytes32> seedHashes) {
    return !requireConfirmed(seedHashes).uncharged.contains(request);
  }

  /** Returns the seed once the commitment is confirmed and has this oracle's seed hash. */
  public Bytes32 reveal(List<Bytes32> seedHashes) {
    if (!requireConfirmed(seedHashes).isCertifier()) {
      throw Refusal.invalid("NOT_CERTIFIER", "The window was committed without this oracle.");
    }
    return acknowledged.seed();
  }

  private CommittedAudits requireConfirmed(List<Bytes32> seedHashes) {
    CommittedAudits now = confirmed == null ? confirm(seedHashes) : confirmed;
    if (now == null) {
      throw Refusal.notNow("NOT_COMMITTED", "The window is not committed and confirmed yet.");
    }
    return now;
  }

  private synchronized void step() {
    try {
      CommittedAudits now = confirmed;
      dueS = now == null ? awaitCommitment() : audit(now);
      hasFailed = false;
    } catch (RuntimeException e) {
      dueS = NEXT_BLOCK;
      hasFailed = true;
      if (!lastProblem.equals(e.toString())) {
        lastProblem = e.toString();
        LOG.warn(
            "Following window {} failed and will be retried: {}", acknowledged.id(), lastProblem);
      }
    } finally {
      stepping.set(false);
    }
  }

  /** Returns when the next step is due. */
  private long awaitCommitment() {
    long nowS = view.nowS();
    InferenceState.Window state = view.window(acknowledged.id());
    Deadlines deadlines = view.deadlines();
    if (state.phase() == InferenceState.Phase.NONE) {
      sighting = null;
      return nowS > acknowledged.chargeableUntilS() + deadlines.holdS()
          ? NEVER
          : nowS + deadlines.pollS();
    }
    // The device usually brings the seed hashes, which saves a search of the logs.
    long searchAtS = state.committedAt() + deadlines.pollS();
    if (nowS < searchAtS && !view.learn(state, List.of())) {
      return searchAtS;
    }
    CommittedAudits now = confirm(List.of());
    return now == null ? NEXT_BLOCK : audit(now);
  }

  private synchronized @Nullable CommittedAudits confirm(List<Bytes32> seedHashes) {
    if (confirmed != null || isFinished()) {
      return confirmed;
    }
    InferenceState.Window state = view.window(acknowledged.id());
    if (state.phase() == InferenceState.Phase.NONE) {
      sighting = null;
      return null;
    }
    boolean _ = view.learn(state, seedHashes);
    dueS = NEXT_BLOCK;
    if (isDeep(state)) {
      confirmed = new CommittedAudits(tools, acknowledged, state);
      long finalAtS = state.committedAt() + view.deadlines().pollS();
      boolean canMove = !confirmed.sampling.blockHash().isZero() && view.nowS() < finalAtS;
      recheckAtS = canMove ? finalAtS : NEVER;
      onConfirmed.accept(acknowledged.provider(), view.deadlines().demandAtS(state));
    }
    return confirmed;
  }

  private boolean isDeep(InferenceState.Window state) {
    long confirmations = context.chain().confirmationsAtLeast(context.confirmations());
    if (confirmations == 0) {
      return true;
    }
    Chain.Head head = context.chain().head();
    if (head.timestampS() < state.committedAt()) {
      return false; // The follower has not reached the commitment's block.
    }
    Sighting first = sighting;
    if (first == null
        || first.committedAt() != state.committedAt()
        || !first.certificateHash().equals(state.certificateHash())) {
      first = new Sighting(state.certificateHash(), state.committedAt(), head.block());
      sighting = first;
    }
    return head.block() - first.block() >= confirmations;
  }

  /** Returns when the next step is due. */
  private long audit(CommittedAudits now) {
    for (Bytes32 seed; (seed = addedSeeds.peek()) != null; addedSeeds.remove()) {
      now.add(seed);
    }
    Deadlines deadlines = view.deadlines();
    long nowS = view.nowS();
    // Until the hold could end, nothing that changes on chain matters here.
    boolean current =
        now.isDone()
            ? nowS > deadlines.abandonAtS(now.state)
            : nowS >= deadlines.demandAtS(now.state);
    InferenceState.Window state = current ? view.window(acknowledged.id()) : now.state;
    if (state.phase() == InferenceState.Phase.NONE) {
      confirmed = null; // A deep reorganisation removed the commitment, which can be sent again.
      return NEXT_BLOCK;
    }
    if (view.isOver(acknowledged.id(), state)) {
      return NEVER;
    }
    now.advance(state);
    // This comes last, because an endpoint that serves no logs must not stop the audits.
    if (nowS >= recheckAtS) {
      if (now.hasMoved()) {
        confirmed = null; // Nobody would open, or vote on, the sample of a block that is gone.
        return NEXT_BLOCK;
      }
      recheckAtS = NEVER;
    }
    if (now.isDone()) {
      return Math.min(recheckAtS, deadlines.abandonAtS(state) + 1);
    }
    return view.isVoteOverdue(state) && !now.isVoting() ? nowS + deadlines.retryS() : NEXT_BLOCK;
  }
}
