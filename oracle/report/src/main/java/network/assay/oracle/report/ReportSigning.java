package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Report;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.consensus.Outcome;

/**
 * Turns a decision into a report on chain: derives the Report, signs it once, collects 2f+1
 * signatures, and transmits it in this node's turn. The Report is deterministic, so all honest
 * members sign the same bytes for one seq.
 */
public final class ReportSigning {
  /**
   * Limit on tracked reports that are not on chain yet. Above the limit, the oldest report is
   * dropped, and its verdicts are decided again after it expires.
   */
  static final int OPEN_MAX = 2 * CommitteeLog.UNREPORTED_MAX;

  /** Limit on shares (report signatures) buffered per peer for heights not yet decided here. */
  static final int EARLY_MAX = 16;

  /** Extra doublings of the resend delay, because confirming a report takes several blocks. */
  private static final int SHARE_RESEND_DOUBLINGS = 2;

  private static final class Gathering {
    final Outcome outcome;
    final Report report;
    final Bytes32 digest;
    final SortedMap<Integer, Signature> shares = new TreeMap<>();

    /**
     * Signatures received after the quorum was complete. They are verified only if a signer in the
     * quorum is removed.
     */
    final SortedMap<Integer, Signature> spare = new TreeMap<>();

    Optional<QuorumReport> complete = Optional.empty();
    Optional<Signature> own = Optional.empty();
    long resends;

    Gathering(Outcome outcome, Report report, Bytes32 digest) {
      this.outcome = outcome;
      this.report = report;
      this.digest = digest;
    }
  }

  private final CommitteeView view;
  private final Signatures signatures;
  private final Signer signer;
  private final SignOnce signOnce;
  private final Timings timings;
  private final IntPredicate silent;
  private final TreeMap<Long, Gathering> open = new TreeMap<>();
  private final List<TreeMap<Long, Signature>> early = new ArrayList<>();
  private Set<Integer> removed = Set.of();
  private long decidedSeq;
  private long chainTimeS;
  private List<Effect> out = new ArrayList<>();

  /**
   * Creates the report signer of one epoch.
   *
   * @param signatures for the Settlement domain, in which Reports are signed
   * @param silent members that transmit last because they may be offline
   */
  public ReportSigning(
      CommitteeView view,
      Signatures signatures,
      Signer signer,
      SignOnce signOnce,
      Timings timings,
      IntPredicate silent) {
    this.view = view;
    this.signatures = signatures;
    this.signer = signer;
    this.signOnce = signOnce;
    this.timings = timings;
    this.silent = silent;
    for (int i = 0; i < view.n(); i++) {
      early.add(new TreeMap<>());
    }
  }

  public void onBlock(long blockTimeS) {
    chainTimeS = Math.max(chainTimeS, blockTimeS);
  }

  /** Returns this height's report if it has a quorum and is not known to be on chain. */
  public Optional<QuorumReport> complete(long seq) {
    return Optional.ofNullable(open.get(seq)).flatMap(gathering -> gathering.complete);
  }

  /** Derives and signs the Report of a decision whose certificate has been verified. */
  public List<Effect> onDecided(Decision decision) {
    gather(decision.outcome());
    return drain();
  }

  /**
   * Signs again the Report of a restored outcome that is not on chain. The digest is unchanged, so
   * the earlier {@link SignOnce} claim still permits the signature.
   */
  public List<Effect> onRestored(Outcome outcome) {
    gather(outcome);
    return drain();
  }

  private void gather(Outcome outcome) {
    decidedSeq = Math.max(decidedSeq, outcome.seq());
    if (!expired(outcome) && !open.containsKey(outcome.seq())) {
      Report report = outcome.report();
      Bytes32 digest = signatures.digest(report);
      Gathering gathering = new Gathering(outcome, report, digest);
      open.put(outcome.seq(), gathering);
      signOwn(gathering);
      takeEarly(gathering);
      completeIfQuorum(gathering);
      if (open.size() > OPEN_MAX) {
        open.pollFirstEntry();
      }
    }
  }

  private void signOwn(Gathering gathering) {
    Report report = gathering.report;
    switch (signOnce.claim(report.epoch(), report.seq(), gathering.digest)) {
      case SignOnce.Granted granted -> {
        Signature signature = signer.sign(gathering.digest);
        gathering.own = Optional.of(signature);
        add(gathering, view.self(), signature);
        share(gathering, signature);
      }
      case SignOnce.Refused(Bytes32 before) ->
          out.add(
              new Effect.Alarm(
                  "report of epoch "
                      + report.epoch()
                      + " seq "
                      + report.seq()
                      + ": expected to sign "
                      + gathering.digest
                      + ", got a claim for "
                      + before
                      + "; not signed"));
    }
  }

  private void share(Gathering gathering, Signature signature) {
    Report report = gathering.report;
    out.add(
        new Effect.Broadcast(new PeerMessage.ReportShare(report.epoch(), report.seq(), signature)));
    out.add(
        new Effect.SetTimer(
            new TimerId.Share(report.seq()),
            timings.resend(gathering.resends + SHARE_RESEND_DOUBLINGS + crowding())));
  }

