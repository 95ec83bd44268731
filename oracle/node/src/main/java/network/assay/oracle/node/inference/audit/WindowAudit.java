package network.assay.oracle.node.inference.audit;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.wire.Accusation;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Deadlines;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.inference.market.Openings;
import network.assay.oracle.node.inference.rerun.Failures;
import network.assay.oracle.node.inference.rerun.RerunQueue;
import network.assay.oracle.node.inference.rerun.Reruns;
import network.assay.oracle.node.store.OpeningStore.Held;
import network.assay.oracle.node.store.OpeningStore.Verdict;
import network.assay.oracle.node.store.WindowStore.Acknowledged;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works through the duties of one seed in a committed window: re-runs, demand, accusations and
 * {@code fail}. It stores nothing, because all of it follows from the chain and the stored
 * openings. One thread at a time.
 */
public final class WindowAudit {
  private static final Logger LOG = LoggerFactory.getLogger(WindowAudit.class);

  /** Bounds the calls to peers and chain. Stalled ballots do not count, so they block no others. */
  private static final int BALLOTS_MAX = 16;

  /** Long enough for the previous oracle's transaction to be seen on chain. */
  private static final Duration TURN = Duration.ofSeconds(6);

  private static final long TURN_BLOCKS = 3;

  /** The services that an audit uses. */
  public record Tools(
      AuditContext context,
      Openings openings,
      Reruns reruns,
      Passes passes,
      GasRations rations,
      LessPreciseAnswers lessPrecise,
      Ballot.Voters voters) {}

  private final Tools tools;
  private final AuditContext context;
  private final Bytes32 window;
  private final Bytes32 seed;
  private final Address provider;
  private final AuditSampling sampling;
  private final List<Bytes32> seedHashes;
  private final boolean isOwn;

  /** Certifiers that take over a sample send its failures after its own certifier. */
  private final int extraTurns;

  private final Map<Bytes32, Duty> open = new LinkedHashMap<>();
  private final Set<Bytes32> known = new HashSet<>();
  private final Map<Bytes32, Ballot> ballots = new HashMap<>();
  private final Map<Bytes32, Long> quorumBlocks = new HashMap<>();
  private final Set<Bytes32> withheld = new HashSet<>();

  /** Queued together, so that a worker finds all turns of a run. */
  private final List<Claim> dueReruns = new ArrayList<>();

  /** Since when this oracle has been ready to take the openings. */
  private final long readySinceS;

  private boolean demandSent;

  WindowAudit(Tools tools, Acknowledged window, Bytes32 seed, AuditSampling sampling) {
    this.tools = tools;
    this.context = tools.context();
    this.window = window.id();
    this.provider = window.provider();
    this.seed = seed;
    this.sampling = sampling;
    this.seedHashes = sampling.seedHashes();
    this.readySinceS = context.view().nowS();
    this.isOwn = seed.equals(window.seed());
    this.extraTurns = isOwn ? 0 : 1 + seedHashes.indexOf(AuditSampling.seedHash(window.seed()));
  }

  void add(Duty duty) {
    if (known.add(duty.leaf())) {
      open.put(duty.leaf(), duty);
    }
  }

  boolean isDone() {
    return open.isEmpty();
  }

  boolean isVoting() {
    return ballots.values().stream().anyMatch(Ballot::isRecent);
  }

  /** Does what is possible in this block. */
  void advance(InferenceState.Window state) {
    try {
      for (Bytes32 leaf : List.copyOf(open.keySet())) {
        if (advance(leaf, Objects.requireNonNull(open.get(leaf)), state)) {
          open.remove(leaf);
          ballots.remove(leaf);
          quorumBlocks.remove(leaf);
        }
      }
    } finally {
      requestReruns(state);
      demandIfDue(state); // A problem with one duty must not let the hold end.
    }
  }

  /** A run waits a while for its other turns, so that the engine reads their prefix only once. */
  private void requestReruns(InferenceState.Window state) {
    if (context.view().nowS() - readySinceS < context.view().deadlines().openingS()) {
      Set<Bytes32> incomplete =
          open.values().stream()
              .filter(duty -> withheld.contains(duty.leaf()))
              .map(duty -> entry(duty.claim(), state).run())
              .collect(Collectors.toSet());
      dueReruns.removeIf(claim -> incomplete.contains(entry(claim, state).run()));
    }
    tools.reruns().request(dueReruns, claim -> entry(claim, state));
    dueReruns.clear();
  }

