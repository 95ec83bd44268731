package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.consensus.ListHashes;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.consensus.ObservationCommit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of the committee to agree on a job's observation. Members send salted commitments
 * before their reveals, so that they cannot copy each other. Holds at most one commitment and one
 * reveal per member. The caller verifies the signatures.
 */
public final class ObservationRound {
  private static final Added COUNTED = new Added.Counted();

  private final CommitteeView view;
  private final ListHashes hashes;

  // Both lists are indexed by member.
  private final List<@Nullable Listed<ObservationCommit>> commits;
  private final List<@Nullable Listed<Observation>> reveals;

  /** A revealed value and the bit set of members whose counted reveals have that value. */
  private static final class RevealedValue {
    final Bytes32 verdictHash;
    final Bytes32 leafHash;
    final @Nullable RevealedValue next;
    int members;

    RevealedValue(Observation first, @Nullable RevealedValue next) {
      this.verdictHash = first.verdictHash();
      this.leafHash = first.leafHash();
      this.next = next;
    }
  }

  /** Head of the linked list of revealed values, newest first. Usually there is only one. */
  private @Nullable RevealedValue values;

  /** The largest number of members that revealed the same value. */
  private int largestSupport;

  // Bit sets indexed by member. A committee has at most 31 members.
  private int committed;
  private int counted;
  private int equivocators;

  public ObservationRound(CommitteeView view, ListHashes hashes) {
    this.view = view;
    this.hashes = hashes;
    this.commits = new ArrayList<>(Collections.nCopies(view.n(), null));
    this.reveals = new ArrayList<>(Collections.nCopies(view.n(), null));
  }

  /** The result of adding a commitment or reveal. */
  public sealed interface Added {
    record Counted() implements Added {}

    /** A duplicate, or another contradiction from a member that was already reported. */
    record Known() implements Added {}

    /** The reveal is held until its commitment arrives. */
    record Parked() implements Added {}

    /** The entry contradicts an earlier entry by the same signer and is not counted. */
    record Contradiction(Effect.Evidence evidence) implements Added {}
  }

  /** A value that 2f+1 oracles observed, with their signed observations as proof. */
  public record Agreement(
      Bytes32 verdictHash, Bytes32 leafHash, List<Listed<Observation>> observations) {
    public Agreement {
      observations = List.copyOf(observations);
    }
  }

  public Added addCommit(int member, Listed<ObservationCommit> commit) {
    Listed<ObservationCommit> before = commits.get(member);
    if (before != null) {
      return before.entry().equals(commit.entry())
          ? new Added.Known()
          : contradiction(member, "two commitments in one attempt", before, commit);
    }
    commits.set(member, commit);
    committed |= 1 << member;
    Listed<Observation> waiting = reveals.set(member, null);
    return waiting == null ? COUNTED : count(member, commit, waiting);
  }

  public Added addReveal(int member, Listed<Observation> reveal) {
    Listed<Observation> before = reveals.get(member);
    if (before != null) {
      return before.entry().equals(reveal.entry())
          ? new Added.Known()
          : contradiction(member, "two observations in one attempt", before, reveal);
    }
    Listed<ObservationCommit> commit = commits.get(member);
    if (commit == null) {
      reveals.set(member, reveal);
      return new Added.Parked();
    }
    return count(member, commit, reveal);
  }

  private Added count(int member, Listed<ObservationCommit> commit, Listed<Observation> reveal) {
    Observation body = reveal.entry();
    Bytes32 opened =
        hashes.commitment(body.salt(), view.key(member), body.verdictHash(), body.leafHash());
    if (!commit.entry().commitment().equals(opened)) {
      return contradiction(
          member, "an observation that does not open its commitment", commit, reveal);
    }
    reveals.set(member, reveal);
    counted |= 1 << member;
    RevealedValue value = findOrAddValue(body);
    value.members |= 1 << member;
    largestSupport = Math.max(largestSupport, Integer.bitCount(value.members));
    return COUNTED;
  }

  private RevealedValue findOrAddValue(Observation body) {
    for (RevealedValue value = values; value != null; value = value.next) {
      if (value.verdictHash.equals(body.verdictHash()) && value.leafHash.equals(body.leafHash())) {
        return value;
      }
    }
    values = new RevealedValue(body, values);
    return values;
  }

  private Added contradiction(int member, String kind, Statement first, Statement second) {
    if (has(equivocators, member)) {
      return new Added.Known();
    }
    equivocators |= 1 << member;
    return new Added.Contradiction(new Effect.Evidence(member, kind, first, second));
  }

  private static boolean has(int members, int member) {
    return (members & (1 << member)) != 0;
  }

  public Optional<Listed<ObservationCommit>> commit(int member) {
    return Optional.ofNullable(commits.get(member));
  }

  /** Returns a member's reveal, or empty if there is none or its commitment has not arrived. */
  public Optional<Listed<Observation>> reveal(int member) {
    return has(counted, member) ? Optional.ofNullable(reveals.get(member)) : Optional.empty();
  }

  /** Whether this node may reveal: 2f+1 members, including this node, have sent commitments. */
  public boolean mayReveal() {
    return Integer.bitCount(committed) >= view.quorum() && has(committed, view.self());
  }

  /** Returns the value that at least 2f+1 members revealed, or empty if there is none. */
  public Optional<Agreement> agreed() {
    for (RevealedValue value = values; value != null; value = value.next) {
      if (Integer.bitCount(value.members) >= view.quorum()) {
        return Optional.of(
            new Agreement(value.verdictHash, value.leafHash, revealsOf(value.members)));
      }
    }
    return Optional.empty();
  }

  private List<Listed<Observation>> revealsOf(int members) {
    List<Listed<Observation>> selected = new ArrayList<>(view.quorum());
    for (int member = 0; member < view.n(); member++) {
      if (has(members, member)) {
        selected.add(Objects.requireNonNull(reveals.get(member)));
      }
    }
    return selected;
  }

  /**
   * Whether no value can reach 2f+1 reveals, even with all outstanding ones. No further reveal is
   * expected from a member that has contradicted itself.
   */
  public boolean hopeless() {
    int outstanding = view.n() - Integer.bitCount(counted | equivocators);
    return outstanding + largestSupport < view.quorum();
  }
}