  private void takeEarly(Gathering gathering) {
    for (int member = 0; member < view.n(); member++) {
      Signature share = early.get(member).remove(gathering.report.seq());
      early.get(member).headMap(gathering.report.seq()).clear();
      if (share != null) {
        add(gathering, member, share);
      }
    }
  }

  /** Handles a share (one member's signature of a report). The sender must be the signer. */
  public List<Effect> onShare(int from, PeerMessage.ReportShare share) {
    Gathering gathering = open.get(share.seq());
    if (share.epoch() != view.epoch()) {
      refuse(from, "report share of epoch " + share.epoch() + ", expected " + view.epoch());
    } else if (gathering != null) {
      add(gathering, from, share.signature());
      completeIfQuorum(gathering);
    } else if (share.seq() > decidedSeq) {
      TreeMap<Long, Signature> kept = early.get(from);
      kept.putIfAbsent(share.seq(), share.signature());
      if (kept.size() > EARLY_MAX) {
        kept.pollLastEntry(); // the lowest heights are needed first, so drop the highest
      }
    }
    return drain();
  }

  /**
   * Sets all members whose keys the chain has removed. The chain rejects a report with such a
   * signature, so their shares are discarded and replaced by spare shares if available.
   */
  public List<Effect> onRemoved(Set<Integer> members) {
    removed = Set.copyOf(members);
    for (Gathering gathering : open.values()) {
      if (gathering.shares.keySet().removeAll(removed)) {
        gathering.complete = Optional.empty();
        Map<Integer, Signature> spare = new TreeMap<>(gathering.spare);
        gathering.spare.clear();
        spare.forEach((member, share) -> add(gathering, member, share));
        completeIfQuorum(gathering);
      }
    }
    return drain();
  }

  private void add(Gathering gathering, int member, Signature share) {
    if (gathering.shares.containsKey(member) || removed.contains(member)) {
      return;
    }
    if (gathering.shares.size() == view.quorum()) {
      gathering.spare.put(member, share);
      return;
    }
    OptionalInt signedBy = signatures.signer(gathering.digest, share);
    if (signedBy.equals(OptionalInt.of(member))) {
      gathering.shares.put(member, share);
    } else {
      refuse(
          member,
          "report share of seq "
              + gathering.report.seq()
              + " is not its sender's signature of "
              + gathering.digest);
    }
  }

  private void completeIfQuorum(Gathering gathering) {
    if (gathering.complete.isPresent() || gathering.shares.size() < view.quorum()) {
      return;
    }
    QuorumReport report =
        new QuorumReport(
            gathering.outcome,
            gathering.report,
            QuorumSignatures.pack(view.committee(), gathering.shares));
    gathering.complete = Optional.of(report);
    out.add(new Effect.ReportReady(report));
    long wait = view.transmissionRank(report.seq(), silent) * (timings.staggerMs() << crowding());
    if (wait == 0) {
      transmit(report);
    } else {
      out.add(new Effect.SetTimer(new TimerId.Transmit(report.seq()), wait));
    }
  }

  /**
   * Returns the extra doublings of report delays: 1 if the open reports hold more verdicts than one
   * full report, otherwise 0. Under that load, senders and the chain are probably slow rather than
   * down, and resending would slow them further and cost gas.
   */
  private int crowding() {
    int verdicts = open.values().stream().mapToInt(one -> one.outcome.entries().size()).sum();
    return verdicts > PackedVerdict.COUNT_MAX ? 1 : 0;
  }

  private void transmit(QuorumReport report) {
    out.add(new Effect.Transmit(report));
    out.add(
        new Effect.SetTimer(new TimerId.Transmit(report.seq()), view.n() * timings.staggerMs()));
  }

  /** Transmits the report in this node's turn, unless it is on chain or has expired. */
  public List<Effect> onTransmitTimer(long seq) {
    Gathering gathering = open.get(seq);
    if (gathering != null && !dropIfExpired(gathering)) {
      gathering.complete.ifPresent(this::transmit);
    }
    return drain();
  }

  /**
   * Resends this node's signature of a report, which a peer may have missed, until the report is on
   * chain or expires.
   */
  public List<Effect> onShareTimer(long seq) {
    Gathering gathering = open.get(seq);
    if (gathering != null && !dropIfExpired(gathering) && gathering.own.isPresent()) {
      gathering.resends++;
      share(gathering, gathering.own.get());
    }
    return drain();
  }

  /** Records that the report of this seq is on chain. */
  public void onReported(long seq) {
    open.remove(seq);
  }

  private boolean dropIfExpired(Gathering gathering) {
    boolean expired = expired(gathering.outcome);
    if (expired) {
      open.remove(gathering.report.seq());
    }
    return expired;
  }

  private boolean expired(Outcome outcome) {
    return chainTimeS > outcome.validUntil();
  }

  private void refuse(int from, String reason) {
    out.add(new Effect.Refused(from, reason));
  }

  private List<Effect> drain() {
    List<Effect> effects = out;
    out = new ArrayList<>();
    return effects;
  }
}
