package network.assay.oracle.node.committee;

import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.evidence.Cases;
import network.assay.oracle.node.evidence.PeerOut;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.loop.HaltException;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.report.CommitteeView;
import network.assay.oracle.report.Decision;
import network.assay.oracle.report.Effect;
import network.assay.oracle.report.PeerMessage;
import network.assay.oracle.report.QuorumReport;
import network.assay.oracle.report.Timings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one {@link Seat} (a consensus instance) for each epoch in which this node is a committee
 * member, and executes the actions that consensus requests. Runs on the event loop.
 */
public final class CommitteeManager {
  private static final Logger LOG = LoggerFactory.getLogger(CommitteeManager.class);

  /** Fetches a consensus decision from another member. Called outside the event loop. */
  @FunctionalInterface
  public interface DecisionSource {
    Optional<Decision> ask(long epoch, int index, long seq);
  }

  /** Called when the committee asks this oracle to verify a job again. */
  @FunctionalInterface
  public interface Again {
    void judgeAgain(Turn turn, long jobId, int attempt);
  }

  /** Called when this node receives a consensus decision whose report is already on chain. */
  @FunctionalInterface
  public interface LateDecision {
    void reported(Turn turn, long epoch, long seq);
  }

  /** The dependencies that the consensus instances of all epochs share. */
  public record Parts(
      EventLoop loop,
      Chain chain,
      Cases cases,
      PeerOut peers,
      DecisionSource decisions,
      Executor background,
      EcdsaSigner key,
      Timings timings,
      Metrics metrics) {}

  private final Parts parts;
  private final Map<Long, Seat> seats = new HashMap<>();
  private final SeenObservations seen = new SeenObservations();
  private @Nullable Again again;
  private @Nullable LateDecision lateDecision;
  private volatile @Nullable String alarm;
  private volatile long height;
  private volatile long round;
  private volatile long epoch;
  private volatile long answersUntilS;

  public CommitteeManager(Parts parts) {
    this.parts = parts;
  }

  public void onDisagreement(Again listener) {
    this.again = listener;
  }

  /**
   * Describes the last violation of a consensus invariant, or returns null if there was none. A
   * violation means that too many oracles are faulty or that the database is damaged.
   */
  public @Nullable String alarm() {
    return alarm;
  }

  /** The sequence number of the decision in progress in the newest epoch. Thread-safe. */
  public long height() {
    return height;
  }

  public long round() {
    return round;
  }

  public long epoch() {
    return epoch;
  }