  private RerunQueue.Entry entry(Claim claim, InferenceState.Window state) {
    RerunQueue.Entry alone =
        isOwn
            ? RerunQueue.Entry.selected(claim.response(), state.committedAt())
            : RerunQueue.Entry.takenOver(claim.response(), state.committedAt());
    return alone.inRunOf(claim.request());
  }

  /** Returns whether the duty is done. */
  private boolean advance(Bytes32 leaf, Duty duty, InferenceState.Window state) {
    Claim claim = duty.claim();

    Verdict verdict = tools.openings().find(leaf).map(Held::verdict).orElse(null);
    if (verdict == null) {
      withheld.add(leaf);
      return isOverdue(state)
          && accuse(leaf, duty, failures(duty).ofWithheld(sampling, seed), state);
    }
    if (withheld.remove(leaf)) {
      ballots.remove(leaf); // Its votes are out of date.
    }
    if (verdict.equals(Verdict.PENDING)) {
      if (context.auditors().findWorking(claim.session().model()).isPresent()
          && isPassedElsewhere(duty)) {
        return true;
      }
      dueReruns.add(claim);
      return false;
    }
    return failures(duty)
        .ofVerdict(sampling, seed, verdict)
        .map(failure ->
            duty.selected()
                ? lenient(duty, verdict, failure)
                : failures(duty).ofComplaint(verdict.contradiction(), verdict.promptTag()))
        .map(failure -> accuse(leaf, duty, failure, state))
        .orElse(true);
  }

  private AuditFailure lenient(Duty duty, Verdict verdict, AuditFailure failure) {
    return tools.lessPrecise().isOnlyRefunded(window, duty.claim(), verdict)
        ? failures(duty).refundOnly()
        : failure;
  }

  /** Others' passes cover only the transcript, so the counts and the text are still checked. */
  private boolean isPassedElsewhere(Duty duty) {
    Claim claim = duty.claim();
    return tools.passes().contains(claim.response())
        && !sampling.samples(seed, claim.request(), claim.response())
        && tools
            .openings()
            .load(duty.leaf())
            .filter(
                opening -> opening.check(context.auditor(claim.session().model()).codec()).holds())
            .isPresent();
  }

  /** Whether the device has missed the deadline of this oracle's demand. */
  private boolean isOverdue(InferenceState.Window state) {
    long nowS = context.view().nowS();
    return nowS >= context.view().deadlines().demandAtS(state)
        && context
            .view()
            .demand(window, seed)
            .filter(demand -> nowS > demand.answerUntil())
            .isPresent();
  }

  private void demandIfDue(InferenceState.Window state) {
    Deadlines deadlines = context.view().deadlines();
    long nowS = context.view().nowS();
    boolean clears = context.market().params().clears();
    if (open.values().stream().noneMatch(duty -> duty.selected() || !clears)
        || nowS < deadlines.demandAtS(state)
        || (!clears && nowS >= deadlines.demandUntilS(state))
        || !seedHashes.contains(AuditSampling.seedHash(seed))
        || context.view().demand(window, seed).isPresent()) {
      return;
    }
    // Without clearance any demand extends the hold, and only a missing opening needs this seed.
    boolean missing =
        open.keySet().stream().anyMatch(leaf -> tools.openings().find(leaf).isEmpty());
    if (missing
        || (clears ? needsOthers(state) : state.holdUntil() - nowS <= deadlines.marginS())) {
      context.market().demand(window, seedHashes, seed);
      // An oracle's own backlog or downtime must not count against the provider.
      if (missing && nowS - readySinceS >= deadlines.openingS()) {
        tools.rations().noteDemand(provider, window);
      }
      if (!demandSent) {
        demandSent = true;
        context.metrics().count("inference_demands");
        LOG.info(
            "Sent a demand for window {}, where {} audits are unfinished.", window, open.size());
      }
    }
  }

  /**
   * A demand keeps this certifier from being skipped, and an early one lets others take over at
   * once. That helps only if its engine is down. One that waits for re-runs or votes demands late.
   */
  private boolean needsOthers(InferenceState.Window state) {
    boolean isDown =
        open.values().stream()
            .anyMatch(
                duty -> context.auditors().findWorking(duty.claim().session().model()).isEmpty());
    return isDown || context.view().nowS() >= context.view().busyDemandAtS(state);
  }

