package network.assay.oracle.report;

import java.math.BigInteger;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.Outcome;

/**
 * The validity rules for a proposed outcome. Two rules depend on this node's chain time: the check
 * of {@code observedAt}, and the expiry of an earlier report. On all other rules, honest nodes
 * reach the same result, because a verdict's support is counted only from the observations in the
 * proposal.
 */
final class OutcomeRules {
  /** Maximum difference between the proposer's chain time and this node's, in either direction. */
  static final long OBSERVED_SKEW_MAX_S = 60;

  static final long VALIDITY_S = 3_600;

  private record Claim(long jobId, Bytes32 verdictHash, Bytes32 leafHash) {}

  private record Attempt(Claim claim, long number) {}

  private final CommitteeView view;
  private final Signatures signatures;
  private final DecidedHeights decided;

  OutcomeRules(CommitteeView view, Signatures signatures, DecidedHeights decided) {
    this.view = view;
    this.signatures = signatures;
    this.decided = decided;
  }

  /**
   * Returns why this node must not PREPARE the outcome, or empty if it is valid. A {@code
   * chainTimeS} of 0 means that the chain time is unknown.
   */
  Optional<String> objection(
      Outcome outcome, List<Listed<Observation>> observations, long chainTimeS) {
    if (chainTimeS == 0) {
      return Optional.of("this node does not know the chain's time yet");
    }
    if (Math.abs(outcome.observedAt() - chainTimeS) > OBSERVED_SKEW_MAX_S) {
      return objection("observedAt", "within 60 s of " + chainTimeS, outcome.observedAt());
    }
    if (outcome.validUntil() != outcome.observedAt() + VALIDITY_S) {
      return objection("validUntil", outcome.observedAt() + VALIDITY_S, outcome.validUntil());
    }
    if (observations.size() > (long) outcome.entries().size() * view.n()) {
      return objection(
          "observations", "at most " + outcome.entries().size() * view.n(), observations.size());
    }
    Map<Claim, Integer> support = support(observations);
    for (Outcome.Entry entry : outcome.entries()) {
      Optional<String> objection = objection(entry, support, chainTimeS);
      if (objection.isPresent()) {
        return objection;
      }
    }
    return Optional.empty();
  }

  private Optional<String> objection(
      Outcome.Entry entry, Map<Claim, Integer> support, long chainTimeS) {
    PackedVerdict verdict = entry.verdict();
    Optional<PastVerdicts.Last> before = decided.of(verdict.jobId());
    if (before.isPresent() && redecides(entry, before.get(), chainTimeS)) {
      return Optional.empty();
    }
    if (!undecided(verdict)) {
      return objection(
          "job " + JobIds.text(verdict.jobId()),
          "undecided",
          "decided at seq " + before.get().seq());
    }
    Claim claim = new Claim(verdict.jobId(), verdict.hash(), entry.leafHash());
    int observerCount = support.getOrDefault(claim, 0);
    return observerCount >= view.quorum()
        ? Optional.empty()
        : objection(
            "support of job " + JobIds.text(verdict.jobId()),
            view.quorum() + " observations",
            observerCount);
  }

  /**
   * Whether the job can still receive this verdict. A job's first verdict is always allowed. After
   * a CHECKPOINT, the verdict must be final or a CHECKPOINT with a higher cumulative payment.
   */
  boolean undecided(PackedVerdict verdict) {
    Optional<PastVerdicts.Last> before = decided.of(verdict.jobId());
    if (before.isEmpty()) {
      return true;
    }
    Optional<BigInteger> paid = before.get().checkpointPaid();
    Optional<BigInteger> next = PastVerdicts.Last.paidSoFar(verdict);
    return paid.isPresent() && (next.isEmpty() || next.get().compareTo(paid.get()) > 0);
  }

  /**
   * Whether the entry repeats a job's last verdict, whose report expired before reaching the chain.
   */
  private boolean redecides(Outcome.Entry entry, PastVerdicts.Last before, long chainTimeS) {
    Optional<Outcome> old = decided.unreported(before.seq());
    return old.isPresent()
        && chainTimeS > old.get().validUntil()
        && old.get().entries().contains(entry);
  }

  /**
   * Returns, for each claimed result, the largest number of members that observed it in a single
   * attempt. Observations that no member signed are ignored.
   */
  private Map<Claim, Integer> support(List<Listed<Observation>> observations) {
    Map<Attempt, BitSet> signers = new HashMap<>();
    for (Listed<Observation> observation : observations) {
      Observation body = observation.entry();
      OptionalInt signer =
          observation.epoch() == view.epoch()
              ? signatures.signer(observation)
              : OptionalInt.empty();
      if (signer.isPresent()) {
        Claim claim = new Claim(body.jobId(), body.verdictHash(), body.leafHash());
        signers
            .computeIfAbsent(new Attempt(claim, body.attempt()), _ -> new BitSet())
            .set(signer.getAsInt());
      }
    }
    Map<Claim, Integer> support = new HashMap<>();
    signers.forEach(
        (attempt, members) -> support.merge(attempt.claim(), members.cardinality(), Math::max));
    return support;
  }

  private static Optional<String> objection(String what, Object want, Object got) {
    return Optional.of(what + ": expected " + want + ", got " + got);
  }
}
