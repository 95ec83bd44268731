package network.assay.oracle.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ListHashes;
import network.assay.contracts.protocol.Observation;
import network.assay.contracts.protocol.ObservationCommit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of the committee to see the same in one job: salted commitments first, so that
 * copying earns nothing, then reveals. Holds at most one commitment and one reveal a member.
 * Signatures have been checked by the caller.
 */
public final class ObservationRound {
  private final CommitteeView view;

  // By member.
  private final List<@Nullable Listed<ObservationCommit>> commits;
  private final List<@Nullable Listed<Observation>> reveals;

  /** The reveals that count, those of one value together. */
  private final List<List<Listed<Observation>>> alike = new ArrayList<>(1);

  // A bit for each member, of whom there are 31 at most.
  private int committed;
  private int counted;
  private int liars;

  public ObservationRound(CommitteeView view) {
    this.view = view;
    this.commits = new ArrayList<>(Collections.nCopies(view.n(), null));
    this.reveals = new ArrayList<>(Collections.nCopies(view.n(), null));
  }

  /** What became of a message. */
  public sealed interface Added {
    record Counted() implements Added {}

    /** The same was here before. */
    record Known() implements Added {}

    /** A reveal that waits for its commitment. */
    record Parked() implements Added {}

    /** It contradicts what its signer signed before, and does not count. */
    record Contradiction(Effect.Evidence evidence) implements Added {}
  }

  /** What 2f+1 oracles saw alike, with the proof of it. */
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
    return waiting == null ? new Added.Counted() : count(member, commit, waiting);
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
        ListHashes.commitment(body.salt(), view.key(member), body.verdictHash(), body.leafHash());
    if (!commit.entry().commitment().equals(opened)) {
      return contradiction(
          member, "an observation that does not open its commitment", commit, reveal);
    }
    reveals.set(member, reveal);
    counted |= 1 << member;
    like(body).add(reveal);
    return new Added.Counted();
  }

  private List<Listed<Observation>> like(Observation body) {
    for (List<Listed<Observation>> same : alike) {
      Observation first = same.getFirst().entry();
      if (first.verdictHash().equals(body.verdictHash())
          && first.leafHash().equals(body.leafHash())) {
        return same;
      }
    }
    alike.add(new ArrayList<>(view.n()));
    return alike.getLast();
  }

  private Added contradiction(int member, String kind, Statement first, Statement second) {
    if (has(liars, member)) {
      return new Added.Known();
    }
    liars |= 1 << member;
    return new Added.Contradiction(new Effect.Evidence(member, kind, first, second));
  }

  private static boolean has(int members, int member) {
    return (members & (1 << member)) != 0;
  }

  public Optional<Listed<ObservationCommit>> commit(int member) {
    return Optional.ofNullable(commits.get(member));
  }

  /** Empty, too, while it waits for its commitment. */
  public Optional<Listed<Observation>> reveal(int member) {
    return has(counted, member) ? Optional.ofNullable(reveals.get(member)) : Optional.empty();
  }

  /** Whether 2f+1 have committed, this node among them: only then may it reveal. */
  public boolean mayReveal() {
    return Integer.bitCount(committed) >= view.quorum() && has(committed, view.self());
  }

  /** The value of 2f+1 reveals. */
  public Optional<Agreement> agreed() {
    for (List<Listed<Observation>> same : alike) {
      if (same.size() >= view.quorum()) {
        Observation value = same.getFirst().entry();
        return Optional.of(new Agreement(value.verdictHash(), value.leafHash(), same));
      }
    }
    return Optional.empty();
  }

  /** Whether no value can reach 2f+1 any more, whatever those say who have not revealed. */
  public boolean hopeless() {
    int silent = view.n() - Integer.bitCount(counted | liars);
    int most = 0;
    for (List<Listed<Observation>> same : alike) {
      most = Math.max(most, same.size());
    }
    return silent + most < view.quorum();
  }
}