  /** Returns whether the accusation is over. */
  private boolean accuse(Bytes32 leaf, Duty duty, AuditFailure own, InferenceState.Window state) {
    Verdict verdict = tools.openings().find(leaf).map(Held::verdict).orElse(Verdict.PENDING);
    Optional<AuditFailure> agreed =
        Optional.ofNullable(ballots.get(leaf)).flatMap(Ballot::quorum).map(Ballot.Quorum::failure);
    // An agent lowers its tier only on the word of f+1 oracles, even if the refund is never sent.
    boolean needsVotes =
        agreed.isEmpty()
            && sampling.samples(seed, duty.claim().request(), duty.claim().response())
            && verdict.lessPrecise();
    if (!needsVotes && !tools.rations().allows(provider, duty.claim().id())) {
      AuditFailure failure = agreed.orElse(own);
      // An insolvent provider's larger failures wait for the next day, and so does all its pay.
      if (isSmall(duty, failure) || !context.view().isSolvent(provider)) {
        return isSmall(duty, failure);
      }
    }
    if (!ballots.containsKey(leaf)
        && ballots.values().stream().filter(Ballot::isRecent).count() >= BALLOTS_MAX) {
      return false;
    }
    // A cheat's own oracle can send the cheaper kind first. The market then still rounds it up.
    int applied = context.market().failure(duty.claim().id());
    if (applied != 0
        && !(applied == AuditFailure.REQUESTED && own.kind() == AuditFailure.ROUNDED_UP)) {
      return true;
    }
    return vote(leaf, duty, verdict, state);
  }

  /** Returns whether the committee has rejected the failure. */
  private boolean vote(Bytes32 leaf, Duty duty, Verdict verdict, InferenceState.Window state) {
    Ballot ballot =
        ballots.computeIfAbsent(
            leaf, _ -> new Ballot(context, tools.openings(), tools.voters(), window, duty));
    Optional<Ballot.Quorum> quorum = ballot.quorum();
    boolean overdue = context.view().isVoteOverdue(state);
    if (quorum.isPresent()) {
      sendInTurn(leaf, duty, quorum.get(), state);
    } else if (ballot.isLost(overdue)
        || (overdue && !ballot.isRecent() && verdict.outcome() == AuditResult.INCONCLUSIVE)) {
      LOG.warn("The committee does not confirm the failure of {}.", duty.claim().id());
      return true;
    } else {
      ballot.ask(accusation(leaf, duty), overdue);
    }
    return false;
  }

  private boolean isSmall(Duty duty, AuditFailure failure) {
    return failures(duty).isSmall(failure, sampling, duty.selected());
  }

  private Failures failures(Duty duty) {
    return new Failures(context.market().params(), window, duty.claim());
  }

  private void sendInTurn(
      Bytes32 leaf, Duty duty, Ballot.Quorum quorum, InferenceState.Window state) {
    Chain.Head head = context.chain().head();
    long waitedBlocks = head.block() - quorumBlocks.computeIfAbsent(leaf, _ -> head.block());
    boolean urgent =
        !context.market().params().clears()
            && state.holdUntil() - head.timestampS() <= context.view().deadlines().marginS() / 2;
    boolean rationed = isSmall(duty, quorum.failure()) || !context.view().isSolvent(provider);
    if ((urgent
            || waitedBlocks
                >= (duty.turn() + extraTurns) * context.chain().blocksIn(TURN, TURN_BLOCKS))
        && (!rationed || tools.rations().take(provider, quorum.failure()))) {
      context.market().fail(duty.proof(), quorum.failure(), quorum.signatures());
    }
  }

  private Accusation accusation(Bytes32 leaf, Duty duty) {
    Accusation.Builder accusation =
        Accusation.newBuilder()
            .setWindow(ByteString.copyFrom(duty.proof().window().words()))
            .setIndex(duty.proof().index())
            .addAllPath(Messages.bytes(duty.proof().path()))
            .setEntry(duty.claim().entry())
            .setSeed(duty.selected() ? Wire.bytes(seed) : ByteString.EMPTY)
            .addAllSeedHashes(Messages.bytes(seedHashes));
    tools.openings().load(leaf).map(Opening::message).ifPresent(accusation::setOpening);
    return accusation.build();
  }
}
