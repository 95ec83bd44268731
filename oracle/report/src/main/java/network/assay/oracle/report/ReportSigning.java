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

  private static final class PendingReport {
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

    PendingReport(Outcome outcome, Report report, Bytes32 digest) {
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
  private final TreeMap<Long, PendingReport> open = new TreeMap<>();
  private final List<TreeMap<Long, Signature>> bufferedShares = new ArrayList<>();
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
      bufferedShares.add(new TreeMap<>());
    }
  }

  public void onBlock(long blockTimeS) {
    chainTimeS = Math.max(chainTimeS, blockTimeS);
  }

  /** Returns this height's report if it has a quorum and is not known to be on chain. */
  public Optional<QuorumReport> complete(long seq) {
    return Optional.ofNullable(open.get(seq)).flatMap(pending -> pending.complete);
  }

  /** Derives and signs the Report of a decision whose certificate has been verified. */
  public List<Effect> onDecided(Decision decision) {
    collectSignatures(decision.outcome());
    return drain();
  }

  /**
   * Signs again the Report of a restored outcome that is not on chain. The digest is unchanged, so
   * the earlier {@link SignOnce} claim still permits the signature.
   */
  public List<Effect> onRestored(Outcome outcome) {
    collectSignatures(outcome);
    return drain();
  }

  private void collectSignatures(Outcome outcome) {
    decidedSeq = Math.max(decidedSeq, outcome.seq());
    if (!expired(outcome) && !open.containsKey(outcome.seq())) {
      Report report = outcome.report();
      Bytes32 digest = signatures.digest(report);
      PendingReport pending = new PendingReport(outcome, report, digest);
      open.put(outcome.seq(), pending);
      signOwn(pending);
      addBufferedShares(pending);
      completeIfQuorum(pending);
      if (open.size() > OPEN_MAX) {
        open.pollFirstEntry();
      }
    }
  }

  private void signOwn(PendingReport pending) {
    Report report = pending.report;
    switch (signOnce.claim(report.epoch(), report.seq(), pending.digest)) {
      case SignOnce.Granted granted -> {
        Signature signature = signer.sign(pending.digest);
        pending.own = Optional.of(signature);
        add(pending, view.self(), signature);
        share(pending, signature);
      }
      case SignOnce.Refused(Bytes32 before) ->
          out.add(
              new Effect.Alarm(
                  "report of epoch "
                      + report.epoch()
                      + " seq "
                      + report.seq()
                      + ": expected to sign "
                      + pending.digest
                      + ", got a claim for "
                      + before
                      + "; not signed"));
    }
  }

  private void share(PendingReport pending, Signature signature) {
    Report report = pending.report;
    out.add(
        new Effect.Broadcast(new PeerMessage.ReportShare(report.epoch(), report.seq(), signature)));
    out.add(
        new Effect.SetTimer(
            new TimerId.Share(report.seq()),
            timings.resend(pending.resends + SHARE_RESEND_DOUBLINGS + loadDoublings())));
  }

  private void addBufferedShares(PendingReport pending) {
    for (int member = 0; member < view.n(); member++) {
      Signature share = bufferedShares.get(member).remove(pending.report.seq());
      bufferedShares.get(member).headMap(pending.report.seq()).clear();
      if (share != null) {
        add(pending, member, share);
      }
    }
  }

  /** Handles a share (one member's signature of a report). The sender must be the signer. */
  public List<Effect> onShare(int from, PeerMessage.ReportShare share) {
    PendingReport pending = open.get(share.seq());
    if (share.epoch() != view.epoch()) {
      refuse(from, "report share of epoch " + share.epoch() + ", expected " + view.epoch());
    } else if (pending != null) {
      add(pending, from, share.signature());
      completeIfQuorum(pending);
    } else if (share.seq() > decidedSeq) {
      TreeMap<Long, Signature> buffer = bufferedShares.get(from);
      buffer.putIfAbsent(share.seq(), share.signature());
      if (buffer.size() > EARLY_MAX) {
        buffer.pollLastEntry(); // the lowest heights are needed first, so drop the highest
      }
    }
    return drain();
  }

  /**
   * Replaces the set of members whose keys the chain has removed. The chain rejects a report with
   * such a signature, so their shares are discarded and replaced by spare shares if available.
   */
  public List<Effect> onRemoved(Set<Integer> members) {
    removed = Set.copyOf(members);
    for (PendingReport pending : open.values()) {
      if (pending.shares.keySet().removeAll(removed)) {
        pending.complete = Optional.empty();
        Map<Integer, Signature> spare = new TreeMap<>(pending.spare);
        pending.spare.clear();
        spare.forEach((member, share) -> add(pending, member, share));
        completeIfQuorum(pending);
      }
    }
    return drain();
  }

  private void add(PendingReport pending, int member, Signature share) {
    if (pending.shares.containsKey(member) || removed.contains(member)) {
      return;
    }
    if (pending.shares.size() == view.quorum()) {
      pending.spare.put(member, share);
      return;
    }
    OptionalInt signedBy = signatures.signer(pending.digest, share);
    if (signedBy.equals(OptionalInt.of(member))) {
      pending.shares.put(member, share);
    } else {
      refuse(
          member,
          "report share of seq "
              + pending.report.seq()
              + " is not its sender's signature of "
              + pending.digest);
    }
  }

  private void completeIfQuorum(PendingReport pending) {
    if (pending.complete.isPresent() || pending.shares.size() < view.quorum()) {
      return;
    }
    QuorumReport report =
        new QuorumReport(
            pending.outcome,
            pending.report,
            QuorumSignatures.pack(view.committee(), pending.shares));
    pending.complete = Optional.of(report);
    out.add(new Effect.ReportReady(report));
    long delayMs =
        view.transmissionRank(report.seq(), silent) * (timings.staggerMs() << loadDoublings());
    if (delayMs == 0) {
      transmit(report);
    } else {
      out.add(new Effect.SetTimer(new TimerId.Transmit(report.seq()), delayMs));
    }
  }

  /**
   * Returns the extra doublings of report delays: 1 if the open reports hold more verdicts than one
   * full report, otherwise 0. Under that load, senders and the chain are probably slow rather than
   * down, and resending would slow them further and cost gas.
   */
  private int loadDoublings() {
    int verdicts =
        open.values().stream().mapToInt(pending -> pending.outcome.entries().size()).sum();
    return verdicts > PackedVerdict.COUNT_MAX ? 1 : 0;
  }

  private void transmit(QuorumReport report) {
    out.add(new Effect.Transmit(report));
    out.add(
        new Effect.SetTimer(new TimerId.Transmit(report.seq()), view.n() * timings.staggerMs()));
  }

  /** Transmits the report in this node's turn, unless it is on chain or has expired. */
  public List<Effect> onTransmitTimer(long seq) {
    PendingReport pending = open.get(seq);
    if (pending != null && !dropIfExpired(pending)) {
      pending.complete.ifPresent(this::transmit);
    }
    return drain();
  }

  /**
   * Resends this node's signature of a report, which a peer may have missed, until the report is on
   * chain or expires.
   */
  public List<Effect> onShareTimer(long seq) {
    PendingReport pending = open.get(seq);
    if (pending != null && !dropIfExpired(pending) && pending.own.isPresent()) {
      pending.resends++;
      share(pending, pending.own.get());
    }
    return drain();
  }

  /** Records that the report of this seq is on chain. */
  public void onReported(long seq) {
    open.remove(seq);
  }

  private boolean dropIfExpired(PendingReport pending) {
    boolean expired = expired(pending.outcome);
    if (expired) {
      open.remove(pending.report.seq());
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
