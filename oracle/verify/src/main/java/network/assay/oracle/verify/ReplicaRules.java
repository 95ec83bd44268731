package network.assay.oracle.verify;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ReplicaGroup;
import network.assay.contracts.protocol.Replicas;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.replica.Agreement;
import network.assay.oracle.verify.replica.ReplicaCase;
import network.assay.oracle.verify.work.ModelRunner;
import network.assay.oracle.verify.work.RevealedDraw;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * The rules for a container that several providers ran. Every provider commits to its result before
 * any result is revealed, and the majority's result counts as correct.
 *
 * <p>A provider whose result differs is not paid, but is not slashed, because the program may be
 * nondeterministic, even by the consumer's design. Only withholding the result costs stake.
 */
final class ReplicaRules implements WorkRules {
  private final ContainerRules container = new ContainerRules();

  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return container.commit(checks, commit, spec);
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    return container.input(input, spec);
  }

  /**
   * Checks the replica's number, and that the Order's coordinator signed the list of candidate
   * providers. The container's evidence is checked later, when the device reveals it.
   */
  @Override
  public Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    Order order = bundle.order();
    Replicas replicas = spec.replicas().orElseThrow();
    Finding finding =
        EqualityChecks.start()
            .and("NO_SEAT", ReplicaGroup.seatOf(order) < replicas.count(), true)
            .and("WRONG_ATTEMPTS", order.attemptsMax(), 1)
            .and("WRONG_LIST", replicas.isListedBy(order.matcher()), true)
            .finding("one of " + replicas.count() + " replicas");
    return Optional.of(new Checked(Check.SPECIFICATION, finding));
  }

  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {
    Optional<ReplicaCase> all = evidence.replicas();
    if (all.isEmpty()) {
      findings.add(new Checked(Check.OPENINGS, Finding.inconclusive("the other replicas")));
      return;
    }
    Order order = usable.bundle().order();
    Eip712Domain market = evidence.domains().market();
    ReplicaGroup group = ReplicaGroup.of(order, usable.spec().replicas().orElseThrow(), market);
    List<Seat> seats = seats(all.get(), group.draw(all.get().drawBlock()), usable.spec(), market);
    Seat own = seats.get(ReplicaGroup.seatOf(order));
    Finding opened = opened(own, evidence);
    findings.add(new Checked(Check.OPENINGS, opened));
    if (opened.holds()) {
      findings.add(new Checked(Check.DRAWN, drawn(own)));
    }
    if (opened.holds() && own.isDrawn()) {
      findings.add(new Checked(Check.REPLICAS, agreement(own, seats, group.replicas())));
    }
  }

  /**
   * One replica.
   *
   * @param drawn the provider that the draw selected, or empty if the list had too few
   * @param joined the provider that was actually assigned
   */
  private record Seat(
      int number,
      Optional<ReplicaGroup.Member> drawn,
      ReplicaGroup.Member joined,
      Optional<ReplicaAnswer> answer) {
    boolean isDrawn() {
      return drawn.equals(Optional.of(joined));
    }
  }

  private static List<Seat> seats(
      ReplicaCase all, List<ReplicaGroup.Member> drawn, JobSpec spec, Eip712Domain market) {
    List<Seat> out = new ArrayList<>();
    for (ReplicaCase.Seat seat : all.seats()) {
      int number = out.size();
      out.add(
          new Seat(
              number,
              number < drawn.size() ? Optional.of(drawn.get(number)) : Optional.empty(),
              new ReplicaGroup.Member(seat.onChain().provider(), seat.onChain().offerHash()),
              seat.bundle().flatMap(bundle -> answer(bundle, seat.openings(), spec, market))));
    }
    return out;
  }

  private static Optional<ReplicaAnswer> answer(
      byte[] bundle, List<SignedOpening> openings, JobSpec spec, Eip712Domain market) {
    // Parsing cannot fail, because the bundle has passed the intake checks.
    WorkCommit commit = EvidenceBundle.parse(bundle).workCommit();
    return ReplicaAnswer.of(openings, spec, commit, market);
  }

  /** Checks that the device revealed its result. Missing the deadline is the device's fault. */
  private static Finding opened(Seat own, EvidenceCase evidence) {
    if (own.answer().isPresent()) {
      int files = own.answer().get().evidence().files().size();
      return Finding.accepted(files + " files shown, as committed to");
    }
    boolean overdue =
        evidence.draws().stream().anyMatch(draw -> draw.due() == RevealedDraw.Due.OVERDUE);
    return overdue
        ? Finding.rejected("OPENING_WITHHELD", "no answer", "the one that was committed to")
        : Finding.inconclusive("the answer that the device committed to, not due");
  }

  /**
   * Checks that the assigned provider is the one that the random draw selected. Otherwise the
   * finding is inconclusive, so the provider loses its pay but no stake.
   */
  private static Finding drawn(Seat own) {
    return own.isDrawn()
        ? Finding.accepted("drawn for seat " + own.number())
        : Finding.inconclusive(
            "whom the block drew for seat "
                + own.number()
                + ": "
                + own.drawn().map(ReplicaGroup.Member::toString).orElse("nobody"));
  }

  private static Finding agreement(Seat own, List<Seat> seats, Replicas replicas) {
    Map<Address, ReplicaAnswer> answers = new HashMap<>();
    for (Seat seat : seats) {
      if (seat.isDrawn()) {
        seat.answer().ifPresent(answer -> answers.put(seat.joined().provider(), answer));
      }
    }
    Optional<Set<Address>> agreed =
        Agreement.majority(
            answers, (one, other) -> one.isLike(other, replicas.pictures()), replicas.majority());
    if (agreed.isEmpty()) {
      return Finding.inconclusive(
          "%d of %d replicas that agree, among %d answers"
              .formatted(replicas.majority(), replicas.count(), answers.size()));
    }
    String whoever = agreed.get().size() + " of " + replicas.count() + " replicas agree";
    return agreed.get().contains(own.joined().provider())
        ? Finding.accepted(whoever)
        : Finding.rejected("DIFFERS", "another result", whoever);
  }
}
