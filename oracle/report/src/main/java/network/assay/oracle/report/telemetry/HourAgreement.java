package network.assay.oracle.report.telemetry;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Runs one oracle's part of the consensus on one hour of telemetry. The oracle publishes its signed
 * list of accepted batches. In its turn, it proposes a manifest, which selects the members' lists
 * to use. It then signs reports, and posts a report in its turn.
 *
 * <p>Member {@code hour mod n} has rank 0 and proposes first. A faulty proposer can choose the
 * lists, stay silent or send its manifest to only a few members. Its choice of lists cannot exclude
 * a batch that every honest oracle holds. The other two faults cost one turn.
 */
final class HourAgreement {
  private static final long NEVER = -1;

  /**
   * An hour counts as stalled after (committee size + {@code SPARE_TURNS}) proposer turns. Each
   * faulty member can waste at most 1.5 turns.
   */
  private static final int SPARE_TURNS = 15;

  /**
   * After (committee size + this constant) proposer turns, the oracle also signs reports that
   * accept no TEE quotes. If no report has a quorum by then, the honest oracles must have computed
   * different reports.
   */
  private static final int TURNS_BEFORE_UNATTESTED = 5;

  private record Scoring(Manifest manifest, boolean unattested) {}

  /** A report that this oracle has signed, and the rank of its manifest's proposer. */
  private record SignedReport(Reporter.Draft draft, int rank) {}

  private final Agreement.Parts parts;
  private final long hour;
  private final Reporter.Anchor anchor;
  private final Committee committee;
  private final Address self;
  private final int ownRank;
  private final Proposals proposals;
  private final Map<Scoring, SignedReport> signed = new LinkedHashMap<>();
  private final Set<Address> present = new HashSet<>();
  private final long openedS;
  private volatile @Nullable HourStatus status;
  private volatile boolean skipped;
  private Reporter.@Nullable Latest previous;
  private long startedS;
  private long lastStepS;
  private long activeS;
  private long quorumSinceS = NEVER;

  HourAgreement(Agreement.Parts parts, long hour, Reporter.Anchor anchor, long nowS) {
    this.openedS = nowS;
    this.parts = parts;
    this.hour = hour;
    this.anchor = anchor;
    this.committee = anchor.committee();
    this.self = parts.signer().self();
    this.ownRank = Math.floorMod(committee.indexOf(self) - hour, committee.n());
    this.proposals = new Proposals(parts, hour, anchor);
    this.skipped = committee.indexOf(self) < 0;
    if (!skipped) {
      BatchList own =
          BatchList.sign(
              hour,
              parts.reporter().accepted(hour),
              parts.reporter().measured(hour),
              parts.domain(),
              parts.signer()::sign);
      parts.reporter().keep(own.hash(), own.encode());
      proposals.add(own);
      present.add(self);
      status = new HourStatus(hour, own.hash(), Bytes32.ZERO);
    }
  }

  Reporter.Anchor anchor() {
    return anchor;
  }

  Optional<HourStatus> status() {
    return Optional.ofNullable(status);
  }

  /**
   * Whether this oracle skips the hour: a valid manifest qualifies no batch and no measurement, or
   * the oracle is not in the hour's committee.
   */
  boolean isSkipped() {
    return skipped;
  }

  /** Notes that a peer has announced its list for this hour. */
  void announcedBy(Address peer) {
    if (committee.indexOf(peer) >= 0) {
      present.add(peer);
    }
  }

  /**
   * Whether later hours should stop waiting for this one. A faulty minority cannot cause a stall:
   * the honest members alone form a quorum, and no peer can speed up this oracle's turns.
   */
  boolean isStalled(long nowS) {
    long waitedS = present.size() < committee.quorum() ? nowS - openedS : activeS;
    return waitedS >= (committee.n() + SPARE_TURNS) * parts.turnS();
  }

