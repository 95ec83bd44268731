package network.assay.oracle.report;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.consensus.Commit;
import network.assay.contracts.protocol.consensus.Prepare;
import network.assay.contracts.protocol.consensus.RoundChange;

/**
 * Verifies prepared certificates, commit certificates, and the ROUND-CHANGEs that justify a
 * proposal. Each {@code objection} method returns the reason for rejection, or empty if the input
 * is valid.
 */
public final class Certificates {
  private final CommitteeView view;
  private final Signatures signatures;

  public Certificates(CommitteeView view, Signatures signatures) {
    this.view = view;
    this.signatures = signatures;
  }

  /** The constraint that a round's ROUND-CHANGEs place on the leader's proposal. */
  public sealed interface Justification {
    /** No ROUND-CHANGE carries a prepared certificate, so any valid value may be proposed. */
    record Free() implements Justification {}

    /** The leader must propose the value of the prepared certificate with the highest round. */
    record Bound(Bytes32 outcomeHash) implements Justification {}

    record Missing(String reason) implements Justification {}
  }

  /** Checks that a decision has a valid commit certificate for its outcome. */
  public Optional<String> objection(Decision decision) {
    Bytes32 hash = decision.outcome().hash();
    long round = decision.commits().getFirst().body().round();
    Commit want = new Commit(view.epoch(), decision.seq(), round, hash);
    if (decision.outcome().epoch() != view.epoch()) {
      return Optional.of(
          mismatch("epoch of the decision", view.epoch(), decision.outcome().epoch()));
    }
    return checkQuorum("commit certificate", decision.commits(), want);
  }

  /** Checks a prepared certificate for height {@code seq} and a round below {@code roundBelow}. */
  public Optional<String> objection(PreparedCertificate certificate, long seq, long roundBelow) {
    if (certificate.round() >= roundBelow) {
      return Optional.of(
          mismatch(
              "round of the prepared certificate", "below " + roundBelow, certificate.round()));
    }
    if (certificate.outcome().epoch() != view.epoch() || certificate.outcome().seq() != seq) {
      return Optional.of(mismatch("seq of the prepared outcome", seq, certificate.outcome().seq()));
    }
    Bytes32 hash = certificate.outcome().hash();
    Prepare want = new Prepare(view.epoch(), seq, certificate.round(), hash);
    return checkQuorum("prepared certificate", certificate.prepares(), want);
  }

  /**
   * Checks a ROUND-CHANGE and that its certificate, if any, is valid and matches the signed part.
   */
  public Optional<String> objection(PeerMessage.ChangeRound change, long seq) {
    RoundChange body = change.roundChange().body();
    if (body.epoch() != view.epoch() || body.seq() != seq || body.round() == 0) {
      return Optional.of(mismatch("ROUND-CHANGE", "seq " + seq + ", a round above 0", body));
    }
    if (change.prepared().isEmpty()) {
      boolean none = body.preparedHash().isZero() && body.preparedRound() == 0;
      return none
          ? Optional.empty()
          : Optional.of("ROUND-CHANGE claims a prepared value without a certificate");
    }
    PreparedCertificate certificate = change.prepared().get();
    if (certificate.round() != body.preparedRound()
        || !certificate.outcome().hash().equals(body.preparedHash())) {
      return Optional.of("ROUND-CHANGE shows another certificate than it signs");
    }
    return objection(certificate, seq, body.round());
  }

  /**
   * Returns what the leader of {@code round} may propose, given these ROUND-CHANGEs. Returns {@code
   * Missing} unless all are valid and come from at least 2f+1 distinct members.
   */
  public Justification justify(List<PeerMessage.ChangeRound> changes, long seq, long round) {
    Set<Integer> members = new HashSet<>();
    Optional<PreparedCertificate> highest = Optional.empty();
    for (PeerMessage.ChangeRound change : changes) {
      if (change.roundChange().body().round() != round) {
        return new Justification.Missing(
            mismatch("round of a ROUND-CHANGE", round, change.roundChange().body().round()));
      }
      OptionalInt signer = signatures.signer(change.roundChange());
      if (signer.isEmpty() || !members.add(signer.getAsInt())) {
        return new Justification.Missing(
            "justification: a ROUND-CHANGE from a non-member, or a duplicate");
      }
      Optional<String> objection = objection(change, seq);
      if (objection.isPresent()) {
        return new Justification.Missing(objection.get());
      }
      highest = higher(highest, change.prepared());
    }
    if (members.size() < view.quorum()) {
      return new Justification.Missing(mismatch("ROUND-CHANGEs", view.quorum(), members.size()));
    }
    return highest
        .<Justification>map(lock -> new Justification.Bound(lock.outcome().hash()))
        .orElseGet(Justification.Free::new);
  }

  /** Returns the certificate with the higher round, or empty if both are empty. */
  static Optional<PreparedCertificate> higher(
      Optional<PreparedCertificate> one, Optional<PreparedCertificate> other) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.isPresent() ? one : other;
    }
    return other.get().round() > one.get().round() ? other : one;
  }

  /**
   * Checks that all votes equal {@code want} and come from at least a quorum of distinct members.
   */
  private <T extends TypedStruct> Optional<String> checkQuorum(
      String what, List<Signed<T>> votes, T want) {
    Set<Integer> members = new HashSet<>();
    for (Signed<T> vote : votes) {
      if (!vote.body().equals(want)) {
        return Optional.of(mismatch(what, want, vote.body()));
      }
      OptionalInt signer = signatures.signer(vote);
      if (signer.isEmpty() || !members.add(signer.getAsInt())) {
        return Optional.of(what + ": a vote from a non-member, or a duplicate vote");
      }
    }
    return members.size() >= view.quorum()
        ? Optional.empty()
        : Optional.of(mismatch(what, view.quorum() + " votes", members.size()));
  }

  private static String mismatch(String what, Object want, Object got) {
    return what + ": expected " + want + ", got " + got;
  }
}