  /**
   * Returns when this node's last committee expires. The result is empty if the node is in the
   * current committee or in none. Thread-safe.
   */
  public Optional<Instant> answersUntil() {
    long untilS = answersUntilS;
    return untilS == 0 || untilS == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Instant.ofEpochSecond(untilS));
  }

  /** Whether the chain has stopped accepting this epoch's reports. */
  private boolean isOver(long ofEpoch) {
    return parts.chain().answersUntilS(ofEpoch) < parts.chain().head().timestampS();
  }

  /**
   * Restores an epoch's consensus instance from the database and starts it. Does nothing if this
   * node is not a member, the instance exists already, or the epoch is over.
   */
  public void sit(Turn turn, Committee committee) {
    int self = committee.indexOf(parts.key().address());
    if (self < 0 || seats.containsKey(committee.epoch()) || isOver(committee.epoch())) {
      return;
    }
    Seat seat = new Seat(new CommitteeView(committee, self), parts, turn, this::outward);
    seats.put(committee.epoch(), seat);
    LOG.info("serving in epoch {} as member {} of {}", committee.epoch(), self, committee.n());
    seat.start(turn, parts.chain().head().timestampS());
    shown();
  }

  /** Returns the committee's consensus instance, starting it if needed. Empty for a past epoch. */
  private Optional<Seat> seat(Turn turn, Committee committee) {
    sit(turn, committee);
    Optional<Seat> seat = Optional.ofNullable(seats.get(committee.epoch()));
    if (seat.isEmpty() && !isOver(committee.epoch())) {
      throw new IllegalStateException("no seat in epoch " + committee.epoch());
    }
    return seat;
  }

  /** Submits this node's own verdict on a job to consensus. */
  public void observe(Turn turn, long epochOfJob, PackedVerdict verdict, Bytes32 leafHash) {
    seat(turn, parts.chain().committee(epochOfJob))
        .ifPresent(seat -> seat.observe(turn, verdict, leafHash));
    shown();
  }

  /** Handles a message from the authenticated connection of member {@code from}. */
  public void message(Turn turn, Committee committee, int from, PeerMessage message) {
    seen.note(message);
    seat(turn, committee).ifPresent(seat -> seat.message(turn, from, message));
    shown();
  }

  public void block(Turn turn, long blockTimeS) {
    for (long ended : seats.keySet().stream().filter(this::isOver).toList()) {
      Objects.requireNonNull(seats.remove(ended)).end();
      LOG.info("epoch {} is over: its committee has no jobs left", ended);
    }
    seats.values().forEach(seat -> seat.block(turn, blockTimeS));
    shown();
  }

  /**
   * Records that the report with this sequence number is final on chain. If this node has not yet
   * received the matching consensus decision, it looks up the report again when it does.
   */
  public void reported(Turn turn, long ofEpoch, long seq) {
    CommitteeStore.markReported(turn.tx(), ofEpoch, seq);
    Seat seat = seats.get(ofEpoch);
    if (seat != null) {
      seat.reported(seq);
    }
  }

  public void onLateDecision(LateDecision listener) {
    this.lateDecision = listener;
  }

  /** Discards the consensus state of a job that needs no further verdict. */
  public void forget(Turn turn, long ofEpoch, long jobId) {
    CommitteeStore.forgetObservations(turn.tx(), ofEpoch, List.of(jobId));
    seen.forget(jobId);
    Seat seat = seats.get(ofEpoch);
    if (seat != null) {
      seat.forget(jobId);
    }
  }

  private void shown() {
    answersUntilS = seats.keySet().stream().mapToLong(parts.chain()::answersUntilS).max().orElse(0);
    seats.keySet().stream()
        .max(Long::compare)
        .ifPresent(newest -> {
          Seat seat = Objects.requireNonNull(seats.get(newest));
          epoch = newest;
          height = seat.height();
          round = seat.round();
        });
  }

  /** Executes a consensus action that {@link Seat} delegates, for example sending a report. */
  private void outward(Turn turn, Committee committee, Effect effect) {
    long ofEpoch = committee.epoch();
    switch (effect) {
      case Effect.Decide(Decision decision) -> decided(turn, decision);
      case Effect.RequestDecision(int from, long seq) ->
          turn.afterCommit(() -> ask(committee, from, seq));
      case Effect.ObserveAgain(long jobId, long attempt) -> {
        if (again != null) {
          again.judgeAgain(turn, jobId, Math.toIntExact(attempt));
        }
      }
      case Effect.Agreed agreed -> parts.metrics().count("jobs_agreed");
      case Effect.ReportReady ready -> {
        parts.metrics().count("reports_ready");
        parts.chain().signed(ready.report());
      }
      case Effect.Transmit(QuorumReport report) -> turn.afterCommit(() -> transmit(report));
      case Effect.Equivocated(Effect.Evidence evidence) -> equivocated(turn, committee, evidence);
      case Effect.StoreIsOld(long seqMax) -> {
        parts.metrics().count("store_older");
        LOG.warn(
            "an older copy of this oracle's store was restored: in epoch {} it votes again above"
                + " height {}",
            ofEpoch,
            seqMax);
      }
      case Effect.Refused(int from, String reason) -> {
        parts.metrics().count("peer_refused");
        if (!committee.keys().get(from).equals(parts.key().address())) {
          parts.metrics().fault(committee.keys().get(from));
        }
        LOG.debug("epoch {}: rejected a message from member {}: {}", ofEpoch, from, reason);
      }
      case Effect.Alarm(String what) -> {
        alarm = what;
        parts.metrics().count("alarm");
        LOG.error("ALARM in epoch {}: {}", ofEpoch, what);
      }
      case Effect.Persist p -> throw new IllegalArgumentException("the seat's own");
      case Effect.Broadcast b -> throw new IllegalArgumentException("the seat's own");
      case Effect.Send s -> throw new IllegalArgumentException("the seat's own");
      case Effect.SetTimer t -> throw new IllegalArgumentException("the seat's own");
    }
  }

  private void decided(Turn turn, Decision decision) {
    Outcome outcome = decision.outcome();
    CommitteeStore.putSeen(
        turn.tx(), outcome.epoch(), outcome.seq(), outcome.observedAt(), seen.take(outcome));
    parts.cases().decided(turn, outcome);
    parts.metrics().count("heights_decided");
    LateDecision listener = lateDecision;
    if (listener != null && parts.chain().reportStands(turn.tx(), outcome.epoch(), outcome.seq())) {
      // Notify the listener later, because the state machine is still processing this decision.
      parts.loop().after(0, later -> listener.reported(later, outcome.epoch(), outcome.seq()));
    }
  }

  private void equivocated(Turn turn, Committee committee, Effect.Evidence evidence) {
    Address signer = committee.keys().get(evidence.signer());
    CommitteeStore.putEquivocation(turn.tx(), signer, evidence, parts.chain().head().timestampS());
    parts.metrics().count("equivocation_seen");
    LOG.warn("oracle {} equivocated: {}", signer, evidence.kind());
  }

  private void ask(Committee committee, int from, long seq) {
    parts
        .background()
        .execute(() ->
            parts
                .decisions()
                .ask(committee.epoch(), from, seq)
                .ifPresent(decision ->
                    parts.loop().offer(turn -> message(turn, committee, from, decision))));
  }

  private void transmit(QuorumReport report) {
    parts
        .background()
        .execute(() -> {
          try {
            if (!parts.chain().reported(report.report().epoch(), report.seq())) {
              parts.chain().transmit(report);
              parts.metrics().count("reports_sent");
            }
          } catch (ChainException e) {
            // Only count and log the failure: the state machine schedules the retry.
            parts.metrics().count("reports_unsent");
            LOG.warn(
                "report {} of epoch {} not sent: {}",
                report.seq(),
                report.report().epoch(),
                e.getMessage());
          }
        });
  }

  /** Creates the exception that halts the node when a consensus step fails partway. */
  static HaltException halt(String what, RuntimeException cause) {
    return new HaltException(what + ": " + cause.getMessage(), cause);
  }

  public static Outcome outcome(byte[] stored) {
    return decision(stored).outcome();
  }

  static Decision decision(byte[] stored) {
    try {
      return WireCodec.decode(network.assay.contracts.wire.Decision.parseFrom(stored));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a stored decision cannot be read", e);
    }
  }
}