  void step(Map<Address, HourStatus> statuses, Reporter.Latest latest, long nowS) {
    if (skipped || present.size() < committee.quorum()) {
      return;
    }
    if (!latest.equals(previous)) {
      previous = latest;
      startedS = nowS;
      lastStepS = nowS;
      activeS = 0;
      quorumSinceS = NEVER;
      signed.clear();
    }
    // A slow round, or a wait for an earlier hour, counts as at most one turn.
    activeS += Math.clamp(nowS - lastStepS, 0, parts.turnS());
    lastStepS = nowS;
    proposals.fetchLists(statuses);
    proposals.fetchManifests(statuses);
    propose(nowS - startedS);
    Optional<Proposal> empty = proposals.empty();
    if (empty.isPresent()) {
      // Oracles that hold other lists must skip the hour too, or neither side has a quorum.
      publish(empty.get());
      skipped = true;
    } else if (!post(nowS) && signNext(latest, nowS - startedS)) {
      boolean _ = post(nowS);
    }
  }

  /**
   * Proposes a manifest in this oracle's turn. Waits up to half a turn for missing lists, because
   * another list can only add batches.
   */
  private void propose(long elapsedS) {
    int lists = proposals.listCount();
    if (lists < committee.quorum() || proposals.firstOf(self).isPresent()) {
      return;
    }
    boolean complete = lists == committee.n() || elapsedS >= parts.turnS() / 2;
    if (complete && elapsedS >= ownRank * parts.turnS()) {
      Proposal own = proposals.draft();
      publish(own);
      proposals.add(self, own);
    }
  }

  private void publish(Proposal proposal) {
    store(proposal);
    status =
        status().map(s -> new HourStatus(hour, s.list(), proposal.manifest().hash())).orElse(null);
  }

  private void store(Proposal proposal) {
    proposal.lists().forEach(list -> parts.reporter().keep(list.hash(), list.encode()));
    parts.reporter().keep(proposal.manifest().hash(), proposal.manifest().encode());
  }

  /**
   * Computes the report for at most one unscored manifest whose proposer's turn has started,
   * because scoring is expensive. Returns true if a report was computed.
   */
  private boolean signNext(Reporter.Latest latest, long elapsedS) {
    return signNext(latest, elapsedS, false)
        || (activeS >= (committee.n() + TURNS_BEFORE_UNATTESTED) * parts.turnS()
            && signNext(latest, elapsedS, true));
  }

  private boolean signNext(Reporter.Latest latest, long elapsedS, boolean unattested) {
    for (int rank = 0; rank < committee.n() && rank * parts.turnS() <= elapsedS; rank++) {
      Address proposer = committee.keys().get(Math.floorMod(hour + rank, committee.n()));
      Proposal proposal = proposals.firstOf(proposer).orElse(null);
      if (proposal == null || signed.containsKey(new Scoring(proposal.manifest(), unattested))) {
        continue;
      }
      store(proposal);
      Optional<Reporter.Draft> draft =
          unattested
              ? parts.reporter().scoreUnattested(proposal.manifest(), proposal.counted(), latest)
              : parts.reporter().score(proposal.manifest(), proposal.counted(), latest);
      if (draft.isPresent()) {
        signed.put(
            new Scoring(proposal.manifest(), unattested), new SignedReport(draft.get(), rank));
        return true;
      }
    }
    return false;
  }

  /**
   * Collects signatures, and returns true if a report has a quorum. The proposer of the report's
   * manifest posts the report at once. Each following member waits half a turn longer to post.
   */
  private boolean post(long nowS) {
    for (SignedReport report : signed.values()) {
      Optional<QuorumSignatures> quorum =
          parts.signer().collect(committee, report.draft().digest());
      if (quorum.isPresent()) {
        quorumSinceS = quorumSinceS == NEVER ? nowS : quorumSinceS;
        long waitS = Math.floorMod(ownRank - report.rank(), committee.n()) * parts.turnS() / 2;
        if (nowS - quorumSinceS >= waitS) {
          report.draft().post().accept(quorum.get());
        }
        return true;
      }
    }
    return false;
  }
}
